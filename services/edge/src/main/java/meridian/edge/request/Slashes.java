package meridian.edge.request;

/** Normalization of slashes in a path. */
public enum Slashes {
    /**
     * Routes and guards see repeated and escaped slashes, and backslashes, as one slash. The origin gets the path as the
     * client has sent it.
     */
    ORIGINAL,

    /**
     * Repeated and escaped slashes are merged, so that routes see the path as the origin will. Backslashes, which some
     * origins treat as slashes, are refused.
     */
    MERGE,

    /** Routes, guards and origins all distinguish the spellings of a slash. */
    KEEP
}
