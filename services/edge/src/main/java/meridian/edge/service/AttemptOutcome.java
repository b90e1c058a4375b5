package meridian.edge.service;

/** How an attempt ended, and so what it says about the endpoint. */
public enum AttemptOutcome {
    /** The whole answer came. */
    COMPLETE,
    /** The client went away, or somebody else answered first: nothing was learned about the endpoint. */
    CLIENT_LEFT,
    CONNECT_FAILED,
    TIMED_OUT,
    /** The connection broke, or what came was no answer. */
    BROKEN
}
