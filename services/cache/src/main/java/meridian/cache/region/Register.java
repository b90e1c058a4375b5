package meridian.cache.region;

import java.math.BigDecimal;
import java.util.Comparator;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import meridian.base.ByteReader;
import meridian.base.ByteWriter;
import meridian.base.Bytes;
import meridian.cache.engine.Numbers;
import org.jspecify.annotations.Nullable;

/**
 * A last-writer-wins register with a counter on top. Merging is commutative, associative and idempotent.
 *
 * @param value null in a tombstone
 * @param tag a number written with the value, whose meaning the holder defines
 * @param increments each writer's additions since, keyed by the time of its first. A later write replaces these too
 */
record Register(WriteTimestamp stamp, @Nullable Bytes value, long tag, Map<WriteTimestamp, Increments> increments) {
    static final Register UNWRITTEN = empty(WriteTimestamp.ZERO, 0);

    /** @param count their number, which identifies the newer sum */
    record Increments(long count, BigDecimal sum) {}

    static Register empty(WriteTimestamp stamp, long tag) {
        return of(stamp, null, tag);
    }

    static Register of(WriteTimestamp stamp, @Nullable Bytes value, long tag) {
        return new Register(stamp, value, tag, Map.of());
    }

    Register merge(Register other) {
        Register last = stamp.isBefore(other.stamp) ? other : this;
        if (increments.isEmpty() && other.increments.isEmpty()) {
            return last;
        }
        Map<WriteTimestamp, Increments> all = new TreeMap<>(increments);
        other.increments.forEach((begin, remote) -> all.merge(begin, remote, (a, b) -> a.count > b.count ? a : b));
        all.keySet().removeIf(begin -> begin.isBefore(last.stamp));
        return new Register(last.stamp, last.value, last.tag, all);
    }

    /** Adds the increment that yields this value; empty unless both are numbers. */
    Optional<Register> incrementedTo(Bytes next, WriteTimestamp now) {
        BigDecimal before = number(shown());
        BigDecimal after = number(next);
        if (before == null || after == null) {
            return Optional.empty();
        }
        WriteTimestamp begin = increments.keySet().stream()
                .filter(each -> each.writer() == now.writer())
                .max(Comparator.naturalOrder())
                .orElse(now);
        Map<WriteTimestamp, Increments> all = new TreeMap<>(increments);
        all.merge(
                begin,
                new Increments(1, after.subtract(before)),
                (old, more) -> new Increments(old.count + 1, old.sum.add(more.sum)));
        return Optional.of(new Register(stamp, value, tag, all));
    }

    /** The visible value. Increments are ignored on a non-number. */
    @Nullable
    Bytes shown() {
        BigDecimal base = increments.isEmpty() ? null : number(value);
        return base == null
                ? value
                : Bytes.wrap(Numbers.bytes(
                        increments.values().stream().map(Increments::sum).reduce(base, BigDecimal::add)));
    }

    private static @Nullable BigDecimal number(@Nullable Bytes text) {
        return text == null ? BigDecimal.ZERO : Numbers.parseDecimal(text.array());
    }

    ByteWriter write(ByteWriter out) {
        stamp.write(out);
        out.bool(value != null);
        if (value != null) {
            out.bytes(value);
        }
        out.varint(tag).varint(increments.size());
        increments.forEach((begin, each) -> {
            begin.write(out);
            out.varint(each.count).text(each.sum.toString());
        });
        return out;
    }

    static Register read(ByteReader in) {
        WriteTimestamp stamp = WriteTimestamp.read(in);
        Bytes value = in.bool() ? in.bytes() : null;
        long tag = in.varint();
        Map<WriteTimestamp, Increments> increments = new TreeMap<>();
        for (int left = in.count(); left > 0; left--) {
            increments.put(WriteTimestamp.read(in), new Increments(in.varint(), new BigDecimal(in.text())));
        }
        return new Register(stamp, value, tag, increments);
    }
}
