package meridian.postgres.catalog;

/**
 * The last attempt to restore a database's newest backup into a scratch server.
 *
 * @param backup the id of the base backup
 * @param succeededMillis the time of the last attempt that worked; 0 if none has
 */
public record TrialRestore(String backup, long startedMillis, long succeededMillis) {
    public boolean failed() {
        return succeededMillis != startedMillis;
    }
}
