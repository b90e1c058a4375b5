package meridian.cache.data;

import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/** Consumers who share the entries of a stream: each entry goes to one of them, and stays theirs until it is acknowledged. */
public final class StreamGroup {
    /** Nobody can know how many it has read. */
    public static final long UNKNOWN = -1;

    private final NavigableMap<StreamId, Delivery> pending = new TreeMap<>();
    private final Map<String, Consumer> consumers = new TreeMap<>();
    private StreamId last;
    private long read;

    /**
     * @param last the latest entry that was handed out
     * @param read how many were, or {@link #UNKNOWN}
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

        /** What it has not acknowledged; for reading only. */
        public NavigableMap<StreamId, Delivery> pending() {
            return pending;
        }

        /** When it asked for anything. */
        public long seen() {
            return seen;
        }

        /** When it last got something, or -1. */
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

    /** An entry that a consumer has and has not acknowledged. */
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

    /** Makes the consumer if there is none of that name. */
    public Consumer consumer(String name, long now) {
        UndoLog.save(consumers, name);
        return consumers.computeIfAbsent(name, key -> new Consumer(key, now));
    }

    public Map<String, Consumer> consumers() {
        return consumers;
    }

    /** With all that it had. Returns how many entries that were. */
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

    /** What was handed out and not acknowledged; for reading only. */
    public NavigableMap<StreamId, Delivery> pending() {
        return pending;
    }

    /** The entry is this consumer's from now on, whoever had it. */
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
