package meridian.postgres.catalog;

/**
 * A complete base backup.
 *
 * @param id sorts by age
 * @param request the last request for a backup that was made before it started
 * @param firstSegment the oldest WAL segment that it needs
 * @param bytes compressed
 */
public record Backup(String id, long request, long finishedMillis, String firstSegment, int parts, long bytes) {}
