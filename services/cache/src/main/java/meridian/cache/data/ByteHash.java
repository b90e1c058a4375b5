package meridian.cache.data;

import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import meridian.base.Randomness;
import org.jspecify.annotations.Nullable;

/** A hash with per-field expiry. */
public final class ByteHash extends Collection {
    /** No expiry. */
    public static final long NEVER = 0;

    private final ByteMap<byte[]> fields = new ByteMap<>();

    /** Only for fields with an expiry. */
    private final ByteMap<Long> ends = new ByteMap<>();

    private long nextEnd = Long.MAX_VALUE;

    @Override
    public Type type() {
        return Type.HASH;
    }

    @Override
    public int size() {
        return fields.size();
    }

    public byte @Nullable [] get(byte[] field) {
        return fields.get(field);
    }

    /** Clears the field's expiry. Returns whether it is new. */
    public boolean put(byte[] field, byte[] value) {
        if (!ends.isEmpty()) {
            setEnd(field, NEVER);
        }
        return replace(field, value);
    }

    /** Keeps the field's expiry. */
    public boolean replace(byte[] field, byte[] value) {
        long before = fields.bytes();
        byte[] old = fields.put(field, value);
        UndoLog.onRollback(old == null ? () -> remove(field) : () -> replace(field, old));
        grew(fields.bytes() - before + Sizes.of(value) - (old == null ? 0 : Sizes.of(old)));
        return old == null;
    }

    public boolean remove(byte[] field) {
        long before = fields.bytes();
        byte[] old = fields.remove(field);
        if (old == null) {
            return false;
        }
        UndoLog.onRollback(() -> replace(field, old));
        grew(fields.bytes() - before - Sizes.of(old));
        if (!ends.isEmpty()) {
            setEnd(field, NEVER);
        }
        return true;
    }

    /** In milliseconds since 1970, or {@link #NEVER}. */
    public long end(byte[] field) {
        Long end = ends.isEmpty() ? null : ends.get(field);
        return end == null ? NEVER : end;
    }

    public void setEnd(byte[] field, long unixMillis) {
        long old = end(field);
        UndoLog.onRollback(() -> setEnd(field, old));
        long before = ends.bytes();
        if (unixMillis == NEVER) {
            ends.remove(field);
        } else {
            ends.put(field, unixMillis);
            nextEnd = Math.min(nextEnd, unixMillis);
        }
        grew(ends.bytes() - before);
    }

    /** Removes and returns the expired fields. */
    public List<byte[]> expire(long now) {
        if (now < nextEnd) {
            return List.of();
        }
        List<byte[]> over = new ArrayList<>();
        nextEnd = Long.MAX_VALUE;
        ends.forEach((field, end) -> {
            if (end <= now) {
                over.add(field);
            } else {
                nextEnd = Math.min(nextEnd, end);
            }
        });
        over.forEach(this::remove);
        return List.copyOf(over);
    }

    public byte[] random(Randomness randomness) {
        return fields.random(randomness);
    }

    public void forEach(BiConsumer<? super byte[], ? super byte[]> visitor) {
        fields.forEach(visitor);
    }

    /** See {@link ByteMap#scan}. */
    public long scan(long cursor, int count, BiConsumer<? super byte[], ? super byte[]> visitor) {
        return fields.scan(cursor, count, visitor);
    }
}
