package meridian.bench.cache;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.stream.Collectors;

/** A measured command. Its replies all have the same length, since all keys exist. */
enum Request {
    GET("$100\r\n\r\n".length() + Request.VALUE_BYTES, "GET", Request.KEY),
    SET("+OK\r\n".length(), "SET", Request.KEY, value()),
    /** Changes the score of a member of one sorted set. */
    ZADD(":0\r\n".length(), "ZADD", "scores", Request.SCORE, Request.KEY),
    EVAL("+OK\r\n".length(), "EVAL", "return redis.call('set', KEYS[1], ARGV[1])", "1", Request.KEY, value());

    static final int VALUE_BYTES = 100;
    private static final String KEY = "k:00000000";
    private static final String SCORE = "10000000000";

    private final int replyLength;
    private final String template;
    private final int keyEnd;
    private final int scoreEnd;

    Request(int replyLength, String... words) {
        this.replyLength = replyLength;
        this.template = Arrays.stream(words)
                .map(word -> "$" + word.length() + "\r\n" + word + "\r\n")
                .collect(Collectors.joining("", "*" + words.length + "\r\n", ""));
        this.keyEnd = template.indexOf(KEY) + KEY.length();
        this.scoreEnd = template.indexOf(SCORE) + SCORE.length();
    }

    private static String value() {
        return "x".repeat(VALUE_BYTES);
    }

    int length() {
        return template.length();
    }

    int replyLength() {
        return replyLength;
    }

    /** @param score only for {@link #ZADD} */
    byte[] encode(int key, int score) {
        byte[] command = template.getBytes(StandardCharsets.ISO_8859_1);
        writeDigits(command, keyEnd, key);
        if (this == ZADD) {
            writeDigits(command, scoreEnd, score);
        }
        return command;
    }

    private static void writeDigits(byte[] command, int end, int number) {
        for (int left = number, at = end - 1; left > 0; left /= 10, at--) {
            command[at] = (byte) ('0' + left % 10);
        }
    }
}
