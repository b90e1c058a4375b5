package meridian.edge.faults;

import java.nio.charset.StandardCharsets;
import java.util.zip.CRC32;
import meridian.testkit.SeededRandomness;

/**
 * A request with a unique id in its headers and in each line of its body.
 *
 * @param id unique
 * @param bodyBytes the size of its body
 * @param responseBytes the requested response size
 */
record TracedRequest(String id, Method method, int bodyBytes, int responseBytes) {
    private static final int SMALL_MAX = 2_000;
    private static final int LARGE_MAX = 300_000;
    private static final double LARGE_SHARE = 0.1;

    enum Method {
        GET,
        PUT,
        POST;

        /** Whether it may be retried if its outcome is unknown. */
        boolean isRepeatable() {
            return this != POST;
        }
    }

    static TracedRequest any(String id, SeededRandomness randomness) {
        Method method = Method.values()[randomness.nextInt(Method.values().length)];
        return new TracedRequest(id, method, method == Method.GET ? 0 : length(randomness), length(randomness));
    }

    private static int length(SeededRandomness randomness) {
        return (int) randomness.between(0, randomness.chance(LARGE_SHARE) ? LARGE_MAX : SMALL_MAX);
    }

    byte[] body() {
        return text("question " + id, bodyBytes);
    }

    String bodySum() {
        return sum(body());
    }

    String answerSum() {
        return sum(respond(id, responseBytes));
    }

    static byte[] respond(String id, int length) {
        return text("answer " + id, length);
    }

    private static byte[] text(String line, int length) {
        byte[] pattern = (line + "\n").getBytes(StandardCharsets.US_ASCII);
        byte[] text = new byte[length];
        for (int at = 0; at < length; at += pattern.length) {
            System.arraycopy(pattern, 0, text, at, Math.min(pattern.length, length - at));
        }
        return text;
    }

    static String sum(byte[] content) {
        CRC32 sum = new CRC32();
        sum.update(content);
        return content.length + ":" + Long.toHexString(sum.getValue());
    }
}
