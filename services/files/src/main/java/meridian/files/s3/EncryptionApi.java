package meridian.files.s3;

import java.io.IOException;
import java.util.Base64;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import meridian.base.Encryption;
import meridian.base.Hashes;
import meridian.files.meta.BodyEncryption;
import meridian.files.meta.ObjectMetadata;
import meridian.files.meta.ObjectStore;
import meridian.s3.S3Error;
import meridian.s3.Xml;

/** The headers of SSE-S3 and SSE-C, and a bucket's encryption configuration. A cluster with a master key encrypts all objects. */
record EncryptionApi(ObjectStore objects) {
    private static final String HEADER = "x-amz-server-side-encryption";
    private static final String SOURCE_HEADER = "x-amz-copy-source-server-side-encryption";
    private static final String ALGORITHM = "-customer-algorithm";
    private static final String KEY = "-customer-key";
    private static final String KEY_MD5 = "-customer-key-md5";
    private static final String AES256 = "AES256";

    /** The objects under the key of a request. Sets the response's headers. */
    ObjectStore objects(S3Request request) {
        return objects(request, request::header);
    }

    /** @param field the headers, or the fields of a form */
    ObjectStore objects(S3Request request, Function<String, Optional<String>> field) {
        Optional<BodyEncryption> customer = customerKey(HEADER, field);
        field.apply(HEADER).ifPresent(algorithm -> {
            S3Error.InvalidArgument.unless(customer.isEmpty(), "SSE-S3 and a customer key exclude each other.");
            requireAvailable(algorithm);
        });
        if (customer.isPresent()) {
            request.response()
                    .set(HEADER + ALGORITHM, AES256)
                    .set(HEADER + KEY_MD5, field.apply(HEADER + KEY_MD5).orElseThrow());
        } else {
            describe(request, ObjectMetadata.NONE);
        }
        return customer.map(objects::with).orElse(objects);
    }

    /** The objects under the key of a copy's source. */
    ObjectStore sourceObjects(S3Request request) {
        return customerKey(SOURCE_HEADER, request::header).map(objects::with).orElse(objects);
    }

    void describe(S3Request request, ObjectMetadata labels) {
        if (isEnabled() && !BodyEncryption.hasCustomerKey(labels)) {
            request.response().set(HEADER, AES256);
        }
    }

    private Optional<BodyEncryption> customerKey(String prefix, Function<String, Optional<String>> field) {
        UnaryOperator<String> value = suffix -> field.apply(prefix + suffix).orElse("");
        if (Stream.of(ALGORITHM, KEY, KEY_MD5).map(value).allMatch(String::isEmpty)) {
            return Optional.empty();
        }
        S3Error.InvalidArgument.unless(value.apply(ALGORITHM).equals(AES256), "The customer algorithm must be AES256.");
        byte[] key = Base64.getDecoder().decode(value.apply(KEY));
        S3Error.InvalidArgument.unless(
                Base64.getEncoder().encodeToString(Hashes.md5().digest(key)).equals(value.apply(KEY_MD5)),
                "The customer key does not match its MD5.");
        return Optional.of(
                new BodyEncryption(Encryption.with(key, objects.ports().randomness()), true));
    }

    private boolean isEnabled() {
        return objects.encryption().key().isEnabled();
    }

    private void requireAvailable(String algorithm) {
        S3Error.NotImplemented.unless(
                algorithm.equals(AES256), "Only AES256 is implemented: SSE-S3 and SSE-C, but not SSE-KMS.");
        S3Error.NotImplemented.unless(
                isEnabled(), "SSE-S3 requires a cluster with a master key: see the section encryption.");
    }

    void getConfiguration(S3Request request) throws IOException {
        S3Error.ServerSideEncryptionConfigurationNotFoundError.unless(isEnabled(), "The cluster has no master key.");
        Xml result = Xml.result("ServerSideEncryptionConfiguration");
        result.child("Rule").child("ApplyServerSideEncryptionByDefault").add("SSEAlgorithm", AES256);
        request.respond(result);
    }

    /** Accepts only what already holds. */
    void putConfiguration(S3Request request) throws IOException {
        Xml rule =
                Xml.parse(request.document()).at("Rule").only("ApplyServerSideEncryptionByDefault", "BucketKeyEnabled");
        requireAvailable(rule.at("ApplyServerSideEncryptionByDefault").text("SSEAlgorithm"));
        request.respond(200);
    }
}
