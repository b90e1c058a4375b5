package meridian.edge.request;

/** Normalization of slashes in a path. */
public enum Slashes {
    /**
     * Repeated and escaped slashes are merged, so that routes see the path as the origin will. Backslashes, which some
     * origins treat as slashes, are refused.
     */
    MERGE,

    /** Slashes are forwarded unchanged, for origins that distinguish them. */
    KEEP
}
