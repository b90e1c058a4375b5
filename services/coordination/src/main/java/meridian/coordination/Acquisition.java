package meridian.coordination;

/** The outcome of an attempt to get a lock or permits, or to win an election. */
public sealed interface Acquisition {
    /** The reply's header is of the state in which the holder was seen to hold it, with a live lease. */
    record Held(Hold hold) implements Acquisition {}

    /** The lease expired while it waited. It holds nothing. */
    record SessionEnded() implements Acquisition {}

    /** It was canceled or timed out before its turn. It no longer waits. */
    record GivenUp() implements Acquisition {}
}
