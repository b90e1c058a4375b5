package meridian.edge.service;

/** The outcome of an attempt, and what it implies about the endpoint. */
public enum AttemptOutcome {
    /** The whole response arrived. */
    COMPLETE,
    /** The client disconnected, or another attempt won: nothing was learned about the endpoint. */
    CLIENT_LEFT,
    CONNECT_FAILED,
    TIMED_OUT,
    /** The connection broke, or the response was invalid. */
    BROKEN
}
