package meridian.s3;

import java.net.URI;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import meridian.access.AccessKey;
import meridian.base.Bytes;
import meridian.base.Hashes;

/** Computes AWS Signature Version 4 for one key and one time. */
public final class SigV4 {
    public static final String ALGORITHM = "AWS4-HMAC-SHA256";
    public static final String UNSIGNED = "UNSIGNED-PAYLOAD";
    public static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("yyyyMMdd'T'HHmmss'Z'", Locale.ROOT).withZone(ZoneOffset.UTC);
    /** The region for providers without regions. */
    public static final String ANY_REGION = "us-east-1";

    public static final Duration EXPIRES_MAX = Duration.ofDays(7);

    private final String time;
    private final String scope;
    private final byte[] key;

    /** @param scope {@code date/region/s3/aws4_request} */
    public SigV4(String secret, String time, String scope) {
        this.time = time;
        this.scope = scope;
        byte[] derived = Bytes.utf8("AWS4" + secret).array();
        for (String part : scope.split("/", -1)) {
            derived = hmac(derived, part);
        }
        this.key = derived;
    }

    /** Returns a presigned URL for this one request, valid for a limited time. */
    public static String presign(
            AccessKey key,
            String region,
            String method,
            URI endpoint,
            ObjectName name,
            Map<String, String> query,
            Instant now,
            Duration expires) {
        String time = TIME.format(now);
        String scope = time.substring(0, 8) + "/" + region + "/s3/aws4_request";
        String path = name.bucket().isEmpty() ? "/" : "/" + name;
        Map<String, String> all = new HashMap<>(query);
        all.putAll(Map.of(
                "X-Amz-Algorithm",
                ALGORITHM,
                "X-Amz-Credential",
                key.id() + "/" + scope,
                "X-Amz-Date",
                time,
                "X-Amz-Expires",
                Long.toString(expires.toSeconds()),
                "X-Amz-SignedHeaders",
                "host"));
        return endpoint + encodePath(path) + "?" + canonical(all) + "&X-Amz-Signature="
                + new SigV4(key.secret(), time, scope)
                        .ofRequest(
                                method, path, all, new TreeMap<>(Map.of("host", endpoint.getRawAuthority())), UNSIGNED);
    }

    /** @param headers each character of a value is a byte */
    public String ofRequest(
            String method, String path, Map<String, String> query, SortedMap<String, String> headers, String payload) {
        StringBuilder text = new StringBuilder(method + "\n" + encodePath(path) + "\n" + canonical(query) + "\n");
        headers.forEach((name, value) -> text.append(name)
                .append(':')
                .append(value.contains("  ") ? value.replaceAll(" +", " ") : value)
                .append('\n'));
        return of("", sha256(text + "\n" + String.join(";", headers.keySet()) + "\n" + payload));
    }

    public String of(String kind, String lines) {
        return sign(ALGORITHM + kind + "\n" + time + "\n" + scope + "\n" + lines);
    }

    public String sign(String text) {
        return HexFormat.of().formatHex(hmac(key, text));
    }

    public static void require(String computed, String given) {
        requireAny(List.of(computed), given);
    }

    public static void requireAny(List<String> computed, String given) {
        S3Error.SignatureDoesNotMatch.unless(
                computed.stream()
                        .anyMatch(each -> MessageDigest.isEqual(
                                Bytes.utf8(each).array(), Bytes.utf8(given).array())),
                "The signature does not match the request: check the secret key.");
    }

    public static String sha256(String text) {
        return HexFormat.of().formatHex(Hashes.sha256().digest(text.getBytes(StandardCharsets.ISO_8859_1)));
    }

    private static String canonical(Map<String, String> query) {
        Map<String, String> sorted = new TreeMap<>();
        query.forEach((name, value) -> sorted.put(encode(name), encode(value)));
        sorted.remove("X-Amz-Signature");
        return sorted.entrySet().stream()
                .map(each -> each.getKey() + "=" + each.getValue())
                .collect(Collectors.joining("&"));
    }

    private static String encode(String text) {
        return URLEncoder.encode(text, StandardCharsets.UTF_8)
                .replace("+", "%20")
                .replace("*", "%2A")
                .replace("%7E", "~");
    }

    public static String encodePath(String path) {
        return encode(path).replace("%2F", "/");
    }

    private static byte[] hmac(byte[] key, String text) {
        return Hashes.hmacSha256(key).doFinal(text.getBytes(StandardCharsets.UTF_8));
    }
}
