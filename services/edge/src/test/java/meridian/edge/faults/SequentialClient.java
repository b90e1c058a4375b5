package meridian.edge.faults;

/** A client that sends requests sequentially. */
interface SequentialClient extends AutoCloseable {
    Outcome request(TracedRequest question);

    @Override
    void close();
}
