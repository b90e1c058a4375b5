package meridian.files.s3;

import io.netty.handler.codec.http.DefaultHttpHeaders;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import meridian.files.meta.ObjectLock;
import meridian.files.meta.ObjectMetadata;
import meridian.s3.S3Error;
import meridian.s3.Xml;

/** Parses object metadata from headers or form fields. */
final class ObjectHeaders {
    static final Set<String> KEPT = Set.of(
            "content-type", "content-encoding", "content-language", "content-disposition", "cache-control", "expires");
    static final String STORAGE_CLASS = "x-amz-storage-class";
    private static final String STANDARD = "STANDARD";
    /** Classes that are readable without a restore. They are only labels: all objects are stored alike. */
    private static final Set<String> STORAGE_CLASSES =
            Set.of(STANDARD, "REDUCED_REDUNDANCY", "STANDARD_IA", "ONEZONE_IA", "INTELLIGENT_TIERING", "GLACIER_IR");

    private static final int METADATA_MAX = 4 << 10;
    private static final int TAGS_MAX = 10;
    private static final Pattern UNIMPLEMENTED = Pattern.compile(
            "x-amz-(server-side-encryption-(aws-kms|context|bucket-key)|grant-|write-offset|website-redirect).*");

    private ObjectHeaders() {}

    /** Unknown headers are ignored, except those that a client would rely on. */
    static void refuseUnimplemented(Map<String, String> headers) {
        headers.forEach((name, value) -> {
            if (UNIMPLEMENTED.matcher(name).matches() && !value.equals("false")) {
                throw S3Error.NotImplemented.because(name + " is not implemented.");
            }
        });
    }

    static ObjectMetadata labels(Map<String, String> headers) {
        refuseUnimplemented(headers);
        Map<String, String> kept = new TreeMap<>(headers);
        kept.keySet().removeIf(name -> !KEPT.contains(name) && !name.startsWith("x-amz-meta-"));
        kept.computeIfPresent(
                "content-encoding",
                (_, codings) -> Stream.of(codings.split(",", -1))
                        .filter(each -> !each.strip().equals("aws-chunked"))
                        .collect(Collectors.joining(","))
                        .strip());
        kept.remove("content-encoding", "");
        S3Error.MetadataTooLarge.unless(
                kept.toString().length() <= METADATA_MAX, "An object's headers are limited to 4 KiB.");
        // Throws for headers that are invalid in a response.
        kept.forEach(new DefaultHttpHeaders()::set);
        String storageClass = headers.getOrDefault(STORAGE_CLASS, STANDARD);
        S3Error.InvalidStorageClass.unless(
                STORAGE_CLASSES.contains(storageClass), "The storage class is not supported.");
        return ObjectLock.of(headers)
                .applyTo(new ObjectMetadata(
                        kept, checked(S3Request.parameters(headers.getOrDefault("x-amz-tagging", "")))))
                .withHeader(STORAGE_CLASS, storageClass.equals(STANDARD) ? "" : storageClass)
                .withHeader(
                        AclApi.HEADER,
                        AclApi.isPublic(headers.getOrDefault(AclApi.HEADER, "")) ? AclApi.PUBLIC_READ : "");
    }

    static String storageClass(ObjectMetadata labels) {
        return labels.headers().getOrDefault(STORAGE_CLASS, STANDARD);
    }

    /** A copy never inherits the ACL, the storage class or a lock. */
    static ObjectMetadata ofCopy(ObjectMetadata copied, ObjectMetadata given) {
        return ObjectLock.of(given.headers())
                .applyTo(copied)
                .withHeader(STORAGE_CLASS, given.headers().getOrDefault(STORAGE_CLASS, ""))
                .withHeader(AclApi.HEADER, given.headers().getOrDefault(AclApi.HEADER, ""));
    }

    static Map<String, String> tags(Xml tagging) {
        Map<String, String> tags = new TreeMap<>();
        tagging.at("TagSet")
                .all("Tag")
                .forEach(tag -> S3Error.InvalidTag.unless(
                        tags.put(tag.text("Key"), tag.text("Value")) == null, "Duplicate tag."));
        return checked(tags);
    }

    private static Map<String, String> checked(Map<String, String> tags) {
        S3Error.InvalidTag.unless(
                tags.size() <= TAGS_MAX
                        && tags.entrySet().stream()
                                .allMatch(tag -> tag.getKey().length() <= 128
                                        && tag.getValue().length() <= 256),
                "At most 10 tags are allowed, with keys of 128 and values of 256 characters.");
        return tags;
    }
}
