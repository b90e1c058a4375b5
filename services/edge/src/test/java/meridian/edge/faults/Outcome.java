package meridian.edge.faults;

/** The outcome of a request, as its client saw it. */
public sealed interface Outcome {
    /**
     * A complete response from an origin.
     *
     * @param id of its request
     * @param received checksum of the body that the origin received
     * @param sum checksum of the response body
     */
    record Responded(String id, String received, String sum) implements Outcome {}

    /** The gateway reported that no origin responded, and why. */
    record Refused(int status, String why) implements Outcome {}

    /** The connection closed before the response was complete. */
    record Broken(boolean hasBegun, String why) implements Outcome {}

    /** Nothing arrived for longer than all timeouts together. */
    record Silence() implements Outcome {}

    /** Unsolicited data followed the response. */
    record Surplus(String what) implements Outcome {}
}
