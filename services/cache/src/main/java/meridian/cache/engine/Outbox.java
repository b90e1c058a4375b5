package meridian.cache.engine;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** The clients with unsent output. */
final class Outbox {
    /** Each subscriber gets its own copy of a message, in the direct memory that the whole node needs. */
    private static final long PUSHED_MAX = 40 << 20;

    private static final long PUSHED_DUE = 1 << 20;
    private static final int FRAMING = 48;

    private final List<Client> unsent = new ArrayList<>();
    private long pushed;

    void add(Client client) {
        if (!client.isUnsent()) {
            client.setUnsent(true);
            unsent.add(client);
        }
    }

    /** Writes a push message. Returns false, and disconnects the client, if it exceeds the limit. */
    boolean push(Client client, long bytes, Consumer<Reply> message) {
        add(client);
        if (pushed + bytes > PUSHED_MAX) {
            client.close();
        }
        if (client.isClosing()) {
            return false;
        }
        pushed += bytes + FRAMING;
        client.push(message);
        return true;
    }

    /** Whether to flush before the next command. */
    boolean isDue() {
        return pushed > PUSHED_DUE;
    }

    void forget(Client client) {
        unsent.remove(client);
    }

    void flush() {
        pushed = 0;
        if (!unsent.isEmpty()) {
            List<Client> ready = List.copyOf(unsent);
            unsent.clear();
            for (Client client : ready) {
                client.setUnsent(false);
                client.outlet().flush();
            }
        }
    }
}
