package meridian.store;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Optional;
import java.util.regex.Pattern;
import meridian.base.Bytes;
import meridian.base.KeyRange;

/**
 * Transactional outbox: messages for topics, stored as keys under one prefix. They exist if the transaction committed,
 * and are deleted once sent. {@code PREFIX TOPIC/UNIQUE/KEY}, where the message's key is arbitrary or absent. {@code UNIQUE} may
 * end with {@code @} and a W3C {@code traceparent}, which becomes a header of the message.
 *
 * @param key the message's key
 */
public record Outbox(String topic, Optional<Bytes> key, Optional<String> traceparent) {
    public static final String PREFIX = "meridian/kafka/outbox/";
    public static final KeyRange ALL = KeyRange.prefix(Bytes.utf8(PREFIX));

    private static final byte SLASH = '/';
    private static final Pattern TRACEPARENT = Pattern.compile("@([0-9a-f]{2}-[0-9a-f]{32}-[0-9a-f]{16}-[0-9a-f]{2})$");

    /** @param unique unique among the pending messages */
    public static Bytes key(String topic, String unique, Optional<Bytes> key) {
        byte[] start = (PREFIX + topic + "/" + unique + (key.isPresent() ? "/" : "")).getBytes(StandardCharsets.UTF_8);
        byte[] end = key.orElse(Bytes.EMPTY).array();
        byte[] whole = new byte[start.length + end.length];
        System.arraycopy(start, 0, whole, 0, start.length);
        System.arraycopy(end, 0, whole, start.length, end.length);
        return Bytes.wrap(whole);
    }

    /** Parses the output of {@link #key}; empty for any other key. */
    public static Optional<Outbox> parse(Bytes whole) {
        int topic = PREFIX.length();
        int unique = next(whole, topic);
        if (unique == topic || unique >= whole.length()) {
            return Optional.empty();
        }
        int key = next(whole, unique + 1);
        return Optional.of(new Outbox(
                new String(whole.array(), topic, unique - topic, StandardCharsets.UTF_8),
                key >= whole.length()
                        ? Optional.empty()
                        : Optional.of(Bytes.wrap(Arrays.copyOfRange(whole.array(), key + 1, whole.length()))),
                TRACEPARENT
                        .matcher(new String(whole.array(), unique, key - unique, StandardCharsets.UTF_8))
                        .results()
                        .map(found -> found.group(1))
                        .findFirst()));
    }

    private static int next(Bytes whole, int from) {
        int at = from;
        while (at < whole.length() && whole.at(at) != SLASH) {
            at++;
        }
        return at;
    }

    /** Returns the topic for the undeliverable messages of a space with a residency. */
    public static String unsentTopic(String space) {
        return "meridian-unsent." + space;
    }
}
