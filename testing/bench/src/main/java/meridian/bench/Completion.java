package meridian.bench;

/** Receives the outcome of a request. */
public interface Completion {
    void succeeded();

    /** Success with this latency, instead of the time since its start. */
    void succeededAfter(long nanos);

    void failed(String reason);

    /** Nothing was sent, because this client has no more requests. */
    void exhausted();
}
