package meridian.server.sandbox;

import java.util.Collections;
import java.util.HashMap;
import java.util.Map;

/** Limits the bytes that several children use together. When they exceed it, the one that uses most is at fault. */
public final class SharedLimit {
    private final String name;
    private final Map<Object, Long> used = new HashMap<>();
    private long max;

    /** @param name of its setting, for messages */
    public SharedLimit(String name, long max) {
        this.name = name;
        this.max = max;
    }

    public synchronized void setMax(long bytes) {
        max = bytes;
    }

    public synchronized long max() {
        return max;
    }

    /** Returns whether the child can use so much beside the others. */
    synchronized boolean fits(Object child, long bytes) {
        long total = used.values().stream().mapToLong(Long::longValue).sum();
        return total - used.getOrDefault(child, 0L) + bytes <= max;
    }

    /** Records what a child uses, and returns whether it is at fault. */
    synchronized boolean isExceededBy(Object child, long bytes) {
        used.put(child, bytes);
        return !fits(child, bytes) && bytes == Collections.max(used.values());
    }

    synchronized void remove(Object child) {
        used.remove(child);
    }

    @Override
    public synchronized String toString() {
        return name + " (" + (max >> 20) + " MiB)";
    }
}
