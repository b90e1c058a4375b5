package meridian.files.s3;

import io.netty.handler.codec.http.HttpHeaders;
import java.io.IOException;
import java.net.URLDecoder;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import meridian.access.Caller;
import meridian.files.meta.Bucket;
import meridian.files.meta.Digests;
import meridian.files.meta.ObjectVersion;
import meridian.files.meta.Payload;
import meridian.s3.ObjectName;
import meridian.s3.S3Error;
import meridian.s3.SigV4;
import meridian.s3.Xml;
import meridian.server.streaming.StreamingExchange;
import org.jspecify.annotations.Nullable;

/** A parsed S3 request: object, parameters and signer. */
final class S3Request {
    private static final int DOCUMENT_BYTES_MAX = 2 << 20;

    final StreamingExchange exchange;
    final String method;
    final String path;
    final Map<String, String> query;
    final ObjectName name;
    final RequestLimits.Lease lease;
    private final String domain;
    Signed signed = Signed.ANONYMOUS;
    /** Whether only the object's ACL allows it. The object may be replaced by a private one before it is opened. */
    boolean needsPublicAcl;
    /** Whether its caller may create the object, but not replace it. */
    boolean createsOnly;

    private @Nullable Bucket bucket;

    /** @param key for the chunks of a body; only with Signature Version 4 */
    record Signed(Caller caller, Optional<SigV4> key, String signature) {
        static final Signed ANONYMOUS = new Signed(Caller.UNAUTHENTICATED, Optional.empty(), "");
    }

    /** @param domain the domain for virtual-hosted-style requests */
    S3Request(StreamingExchange exchange, String domain, RequestLimits.Lease lease) {
        S3Error.InvalidRequest.unless(
                exchange.head().decoderResult().isSuccess()
                        && exchange.head().uri().startsWith("/"),
                "Not an HTTP/1.1 request, or its headers are too long.");
        this.exchange = exchange;
        this.domain = domain;
        this.lease = lease;
        String[] target = exchange.head().uri().split("\\?", 2);
        method = exchange.head().method().name();
        path = decodePath(target[0]);
        query = parameters(target.length > 1 ? target[1] : "");
        name = ObjectName.parse(hostBucket() + path);
    }

    /** Its bucket, as read when the request was admitted. */
    Bucket bucket() {
        return Objects.requireNonNull(bucket, "bucket");
    }

    void setBucket(Bucket bucket) {
        this.bucket = bucket;
    }

    /** Whether its host is {@code files.domain} or below it. */
    boolean isInDomain() {
        return ("." + host()).endsWith("." + domain);
    }

    private String host() {
        return header("host").orElse("").split(":", 2)[0];
    }

    /** The bucket of a virtual-hosted-style request, else empty. */
    private String hostBucket() {
        String host = host();
        return host.endsWith("." + domain) ? host.substring(0, host.length() - domain.length() - 1) : "";
    }

    /** The path as it was sent, in path style. */
    String rawPathWithBucket() {
        return (hostBucket().isEmpty() ? "" : "/" + hostBucket())
                + exchange.head().uri().split("\\?", 2)[0];
    }

    static String decodePath(String raw) {
        return decode(raw.replace("+", "%2B"));
    }

    /** Strict, or two keys could collide. */
    private static String decode(String raw) {
        try {
            return StandardCharsets.UTF_8
                    .newDecoder()
                    .decode(StandardCharsets.ISO_8859_1.encode(URLDecoder.decode(raw, StandardCharsets.ISO_8859_1)))
                    .toString();
        } catch (CharacterCodingException | IllegalArgumentException _) {
            throw S3Error.InvalidArgument.because("The URL is not percent-encoded UTF-8.");
        }
    }

    static Map<String, String> parameters(String raw) {
        Map<String, String> all = new TreeMap<>();
        for (String pair : raw.split("&", -1)) {
            String[] both = pair.split("=", 2);
            S3Error.InvalidArgument.unless(
                    pair.isEmpty() || all.put(decode(both[0]), both.length > 1 ? decode(both[1]) : "") == null,
                    "Duplicate parameter.");
        }
        return all;
    }

    static long number(String text) {
        S3Error.InvalidArgument.unless(
                !text.isEmpty() && text.length() < 19 && text.chars().allMatch(each -> each >= '0' && each <= '9'),
                "'" + text + "' is not a whole number.");
        return Long.parseLong(text);
    }

    int number(String parameter, int otherwise, int most) {
        return parameter(parameter).isEmpty() ? otherwise : (int) Math.min(most, number(parameter(parameter)));
    }

    /** Empty if absent. */
    String parameter(String parameter) {
        return query.getOrDefault(parameter, "");
    }

    /** Presigned URLs may have it as a parameter. A checksum there is that of a body that the signer did not have. */
    Optional<String> header(String header) {
        List<String> values = exchange.head().headers().getAll(header);
        return values.isEmpty()
                ? Optional.ofNullable(query.get(header))
                        .filter(_ -> header.startsWith("x-amz-") && !header.startsWith("x-amz-checksum"))
                : Optional.of(String.join(",", values));
    }

    /** By lowercase name. Presigned URLs may have them as parameters. */
    Map<String, String> headers() {
        Map<String, String> all = new HashMap<>(query);
        all.keySet().removeIf(each -> !each.startsWith("x-amz-"));
        exchange.head()
                .headers()
                .names()
                .forEach(each ->
                        all.put(each.toLowerCase(Locale.ROOT), header(each).orElseThrow()));
        return all;
    }

    boolean admitForCreation(S3Access access) {
        createsOnly = access.mayCreate(signed.caller(), name);
        return createsOnly;
    }

    boolean admitByAcl(Optional<ObjectVersion> version) {
        needsPublicAcl = true;
        return version.filter(AclApi::isPublic).isPresent();
    }

    boolean isAnonymous() {
        return signed.equals(Signed.ANONYMOUS);
    }

    String user() {
        return Caller.nameOf(signed.caller);
    }

    String document() throws IOException {
        if (header("content-length").isEmpty() && header("transfer-encoding").isEmpty()) {
            return "";
        }
        Payload payload = HashedPayload.of(this, Optional.empty());
        S3Error.EntityTooLarge.unless(payload.sizeMax() <= DOCUMENT_BYTES_MAX, "A document is limited to 2 MiB.");
        lease.takeDocument(payload.sizeMax());
        byte[] bytes = payload.bytes().readNBytes((int) payload.sizeMax());
        payload.finish();
        return new String(bytes, StandardCharsets.UTF_8);
    }

    HttpHeaders response() {
        return exchange.headers();
    }

    void respond(int status) throws IOException {
        exchange.respond(status, new byte[0]);
    }

    void respond(Xml result) throws IOException {
        response().set("Content-Type", "application/xml");
        exchange.respond(200, result.document());
    }

    void addVersionHeader(ObjectVersion version) {
        if (version.versioned()) {
            response().set("x-amz-version-id", version.id());
        }
        if (version.isMarker()) {
            response().set("x-amz-delete-marker", true);
        }
    }

    void addChecksumHeader(Digests digests) {
        ChecksumKind.parse(digests.algorithm()).ifPresent(kind -> response().set(kind.header(), digests.checksum()));
    }

    /** For the newest version of its key. */
    void addExpirationHeader(Bucket bucket, ObjectVersion version) {
        LifecycleRule.expirationHeader(bucket, name.key(), version)
                .ifPresent(value -> response().set("x-amz-expiration", value));
    }
}
