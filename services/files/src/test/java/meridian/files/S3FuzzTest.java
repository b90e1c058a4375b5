package meridian.files;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.netty.handler.codec.http.QueryStringDecoder;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Locale;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;
import meridian.access.AccessKey;
import meridian.base.Machine;
import meridian.s3.SigV4;
import meridian.testkit.fuzz.FuzzTarget;
import meridian.testkit.fuzz.Loopback;
import org.junit.jupiter.api.Tag;

/**
 * An input is a request, as {@link Loopback#http} reads it. It is signed unless it has a signature of its own or the header
 * {@code Anonymous}. The word {@code UPLOAD} stands for the id of the latest multipart upload.
 */
@Tag("node")
class S3FuzzTest extends FuzzTarget {
    private static final Pattern UPLOAD_ID = Pattern.compile("<UploadId>([^<]+)");
    private static final Pattern NOT_TO_SIGN = Pattern.compile("Authorization|Signature=|Anonymous");

    private FilesFixture fixture;
    private String upload = "";

    @Override
    @Initializer
    protected void start() throws IOException {
        fixture = closing(new FilesFixture(temporaryFolder(), Duration.ofSeconds(30)));
    }

    @Override
    protected void accept(byte[] input) throws IOException {
        String text = new String(input, ISO_8859_1).replace("UPLOAD", upload);
        // The fixture does not implement repairs.
        if (!text.contains("repair")) {
            String response =
                    Loopback.http(fixture.endpoint.getPort(), signed(text).getBytes(ISO_8859_1));
            UPLOAD_ID.matcher(response).results().forEach(id -> upload = id.group(1));
            fixture.audit.clear();
        }
    }

    private static String signed(String request) {
        int end = request.indexOf("\n\n");
        String[] line = request.split(" ", 3);
        if (end < 0 || line.length < 3 || NOT_TO_SIGN.matcher(request).find()) {
            return request;
        }
        String time = SigV4.TIME.format(Instant.ofEpochMilli(Machine.clock().unixMillis()));
        String head = request.substring(0, end) + "\nx-amz-date: " + time
                + (request.contains("x-amz-content-sha256") ? "" : "\nx-amz-content-sha256: " + SigV4.UNSIGNED);
        SortedMap<String, String> headers = new TreeMap<>(Map.of("host", "localhost"));
        head.lines()
                .map(header -> header.split(":", 2))
                .filter(header -> header.length == 2 && header[0].matches("(?i)host|x-amz-.*"))
                .forEach(header -> headers.put(header[0].toLowerCase(Locale.ROOT), header[1].strip()));
        String scope = time.substring(0, 8) + "/" + SigV4.ANY_REGION + "/s3/aws4_request";
        try {
            QueryStringDecoder target = new QueryStringDecoder(line[1]);
            Map<String, String> query = new TreeMap<>();
            target.parameters().forEach((name, values) -> query.put(name, values.getFirst()));
            String signature = new SigV4(AccessKey.OPEN.secret(), time, scope)
                    .ofRequest(
                            line[0], target.path(), query, headers, headers.getOrDefault("x-amz-content-sha256", ""));
            return head
                    + "\nAuthorization: %s Credential=%s/%s, SignedHeaders=%s, Signature=%s"
                            .formatted(
                                    SigV4.ALGORITHM,
                                    AccessKey.OPEN.id(),
                                    scope,
                                    String.join(";", headers.keySet()),
                                    signature)
                    + request.substring(end);
        } catch (IllegalArgumentException _) {
            // A URL with invalid escapes has no signature.
            return request;
        }
    }
}
