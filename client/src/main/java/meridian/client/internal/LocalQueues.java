package meridian.client.internal;

import java.util.HashMap;
import java.util.Map;

/** The local queues of all names that this client holds or waits for. A queue exists while it is in use. */
public final class LocalQueues {
    private final Map<Object, Used> turns = new HashMap<>();

    private static final class Used {
        final LocalQueue turn = new LocalQueue();
        int users;
    }

    synchronized LocalQueue enter(Object key) {
        Used used = turns.computeIfAbsent(key, absent -> new Used());
        used.users++;
        return used.turn;
    }

    synchronized void leave(Object key) {
        Used used = turns.get(key);
        if (used != null && --used.users == 0) {
            turns.remove(key);
        }
    }

    synchronized int size() {
        return turns.size();
    }
}
