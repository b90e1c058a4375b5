package meridian.cache.data;

import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** A stream: ordered entries, and their consumer groups. */
public final class Stream extends Collection {
    private static final int ENTRY_OVERHEAD = 120;

    private final NavigableMap<StreamId, List<byte[]>> entries = new TreeMap<>();
    private final Map<String, StreamGroup> groups = new TreeMap<>();
    private StreamId last = StreamId.MIN;
    private StreamId maxDeleted = StreamId.MIN;
    private long added;

    @Override
    public Type type() {
        return Type.STREAM;
    }

    @Override
    public int size() {
        return entries.size();
    }

    /** @param fields names and values in turn */
    public void add(StreamId id, List<byte[]> fields) {
        saveCounters();
        UndoLog.save(entries, id);
        entries.put(id, fields);
        last = id;
        added++;
        grew(size(fields));
    }

    private void saveCounters() {
        StreamId oldLast = last;
        StreamId oldMaxDeleted = maxDeleted;
        long oldAdded = added;
        long oldBytes = bytes();
        UndoLog.onRollback(() -> {
            set(oldLast, oldAdded, oldMaxDeleted);
            grew(oldBytes - bytes());
        });
    }

    private static long size(List<byte[]> fields) {
        return fields.stream().mapToLong(Sizes::of).sum() + ENTRY_OVERHEAD;
    }

    public boolean remove(StreamId id) {
        boolean removed = drop(id);
        if (removed && id.compareTo(maxDeleted) > 0) {
            maxDeleted = id;
        }
        return removed;
    }

    private boolean drop(StreamId id) {
        saveCounters();
        UndoLog.save(entries, id);
        List<byte[]> removed = entries.remove(id);
        if (removed != null) {
            grew(-size(removed));
        }
        return removed != null;
    }

    /** Trims the oldest entry, which leaves no gap. */
    public void removeFirst() {
        drop(entries.firstKey());
    }

    /** All of them; for reading only. */
    public NavigableMap<StreamId, List<byte[]>> entries() {
        return entries;
    }

    public void addGroup(String name, StreamGroup group) {
        UndoLog.save(groups, name);
        groups.put(name, group);
    }

    public boolean removeGroup(String name) {
        UndoLog.save(groups, name);
        return groups.remove(name) != null;
    }

    /** For reading only. */
    public Map<String, StreamGroup> groups() {
        return groups;
    }

    /** The ID of the last entry ever added. */
    public StreamId last() {
        return last;
    }

    public StreamId maxDeleted() {
        return maxDeleted;
    }

    /** The number of entries ever added. */
    public long added() {
        return added;
    }

    public void set(StreamId newLast, @Nullable Long newAdded, @Nullable StreamId newMaxDeleted) {
        saveCounters();
        last = newLast;
        added = newAdded == null ? added : newAdded;
        maxDeleted = newMaxDeleted == null ? maxDeleted : newMaxDeleted;
    }

    /** Whether an entry at or after this ID has been deleted from the middle. */
    public boolean hasGapFrom(StreamId place) {
        return !entries.isEmpty() && maxDeleted.compareTo(entries.firstKey()) >= 0 && maxDeleted.compareTo(place) >= 0;
    }

    /** The entries-read count of a group at this ID; {@link StreamGroup#UNKNOWN} if it cannot be derived. */
    public long readUpTo(StreamId place) {
        int toLast = place.compareTo(last);
        if (added == 0 || toLast == 0 || (entries.isEmpty() && toLast < 0)) {
            return added;
        }
        if (toLast > 0 || hasGapFrom(StreamId.MIN) || place.compareTo(entries.firstKey()) > 0) {
            return StreamGroup.UNKNOWN;
        }
        return added - entries.size() + (place.equals(entries.firstKey()) ? 1 : 0);
    }

    /** The number of entries that the group has not read; null if it cannot be derived. */
    public @Nullable Long lag(StreamGroup group) {
        long read = added == 0 || group.read() == StreamGroup.UNKNOWN || hasGapFrom(group.last())
                ? readUpTo(group.last())
                : group.read();
        return read == StreamGroup.UNKNOWN ? null : Long.valueOf(added - read);
    }
}
