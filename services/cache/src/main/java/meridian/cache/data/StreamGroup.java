package meridian.cache.data;

import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/** A consumer group: each entry is delivered to one consumer, and stays pending until it is acknowledged. */
public final class StreamGroup {
    /** The entries-read count is unknown. */
    public static final long UNKNOWN = -1;

    private final NavigableMap<StreamId, Delivery> pending = new TreeMap<>();
    private final Map<String, Consumer> consumers = new TreeMap<>();
    private StreamId last;
    private long read;

    /**
     * @param last the last delivered ID
     * @param read the entries-read count, or {@link #UNKNOWN}
     */
    public StreamGroup(StreamId last, long read) {
        this.last = last;
        this.read = read;
    }

    /** One member. */
    public static final class Consumer {
        private final String name;
        private final NavigableMap<StreamId, Delivery> pending = new TreeMap<>();
        private long seen;
        private long active = -1;

        Consumer(String name, long now) {
            this.name = name;
            this.seen = now;
        }

        public String name() {
            return name;
        }

        /** Its pending entries; read-only. */
        public NavigableMap<StreamId, Delivery> pending() {
            return pending;
        }

        /** The time of its last interaction. */
        public long seen() {
            return seen;
        }

        /** The time of its last delivery, or -1. */
        public long active() {
            return active;
        }

        public void sawAt(long now) {
            long old = seen;
            UndoLog.onRollback(() -> seen = old);
            seen = now;
        }

        public void gotAt(long now) {
            long old = active;
            UndoLog.onRollback(() -> active = old);
            active = now;
        }
    }

    /** A pending entry. */
    public static final class Delivery {
        private Consumer consumer;
        private long time;
        private long count;

        Delivery(Consumer consumer, long time, long count) {
            this.consumer = consumer;
            this.time = time;
            this.count = count;
        }

        public Consumer consumer() {
            return consumer;
        }

        public long time() {
            return time;
        }

        public long count() {
            return count;
        }

        public void again(long now) {
            set(now, count + 1);
        }

        public void set(long newTime, long newCount) {
            long oldTime = time;
            long oldCount = count;
            UndoLog.onRollback(() -> set(oldTime, oldCount));
            time = newTime;
            count = newCount;
        }
    }

    /** Creates the consumer if it does not exist. */
    public Consumer consumer(String name, long now) {
        UndoLog.save(consumers, name);
        return consumers.computeIfAbsent(name, key -> new Consumer(key, now));
    }

    public Map<String, Consumer> consumers() {
        return consumers;
    }

    /** Also drops its pending entries, and returns their number. */
    public int removeConsumer(String name) {
        UndoLog.save(consumers, name);
        Consumer removed = consumers.remove(name);
        if (removed == null) {
            return 0;
        }
        UndoLog.onRollback(() -> pending.putAll(removed.pending));
        removed.pending.keySet().forEach(pending::remove);
        return removed.pending.size();
    }

    /** The pending entries list; read-only. */
    public NavigableMap<StreamId, Delivery> pending() {
        return pending;
    }

    /** Assigns the entry to this consumer, replacing any previous one. */
    public Delivery deliver(StreamId id, Consumer consumer, long now, long count) {
        acknowledge(id);
        Delivery delivery = new Delivery(consumer, now, count);
        UndoLog.onRollback(() -> acknowledge(id));
        pending.put(id, delivery);
        consumer.pending.put(id, delivery);
        return delivery;
    }

    public boolean acknowledge(StreamId id) {
        Delivery delivery = pending.remove(id);
        if (delivery == null) {
            return false;
        }
        UndoLog.onRollback(() -> {
            pending.put(id, delivery);
            delivery.consumer.pending.put(id, delivery);
        });
        delivery.consumer.pending.remove(id);
        return true;
    }

    public StreamId last() {
        return last;
    }

    public long read() {
        return read;
    }

    public void set(StreamId newLast, long newRead) {
        StreamId oldLast = last;
        long oldRead = read;
        UndoLog.onRollback(() -> set(oldLast, oldRead));
        last = newLast;
        read = newRead;
    }
}
