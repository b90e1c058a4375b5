package meridian.files.s3;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.io.PushbackInputStream;
import java.time.Instant;
import java.util.Base64;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import meridian.access.Permission;
import meridian.base.Bytes;
import meridian.files.meta.ObjectLock;
import meridian.files.meta.ObjectStore;
import meridian.files.meta.ObjectVersion;
import meridian.files.meta.Payload;
import meridian.s3.ObjectName;
import meridian.s3.S3Error;
import meridian.s3.SigV4;
import meridian.s3.Xml;

/** PostObject: an upload from a browser's form, within what a signed policy allows. */
record FormUpload(ObjectStore objects, S3Access access, Quotas quotas, EncryptionApi sse) {
    private static final Pattern BOUNDARY = Pattern.compile("multipart/form-data; *boundary=\"?([^\";]{1,70})");
    private static final Pattern NAMES = Pattern.compile("; name=\"([^\"]*)\"(?:; filename=\"([^\"]*)\")?");
    private static final Set<String> UNCHECKED =
            Set.of("policy", "x-amz-signature", "awsaccesskeyid", "signature", "file");
    private static final int FIELDS_MAX = 40;

    void post(S3Request request) throws IOException {
        Matcher boundary = BOUNDARY.matcher(request.header("content-type").orElse(""));
        S3Error.MalformedPOSTRequest.unless(boundary.lookingAt(), "A form must be multipart/form-data.");
        String delimiter = "\r\n--" + boundary.group(1);
        PushbackInputStream in = new PushbackInputStream(request.exchange.body(), Delimited.WINDOW);
        Map<String, String> fields = fields(in, delimiter);
        UnaryOperator<String> field = name -> fields.getOrDefault(name, "");
        S3Error.AccessDenied.unless(fields.containsKey("policy"), "A form needs a signed policy.");
        request.signed = fields.containsKey("awsaccesskeyid")
                ? access.verifyV2(
                        request,
                        field.apply("awsaccesskeyid"),
                        field.apply("signature"),
                        List.of(field.apply("policy")))
                : access.verify(
                        request,
                        field.apply("x-amz-credential"),
                        field.apply("x-amz-date"),
                        field.apply("x-amz-signature"),
                        key -> key.sign(field.apply("policy")));
        fields.put("bucket", request.name.bucket());
        S3Error.KeyTooLongError.unless(field.apply("file").length() <= 1024, "The file's name is too long.");
        ObjectName name = request.name.with(field.apply("key").replace("${filename}", field.apply("file")));
        fields.put("key", name.key());
        ObjectStore.Span sizes = check(
                BucketPolicy.json(Bytes.wrap(Base64.getDecoder().decode(field.apply("policy")))
                        .toUtf8()),
                fields);
        S3Access.require(!name.key().isEmpty() && access.may(request.signed.caller(), Permission.Action.WRITE, name));
        quotas.requireCapacity(request.bucket());
        ObjectLock.of(fields).requireFuture(objects.instant());
        fields.put(AclApi.HEADER, field.apply("acl"));
        if (AclApi.isPublic(field.apply("acl"))) {
            access.requireMayPublish(request.signed.caller(), name);
        }
        Optional<ChecksumKind> kind = Stream.of(ChecksumKind.values())
                .filter(each -> fields.containsKey(each.header()))
                .findFirst();
        Payload file = new HashedPayload(
                new Delimited(in, delimiter),
                Math.min(
                        sizes.to(),
                        S3Request.number(request.header("content-length").orElse(""))),
                kind,
                (digests, size) -> {
                    S3Error.EntityTooSmall.unless(size >= sizes.from(), "The file is smaller than the policy allows.");
                    S3Error.BadDigest.unless(
                            kind.map(each -> field.apply(each.header()))
                                    .orElse("")
                                    .equals(digests.checksum()),
                            "The file does not match its checksum.");
                });
        respond(
                request,
                name,
                sse.objects(request, each -> Optional.ofNullable(fields.get(each)))
                        .put(name, file, ObjectHeaders.labels(fields), ObjectStore.Precondition.NONE),
                field);
    }

    /** Reads up to the file, whose field holds the file name. */
    private static Map<String, String> fields(PushbackInputStream in, String delimiter) throws IOException {
        Map<String, String> fields = new HashMap<>();
        while (!fields.containsKey("file")) {
            Matcher names = NAMES.matcher(new Delimited(in, "\r\n\r\n").text());
            S3Error.MalformedPOSTRequest.unless(
                    names.find() && fields.size() < FIELDS_MAX, "A field has no name, or there are too many.");
            String name = names.group(1).toLowerCase(Locale.ROOT);
            S3Error.MalformedPOSTRequest.unless(
                    fields.put(
                                    name,
                                    name.equals("file")
                                            ? Objects.requireNonNullElse(names.group(2), "")
                                            : new Delimited(in, delimiter).text())
                            == null,
                    "Duplicate form field.");
        }
        return fields;
    }

    /** Returns the minimum and maximum size. */
    private ObjectStore.Span check(JsonNode policy, Map<String, String> fields) {
        S3Error.AccessDenied.unless(
                Instant.parse(policy.path("expiration").asText()).toEpochMilli()
                        > access.clock().unixMillis(),
                "The policy has expired.");
        Set<String> checked = new HashSet<>(UNCHECKED);
        BiConsumer<String, Predicate<String>> require = (given, holds) -> {
            String name = given.replace("$", "").toLowerCase(Locale.ROOT);
            checked.add(name);
            S3Error.AccessDenied.unless(
                    holds.test(fields.getOrDefault(name, "")), "The policy does not allow this " + name + ".");
        };
        ObjectStore.Span sizes = new ObjectStore.Span(0, Long.MAX_VALUE);
        for (JsonNode condition : policy.path("conditions")) {
            String value = condition.path(2).asText();
            switch (condition.path(0).asText()) {
                case "" ->
                    condition
                            .properties()
                            .forEach(each -> require.accept(
                                    each.getKey(), each.getValue().asText()::equals));
                case "eq" -> require.accept(condition.path(1).asText(), value::equals);
                case "starts-with" -> require.accept(condition.path(1).asText(), given -> given.startsWith(value));
                case "content-length-range" ->
                    sizes = new ObjectStore.Span(condition.path(1).asLong(), S3Request.number(value));
                default -> throw S3Error.MalformedPolicy.because("Unknown policy condition.");
            }
        }
        S3Error.AccessDenied.unless(
                fields.keySet().stream().allMatch(name -> checked.contains(name) || name.startsWith("x-ignore-")),
                "The form has fields that the policy does not name.");
        return sizes;
    }

    private static void respond(S3Request request, ObjectName name, ObjectVersion version, UnaryOperator<String> field)
            throws IOException {
        request.addVersionHeader(version);
        request.response().set("ETag", version.digests().quotedEtag());
        String redirect = field.apply("success_action_redirect");
        String status = field.apply("success_action_status");
        if (!redirect.isEmpty()) {
            request.response()
                    .set(
                            "Location",
                            redirect + (redirect.contains("?") ? "&" : "?") + "bucket=" + name.bucket() + "&key="
                                    + SigV4.encodePath(name.key()) + "&etag="
                                    + SigV4.encodePath(version.digests().quotedEtag()));
            request.respond(303);
        } else if (status.equals("201")) {
            request.exchange.respond(
                    201,
                    new Xml("PostResponse")
                            .add("Bucket", name.bucket())
                            .add("Key", name.key())
                            .add("ETag", version.digests().quotedEtag())
                            .document());
        } else {
            request.respond(status.equals("200") ? 200 : 204);
        }
    }
}
