package meridian.files.s3;

import java.io.IOException;
import java.io.InputStream;
import java.security.MessageDigest;
import java.util.HexFormat;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import meridian.s3.S3Error;
import meridian.s3.SigV4;
import meridian.server.streaming.BulkInput;

/**
 * Decodes {@code aws-chunked}. Data is returned before its chunk's signature is verified, so nothing may be committed
 * before the end.
 */
final class AwsChunked extends BulkInput {
    private static final Pattern HEAD = Pattern.compile("([0-9a-fA-F]{1,12})(?:;chunk-signature=([0-9a-f]{64}))?");
    private static final String NOTHING = SigV4.sha256("");
    private static final int LINE_MAX = 256;
    private static final int TRAILER_LINES_MAX = 8;

    private final InputStream in;
    private final Optional<SigV4> signer;
    private final Map<String, String> trailers;
    private final MessageDigest digest = ChecksumKind.SHA256.begin();
    private String previous;
    private String signature = "";
    private long left;
    private boolean ended;

    /**
     * @param seed the signature of the request
     * @param trailers is filled at the end
     */
    AwsChunked(InputStream in, Optional<SigV4> signer, String seed, Map<String, String> trailers) {
        this.in = in;
        this.signer = signer;
        this.previous = seed;
        this.trailers = trailers;
    }

    @Override
    public int read(byte[] into, int offset, int length) throws IOException {
        if (left == 0 && !ended) {
            begin();
        }
        if (ended) {
            return -1;
        }
        int count = in.read(into, offset, (int) Math.min(length, left));
        S3Error.IncompleteBody.unless(count >= 0, "The body ends within a chunk.");
        if (signer.isPresent()) {
            digest.update(into, offset, count);
        }
        left -= count;
        if (left == 0) {
            verify();
            S3Error.IncompleteBody.unless(line().isEmpty(), "A chunk is longer than its declared size.");
        }
        return count;
    }

    private void begin() throws IOException {
        Matcher head = HEAD.matcher(line());
        S3Error.IncompleteBody.unless(head.matches(), "A chunk has no header.");
        left = Long.parseLong(head.group(1), 16);
        signature = Objects.requireNonNullElse(head.group(2), "");
        if (left == 0) {
            verify();
            readTrailers();
            ended = true;
        }
    }

    private void verify() {
        signer.ifPresent(key -> SigV4.require(
                key.of(
                        "-PAYLOAD",
                        previous + "\n" + NOTHING + "\n" + HexFormat.of().formatHex(digest.digest())),
                signature));
        previous = signature;
    }

    /** Clients differ in where they put empty lines. */
    private void readTrailers() throws IOException {
        for (int i = 0; i < TRAILER_LINES_MAX; i++) {
            String[] both = line().split(":", 2);
            if (both.length == 2) {
                trailers.put(both[0].toLowerCase(Locale.ROOT), both[1].strip());
            } else {
                S3Error.IncompleteBody.unless(both[0].isEmpty(), "A trailer has no value.");
            }
        }
        String given = Objects.requireNonNullElse(trailers.remove("x-amz-trailer-signature"), "");
        String text = trailers.entrySet().stream()
                .map(each -> each.getKey() + ":" + each.getValue() + "\n")
                .sorted()
                .collect(Collectors.joining());
        signer.filter(_ -> !text.isEmpty())
                .ifPresent(key -> SigV4.require(key.of("-TRAILER", previous + "\n" + SigV4.sha256(text)), given));
    }

    private String line() throws IOException {
        StringBuilder line = new StringBuilder();
        for (int next = in.read(); next >= 0 && next != '\n'; next = in.read()) {
            S3Error.IncompleteBody.unless(
                    line.append((char) next).length() < LINE_MAX, "A line between chunks is too long.");
        }
        return line.toString().replace("\r", "");
    }
}
