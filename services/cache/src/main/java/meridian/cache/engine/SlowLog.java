package meridian.cache.engine;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import meridian.base.Bytes;

/** The most recent commands that took longer than a threshold, with truncated arguments. */
public final class SlowLog {
    /** The largest {@code slowlog-max-len}. */
    public static final int LENGTH_MAX = 1024;

    private static final int ARGS_MAX = 32;
    private static final int ARG_BYTES_MAX = 128;

    private final Deque<Entry> entries = new ArrayDeque<>();
    private long thresholdMicros = 10_000;
    private int length = 128;
    private long nextId;

    public record Entry(long id, long unixSeconds, long micros, List<byte[]> args, String address, String name) {}

    void offer(Client client, byte[][] args, long unixMillis, long micros) {
        if (thresholdMicros >= 0 && micros >= thresholdMicros) {
            entries.addFirst(new Entry(
                    nextId++,
                    unixMillis / 1000,
                    micros,
                    truncate(Monitors.redact(args)),
                    client.outlet().origin().address(),
                    client.name()));
            setLength(length);
        }
    }

    private static List<byte[]> truncate(byte[][] args) {
        int shown = args.length > ARGS_MAX ? ARGS_MAX - 1 : args.length;
        List<byte[]> kept = new ArrayList<>();
        for (int i = 0; i < shown; i++) {
            int more = args[i].length - ARG_BYTES_MAX;
            kept.add(
                    more <= 0
                            ? args[i]
                            : Bytes.wrap(Arrays.copyOf(args[i], ARG_BYTES_MAX))
                                    .concat(Bytes.utf8("... (" + more + " more bytes)"))
                                    .array());
        }
        if (shown < args.length) {
            kept.add(Bytes.utf8("... (" + (args.length - shown) + " more arguments)")
                    .array());
        }
        return kept;
    }

    /** The newest first. */
    public List<Entry> entries() {
        return List.copyOf(entries);
    }

    public void clear() {
        entries.clear();
    }

    /** Negative if nothing is logged. */
    public long thresholdMicros() {
        return thresholdMicros;
    }

    public void setThresholdMicros(long micros) {
        thresholdMicros = micros;
    }

    public int length() {
        return length;
    }

    public void setLength(int entriesMax) {
        length = entriesMax;
        while (entries.size() > length) {
            entries.removeLast();
        }
    }
}
