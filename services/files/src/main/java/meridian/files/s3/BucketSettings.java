package meridian.files.s3;

import java.io.IOException;
import java.security.Policy;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Supplier;
import meridian.access.Caller;
import meridian.access.Permission;
import meridian.base.Bytes;
import meridian.cluster.ResidencyTable;
import meridian.component.Topics;
import meridian.files.chunk.BlobOwner;
import meridian.files.meta.Buckets;
import meridian.s3.ObjectName;
import meridian.s3.S3Error;
import meridian.s3.Xml;

/** Bucket subresources. Each is validated on PUT and stored verbatim. */
record BucketSettings(Buckets buckets, S3Access access, Supplier<ResidencyTable> residencies) {
    private static final int BYTES_MAX = 16 << 10;

    enum Setting {
        Versioning,
        Tagging,
        Cors,
        Lifecycle,
        Policy,
        Website,
        Notification,
        Quota;

        String word() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    void get(S3Request request, Setting setting) throws IOException {
        Optional<String> text = buckets.get(request.name.bucket()).setting(setting.word());
        if (text.isPresent() && setting != Setting.Versioning && setting != Setting.Quota) {
            request.exchange.respond(200, Bytes.utf8(text.get()).array());
            return;
        }
        String none = "The bucket has no such configuration.";
        request.respond(
                switch (setting) {
                    case Versioning -> Xml.result("VersioningConfiguration").addUnlessEmpty("Status", text.orElse(""));
                    case Quota -> Xml.result("Quota").addUnlessEmpty("Bytes", text.orElse(""));
                    case Notification -> Xml.result("NotificationConfiguration");
                    case Tagging -> throw S3Error.NoSuchTagSet.because(none);
                    case Cors -> throw S3Error.NoSuchCORSConfiguration.because(none);
                    case Lifecycle -> throw S3Error.NoSuchLifecycleConfiguration.because(none);
                    case Policy -> throw S3Error.NoSuchBucketPolicy.because(none);
                    case Website -> throw S3Error.NoSuchWebsiteConfiguration.because(none);
                });
    }

    void put(S3Request request, Setting setting) throws IOException {
        String document = request.document();
        S3Error.EntityTooLarge.unless(
                Bytes.utf8(document).length() <= BYTES_MAX, "A bucket configuration is limited to 16 KiB.");
        String text = switch (setting) {
            case Versioning -> versioning(Xml.parse(document));
            case Quota -> Long.toString(S3Request.number(Xml.parse(document).text("Bytes")));
            case Tagging -> ObjectHeaders.tags(Xml.parse(document)).isEmpty() ? "" : document;
            case Cors -> Xml.parse(document).only("CORSRule").all("CORSRule").isEmpty() ? "" : document;
            case Lifecycle -> LifecycleRule.validate(document);
            case Policy -> BucketPolicy.parse(request.name.bucket(), document).isEmpty() ? "" : document;
            case Website -> Website.index(document).isEmpty() ? "" : document;
            case Notification -> notification(request.signed.caller(), request.name, document);
        };
        buckets.change(request.name.bucket(), bucket -> bucket.with(setting.word(), text));
        request.respond(200);
    }

    private static String versioning(Xml document) {
        S3Error.NotImplemented.unless(!document.text("MfaDelete").equals("Enabled"), "MFA delete is not implemented.");
        S3Error.MalformedXML.unless(
                document.text("Status").matches("Enabled|Suspended"), "The status must be Enabled or Suspended.");
        return document.text("Status");
    }

    private String notification(Caller caller, ObjectName bucket, String document) {
        List<NotificationRule> rules = NotificationRule.parse(document);
        rules.forEach(rule -> residencies
                .get()
                .exportRefusal(BlobOwner.resourceOf(bucket), Topics.id(rule.topic()))
                .ifPresent(reason -> {
                    throw S3Error.InvalidArgument.because(reason + ".");
                }));
        rules.forEach(rule -> S3Access.require(access.authorizer(caller)
                .use("topic", Permission.Action.WRITE, Bytes.utf8(rule.topic()))
                .isEmpty()));
        return rules.isEmpty() ? "" : document;
    }

    void delete(S3Request request, Setting setting) throws IOException {
        buckets.change(request.name.bucket(), bucket -> bucket.with(setting.word(), ""));
        request.respond(204);
    }
}
