package meridian.base;

import java.nio.file.Path;

/**
 * The free space that only the store and the logs may use, so that a node keeps running when clients fill its disk.
 *
 * @param bytes on a small disk the reserve is a tenth of it instead
 */
public record DiskReserve(Disk disk, Path folder, long bytes) {
    private static final int DISK_SHARE_MAX = 10;

    /** The free bytes beyond the reserve; negative once it is in use. */
    public long available() {
        Disk.Space space = disk.space(folder);
        return space.free() - Math.min(bytes, space.total() / DISK_SHARE_MAX);
    }

    /** Returns the free bytes that applications may use. */
    public long spare() {
        return available() - margin();
    }

    /** Returns how far before the reserve applications have to stop, since they are not stopped at once. */
    public long margin() {
        return half().bytes;
    }

    /** Returns the same reserve for the disk of another folder. */
    public DiskReserve in(Path other) {
        return new DiskReserve(disk, other, bytes);
    }

    /** The part that is kept even from work that frees space, such as compaction. */
    public DiskReserve half() {
        return new DiskReserve(disk, folder, Math.min(bytes, disk.space(folder).total() / DISK_SHARE_MAX) / 2);
    }
}
