package meridian.files.s3;

import java.io.IOException;
import java.time.Instant;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import meridian.access.Permission;
import meridian.base.Bytes;
import meridian.files.meta.Bucket;
import meridian.files.meta.ObjectLock;
import meridian.files.meta.ObjectStore;
import meridian.s3.ObjectName;
import meridian.s3.S3Error;
import meridian.s3.Xml;

/** Object Lock. Write permission can add protection. Removing it, where that is possible, needs admin permission. */
record ObjectLockApi(ObjectStore objects, S3Access access) {
    private static final int CHARACTERS_MAX = 1 << 10;

    /** A new bucket, with Object Lock if the request asks for it. */
    Bucket ofCreation(S3Request request, Bucket bucket) {
        return request.header("x-amz-bucket-object-lock-enabled")
                        .filter(Boolean::parseBoolean)
                        .isEmpty()
                ? bucket
                : configured(
                        bucket.with(Bucket.VERSIONING, "Enabled"),
                        Bytes.wrap(Xml.result("ObjectLockConfiguration")
                                        .add("ObjectLockEnabled", "Enabled")
                                        .document())
                                .toUtf8());
    }

    private Bucket configured(Bucket bucket, String document) {
        S3Error.InvalidBucketState.unless(bucket.keepsVersions(), "Object Lock requires versioning.");
        S3Error.EntityTooLarge.unless(document.length() <= CHARACTERS_MAX, "The configuration is limited to 1 KiB.");
        ObjectLock.ofDefault(document, objects.instant());
        return bucket.with(ObjectLock.SETTING, document);
    }

    void putConfiguration(S3Request request) throws IOException {
        String document = request.document();
        objects.buckets().change(request.name.bucket(), bucket -> configured(bucket, document));
        request.respond(200);
    }

    void getConfiguration(S3Request request) throws IOException {
        String document = objects.buckets()
                .get(request.name.bucket())
                .setting(ObjectLock.SETTING)
                .orElseThrow(() ->
                        S3Error.ObjectLockConfigurationNotFoundError.because("The bucket has no such configuration."));
        request.exchange.respond(200, Bytes.utf8(document).array());
    }

    /** Before an upload is read. A bucket policy lets no client lock its uploads. */
    static void checkUpload(S3Request request, Bucket bucket, boolean byRole, Instant now) {
        ObjectLock lock = ObjectLock.of(request.headers());
        if (!lock.equals(ObjectLock.NONE)) {
            S3Access.require(byRole);
            ObjectLock.requireEnabled(bucket);
            lock.requireFuture(now);
        }
    }

    static boolean bypassesGovernance(S3Request request, S3Access access, ObjectName name) {
        return request.header("x-amz-bypass-governance-retention")
                        .filter(Boolean::parseBoolean)
                        .isPresent()
                && access.may(request.signed.caller(), Permission.Action.ADMIN, name);
    }

    void getRetention(S3Request request) throws IOException {
        ObjectLock lock = read(request, ObjectLock::mode);
        request.respond(Xml.result("Retention").add("Mode", lock.mode()).add("RetainUntilDate", lock.until()));
    }

    void getLegalHold(S3Request request) throws IOException {
        request.respond(Xml.result("LegalHold")
                .add("Status", read(request, ObjectLock::hold).hold()));
    }

    private ObjectLock read(S3Request request, Function<ObjectLock, String> wanted) {
        ObjectLock.requireEnabled(request.bucket());
        ObjectLock lock = ObjectLock.of(objects.get(request.name, request.parameter("versionId"))
                .labels()
                .headers());
        S3Error.NoSuchObjectLockConfiguration.unless(!wanted.apply(lock).isEmpty(), "The version has no such setting.");
        return lock;
    }

    void putRetention(S3Request request) throws IOException {
        Xml document = Xml.parse(request.document());
        ObjectLock next = ObjectLock.parse(document.text("Mode"), document.text("RetainUntilDate"), "");
        next.requireFuture(objects.instant());
        change(request, lock -> {
            lock.requireReplaceableBy(next, objects.instant(), bypassesGovernance(request, access, request.name));
            return next.withHold(lock.hold());
        });
    }

    void putLegalHold(S3Request request) throws IOException {
        String status = Xml.parse(request.document()).text("Status");
        S3Error.MalformedXML.unless(status.matches("ON|OFF"), "A legal hold is ON or OFF.");
        S3Access.require(
                status.equals("ON") || access.may(request.signed.caller(), Permission.Action.ADMIN, request.name));
        change(request, lock -> lock.withHold(status));
    }

    private void change(S3Request request, UnaryOperator<ObjectLock> change) throws IOException {
        ObjectLock.requireEnabled(request.bucket());
        objects.relabel(
                request.name,
                request.parameter("versionId"),
                labels -> change.apply(ObjectLock.of(labels.headers())).applyTo(labels));
        request.respond(200);
    }
}
