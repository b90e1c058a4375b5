package meridian.edge.faults;

/** A client that sends requests sequentially. */
interface Asker extends AutoCloseable {
    Outcome request(Question question);

    @Override
    void close();
}
