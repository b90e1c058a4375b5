package meridian.files.s3;

import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.Collectors;
import javax.crypto.spec.SecretKeySpec;
import meridian.base.Hashes;

/** AWS Signature Version 2, which boto3 uses for presigned URLs and forms by default. It does not sign the body. */
final class SigV2 {
    private SigV2() {}

    /**
     * The strings that a client may have signed: some end the path of a bucket with a slash, and do not send it.
     *
     * @param date the Date header, or the expiry of a presigned URL
     */
    static List<String> stringsToSign(S3Request request, String date) {
        StringBuilder head = new StringBuilder(String.join(
                "\n",
                request.method,
                request.header("content-md5").orElse(""),
                request.header("content-type").orElse(""),
                date + "\n"));
        new TreeMap<>(request.headers()).forEach((name, value) -> {
            if (name.startsWith("x-amz-")) {
                boolean inHeader = request.exchange.head().headers().contains(name);
                head.append(name)
                        .append(':')
                        .append(inHeader ? value.strip() : bytes(value))
                        .append('\n');
            }
        });
        String subresources = request.query.entrySet().stream()
                .filter(each -> isSigned(each.getKey()))
                .map(each -> each.getKey() + (each.getValue().isEmpty() ? "" : "=" + bytes(each.getValue())))
                .collect(Collectors.joining("&"));
        String query = subresources.isEmpty() ? "" : "?" + subresources;
        String path = request.rawPathWithBucket();
        return request.name.key().isEmpty() && !path.endsWith("/")
                ? List.of(head + path + query, head + path + "/" + query)
                : List.of(head + path + query);
    }

    private static boolean isSigned(String parameter) {
        return Routes.SUBRESOURCES.contains(parameter)
                || parameter.equals("versionId")
                || parameter.equals("partNumber")
                || parameter.startsWith("response-");
    }

    /** One character for each byte, as in the values of headers. */
    private static String bytes(String text) {
        return new String(text.getBytes(StandardCharsets.UTF_8), StandardCharsets.ISO_8859_1);
    }

    static String sign(String secret, String text) {
        return Base64.getEncoder()
                .encodeToString(Hashes.hmac(new SecretKeySpec(secret.getBytes(StandardCharsets.UTF_8), "HmacSHA1"))
                        .doFinal(text.getBytes(StandardCharsets.ISO_8859_1)));
    }
}
