package meridian.spaces.health;

/**
 * The disk of a node, as placement sees it.
 *
 * @param freePercent excludes the node's reserve. It is rounded, so that it seldom changes the node's report
 */
public record DiskUsage(long totalBytes, int freePercent) {
    public static final DiskUsage UNKNOWN = new DiskUsage(Long.MAX_VALUE, 100);

    private static final int RECEIVING_PERCENT_MIN = 10;
    private static final int KEEPING_PERCENT_MIN = 5;

    public static DiskUsage of(long totalBytes, long freeBytes) {
        return totalBytes <= 0
                ? UNKNOWN
                : new DiskUsage(totalBytes, Math.clamp(Math.round(100.0 * freeBytes / totalBytes), 0, 100));
    }

    public boolean hasRoomFor(long bytes) {
        return freePercent - 100.0 * bytes / totalBytes >= RECEIVING_PERCENT_MIN;
    }

    /** Returns whether replicas should move away from the node. */
    public boolean isNearlyFull() {
        return freePercent < KEEPING_PERCENT_MIN;
    }
}
