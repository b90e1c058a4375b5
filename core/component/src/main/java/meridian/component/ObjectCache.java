package meridian.component;

import static meridian.server.Refusal.Code.REFUSED;

import java.nio.file.Path;
import java.util.HexFormat;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.function.Supplier;
import meridian.base.Bytes;
import meridian.base.Disk;
import meridian.base.Formats;
import meridian.base.Hashes;
import meridian.cluster.Residencies;
import meridian.cluster.ResourceId;
import meridian.server.Refusal;
import org.jspecify.annotations.Nullable;

/** Local copies of objects for DuckDB. It evicts the least recently used one that no query has pinned. */
public final class ObjectCache {
    private static final int CHUNK_BYTES = 4 << 20;

    /** Each entry counts as at least this, which bounds their number. */
    private static final int ENTRY_BYTES_MIN = 64 << 10;

    private final Disk disk;
    private final String setting;

    private final long bytesMax;
    private volatile Predicate<ResourceId> allowed = _ -> true;
    private final Map<Path, Entry> entries = new LinkedHashMap<>(16, 0.75f, true);
    private long bytes;

    /** @param setting the name of its size in the configuration */
    public ObjectCache(Disk disk, String setting, long bytesMax) {
        this.setting = setting;
        this.disk = disk;
        this.bytesMax = bytesMax;
    }

    /** One version of an object. */
    public final class Entry {
        private final Path file;
        private final long size;
        private int pins;
        private boolean complete;
        private volatile @Nullable ResourceId resource;

        private Entry(Path file, long size) {
            this.file = file;
            this.size = size;
        }

        /** Records the id of the resource whose content it is. */
        public Entry of(ResourceId id) {
            resource = id;
            return this;
        }

        /** @param check is called between chunks, and throws to give up */
        public synchronized Path fill(Supplier<ObjectSource.StoredObject> object, Runnable check) {
            if (!complete) {
                disk.createFolders(file.resolveSibling(""));
                copy(object.get(), disk, file, check);
                complete = true;
            }
            return file;
        }
    }

    public static void copy(ObjectSource.StoredObject object, Disk disk, Path file, Runnable check) {
        try (Disk.Appender out = disk.create(file)) {
            for (long at = 0; at < object.size(); at += CHUNK_BYTES) {
                check.run();
                out.write(object.content().read(at, (int) Math.min(CHUNK_BYTES, object.size() - at)));
            }
        }
    }

    /** @param folder that of the user's copies. Users share none, since their workers can change them */
    public Entry pin(Path folder, String url, ObjectSource.StoredObject object) {
        return pin(folder, object.etag() + object.modified() + url, object.size());
    }

    /** @param version identifies the content */
    public synchronized Entry pin(Path folder, String version, long size) {
        String name = HexFormat.of()
                .formatHex(Hashes.sha256().digest(Bytes.utf8(version).array()));
        Entry entry = entries.get(folder.resolve(name));
        if (entry == null) {
            entry = new Entry(folder.resolve(name), Math.max(ENTRY_BYTES_MIN, size));
            if (entry.size > bytesMax || !shrinkTo(bytesMax - entry.size)) {
                throw new Refusal(
                        REFUSED,
                        "The objects of the running queries exceed " + setting + ", which is " + Formats.bytes(bytesMax)
                                + ".");
            }
            entries.put(entry.file, entry);
            bytes += entry.size;
        }
        entry.pins++;
        return entry;
    }

    public synchronized void unpin(Entry entry) {
        entry.pins--;
        if (isForbidden(entry)) {
            evictForbidden();
        }
    }

    /** From now on it deletes the copies that a residency excludes from this node, as soon as they are not pinned. */
    public ObjectCache obeying(Residencies residencies) {
        allowed = residencies::allowsHere;
        residencies.onChange(this::evictForbidden);
        return this;
    }

    private boolean isForbidden(Entry entry) {
        ResourceId resource = entry.resource;
        return resource != null && !allowed.test(resource);
    }

    private synchronized void evictForbidden() {
        for (Entry entry : List.copyOf(entries.values())) {
            if (entry.pins == 0 && isForbidden(entry)) {
                disk.delete(entry.file);
                entries.remove(entry.file);
                bytes -= entry.size;
            }
        }
    }

    /** Returns the ids of the resources that it has copies of. */
    public synchronized List<ResourceId> resources() {
        return entries.values().stream()
                .map(entry -> entry.resource)
                .filter(Objects::nonNull)
                .distinct()
                .toList();
    }

    /** Returns whether there was any. */
    public synchronized boolean evictUnused() {
        long before = bytes;
        shrinkTo(0);
        return bytes < before;
    }

    private boolean shrinkTo(long target) {
        for (Iterator<Entry> oldest = entries.values().iterator(); bytes > target && oldest.hasNext(); ) {
            Entry entry = oldest.next();
            if (entry.pins == 0) {
                disk.delete(entry.file);
                oldest.remove();
                bytes -= entry.size;
            }
        }
        return bytes <= target;
    }

    public synchronized long bytes() {
        return bytes;
    }
}
