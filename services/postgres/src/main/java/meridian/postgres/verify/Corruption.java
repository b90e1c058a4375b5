package meridian.postgres.verify;

/** Describes the damage that was found in a replica's files. */
public record Corruption(Kind kind, String reason) {
    public enum Kind {
        /** Queries that read the damaged part fail. */
        UNREADABLE,
        /** Queries would miss rows without an error, so the replica serves no clients. */
        INCOMPLETE,
        /** The replica has WAL that a damaged primary had lost. It stays as it is, until an operator rebuilds it. */
        AHEAD
    }
}
