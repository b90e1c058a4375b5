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
        saveCounters();
        UndoLog.save(entries, id);
        List<byte[]> removed = entries.remove(id);
        if (removed == null) {
            return false;
        }
        grew(-size(removed));
        if (id.compareTo(maxDeleted) > 0) {
            maxDeleted = id;
        }
        return true;
    }

    /** Removes the oldest. */
    public void removeFirst() {
        StreamId first = entries.firstKey();
        remove(first);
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

    /** The entries-read count of a group at this ID; -1 if deletions make it unknown. */
    public long readUpTo(StreamId place) {
        if (added == 0) {
            return 0;
        }
        if (entries.isEmpty()) {
            return place.compareTo(last) >= 0 ? added : -1;
        }
        if (place.compareTo(last) >= 0) {
            return added;
        }
        StreamId first = entries.firstKey();
        boolean gaps = maxDeleted.compareTo(first) >= 0 && !maxDeleted.equals(StreamId.MIN);
        if (gaps) {
            return -1;
        }
        if (place.compareTo(first) < 0) {
            return added - entries.size();
        }
        return place.equals(first) ? added - entries.size() + 1 : -1;
    }
}
