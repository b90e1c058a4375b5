package meridian.component;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import meridian.base.Bytes;
import meridian.cluster.ResourceId;
import meridian.cluster.ResourceType;
import meridian.server.PortConfig;
import org.jspecify.annotations.Nullable;

/**
 * The cluster's Kafka topics, for other components. It checks no permissions. Methods block, start the brokers if they are
 * not in use yet, and throw {@link meridian.server.Refusal} if they fail.
 */
public interface Topics {
    /** Returns the id under which a topic's residency is found. */
    static ResourceId id(String topic) {
        return ResourceType.TOPIC.id(topic);
    }

    /** Returns this node's port for clients that log in, without blocking. */
    PortConfig loginPort();

    /** Starts the brokers without waiting for them. Returns whether this node's broker runs. */
    boolean start();

    /** Returns whether this node's broker runs. Does not start it. */
    boolean isRunning();

    /** Returns the ids of all topics, by name. A topic that was deleted and created again has a new id. */
    Map<String, String> list();

    /** Creates a topic, unless it exists. */
    void create(String topic, int partitions, Map<String, String> settings);

    /** Adds partitions to a topic, so that it has this many. */
    void grow(String topic, int partitions);

    void delete(Collection<String> topics);

    /** Returns when all messages are durable. After a failure some of them may have been written. */
    void append(String topic, List<byte[]> values);

    /** Appends the messages, and returns a receipt for each. Unlike in {@link #append}, an invalid one does not fail the others. */
    List<Receipt> send(String topic, List<Entry> messages);

    /** Waits briefly for committed messages, and returns at most about a megabyte. */
    Fetched fetch(Fetch request);

    /** Returns the number of offsets that the group has not committed. */
    long lag(String group, String topic);

    /** Returns the number of a queue's messages that its share group has not acknowledged. */
    long queueDepth(String queue);

    /** Aborts the open transactions whose transactional ids match. */
    void abortTransactions(Predicate<String> ids);

    /**
     * Returns the ranges of committed messages, by partition.
     *
     * @param sinceMillis skips the messages before the first one with this timestamp
     */
    Map<Integer, Range> ranges(String topic, long sinceMillis);

    /** Returns the end of each partition, including the messages of open transactions. */
    Map<Integer, Long> highWatermarks(String topic);

    /** Reads for a limited time, and about a megabyte. */
    Page read(Read request);

    /** An absent key or value is empty. */
    record Entry(Bytes key, Bytes value, List<Header> headers) {}

    /** @param error empty if the message is durable */
    record Receipt(int partition, long offset, String error) {
        public static Receipt failed(Throwable cause) {
            return new Receipt(-1, -1, String.valueOf(cause.getMessage()));
        }
    }

    /**
     * @param reader the name of the consumer that is kept between calls
     * @param offsets by partition; the others are read from their start
     * @param lengthMax longer messages are skipped
     */
    record Fetch(String reader, String topic, Map<Integer, Long> offsets, int lengthMax) {}

    record Fetched(List<Entry> entries, int skipped, Map<Integer, Long> next) {}

    /** A range of offsets, whose {@code end} is exclusive. */
    record Range(long start, long end) {}

    /**
     * @param search text that the key or the value must contain, in either case
     * @param lengthMax of a message's key, value and headers together; the rest is truncated
     */
    record Read(String topic, Map<Integer, Range> ranges, String search, int lengthMax) {}

    /** @param remaining empty at the end */
    record Page(List<Message> messages, Map<Integer, Range> remaining) {}

    /** A message whose bytes are decoded as UTF-8. */
    record Message(
            int partition,
            long offset,
            long timestamp,
            @Nullable String key,
            @Nullable String value,
            Map<String, String> headers,
            boolean truncated) {}
}
