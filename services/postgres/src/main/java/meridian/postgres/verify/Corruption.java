package meridian.postgres.verify;

import java.util.List;

/**
 * Describes the damage that was found in a replica's files.
 *
 * @param witnesses the nodes that are known to have what this replica lacks
 */
public record Corruption(Kind kind, String reason, List<String> witnesses) {
    public Corruption(Kind kind, String reason) {
        this(kind, reason, List.of());
    }

    public enum Kind {
        /** Queries that read the damaged part fail. */
        UNREADABLE,
        /** Queries would miss rows without an error, so the replica serves no clients. */
        INCOMPLETE,
        /** The replica has WAL that a damaged primary had lost. It stays as it is, until an operator rebuilds it. */
        AHEAD
    }
}
