package meridian.coordination;

/** The outcome of an attempt to pass a barrier. */
public sealed interface BarrierResult {
    /**
     * All parties had arrived.
     *
     * @param arrival how many of its round had arrived before
     */
    record Passed(int arrival) implements BarrierResult {}

    /** The lease expired while it waited. It is not counted. */
    record SessionEnded() implements BarrierResult {}

    /** It was canceled or timed out before all had arrived. It is not counted, and no longer waits. */
    record GivenUp() implements BarrierResult {}
}
