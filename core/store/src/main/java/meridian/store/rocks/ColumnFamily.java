package meridian.store.rocks;

import meridian.base.Encryption;

/** The column families: sorted tables that share one atomic write and one flush. */
public enum ColumnFamily {
    /** State metadata, a few rows. RocksDB requires a family of this name. */
    META("default"),
    /** User key to its newest version, without the value: small rows, because every put reads one. */
    LATEST("latest"),
    /** User key and revision, newest first, to versions that were overwritten or deleted, without their values. */
    HISTORY("history"),
    /**
     * Revision and sequence to the change: the log that watches read, and the only place where values are stored. Rows
     * are appended in order, so merging files never rewrites them; only a compaction's deletions do.
     */
    CHANGES("changes"),
    /** Leases and their attached keys. */
    LEASES("leases"),
    /** Sessions, and the results kept for them. */
    SESSIONS("sessions"),
    /** Users, roles, and whether access control is on. */
    ACCESS("access");

    private final String title;

    ColumnFamily(String title) {
        this.title = title;
    }

    /** Families that hold nothing but keys, revisions and lease IDs are not encrypted. */
    Encryption encryption(Encryption ofStore) {
        return switch (this) {
            case META, CHANGES, SESSIONS, ACCESS -> ofStore;
            case LATEST, HISTORY, LEASES -> Encryption.NONE;
        };
    }

    String title() {
        return title;
    }
}
