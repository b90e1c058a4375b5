package meridian.bench;

/** Receives the outcome of a request. */
public interface Completion {
    void succeeded();

    /** Reports a success with this latency, instead of the time since the request began. */
    void succeededAfter(long nanos);

    void failed(String reason);

    /** Nothing was sent, because this client has no more requests. */
    void exhausted();
}
