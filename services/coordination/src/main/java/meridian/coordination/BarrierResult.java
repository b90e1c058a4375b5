package meridian.coordination;

/** How an attempt to go through a barrier ended. */
public sealed interface BarrierResult {
    /**
     * As many as there are parties had arrived.
     *
     * @param arrival how many of its round had arrived before
     */
    record Passed(int arrival) implements BarrierResult {}

    /** The lease ended while it waited. It is not counted. */
    record SessionEnded() implements BarrierResult {}

    /** It was cancelled, or its patience ended, before all had arrived. It is not counted, and waits no more. */
    record GivenUp() implements BarrierResult {}
}
