package meridian.chaos.load;

/** The outcome of a request. */
public sealed interface Reply<T> {
    /** @param revision the write's own, or that of the newest write that the response reflects */
    record Responded<T>(T response, long revision) implements Reply<T> {}

    /** The request was certainly not applied. */
    record Never<T>(String reason) implements Reply<T> {}

    record Unknown<T>(String reason) implements Reply<T> {}
}
