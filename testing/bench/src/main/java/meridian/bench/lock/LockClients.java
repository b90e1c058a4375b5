package meridian.bench.lock;

/** Connected clients, numbered from zero, each with a connection and a session of its own. */
public interface LockClients extends AutoCloseable {
    LockClient of(int client);

    @Override
    void close();
}
