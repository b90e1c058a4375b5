package meridian.cache.cluster;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import meridian.access.Caller;
import org.jspecify.annotations.Nullable;

/** One client's connections to the shards. Each is opened on demand, and first replays the client's session state. */
final class ShardConnections {
    private final Supplier<KeySlots> slots;
    private final Session.Line client;
    private final ShardConnection.Listener primary;
    private final List<@Nullable ShardConnection> connections;

    /** Commands such as SELECT and HELLO, by what they set. */
    private final Map<String, byte[][]> sessionState = new LinkedHashMap<>();

    ShardConnections(Supplier<KeySlots> slots, Session.Line client, ShardConnection.Listener primary) {
        this.slots = slots;
        this.client = client;
        this.primary = primary;
        this.connections =
                new ArrayList<>(Arrays.asList(new ShardConnection[slots.get().shards()]));
    }

    int size() {
        return connections.size();
    }

    Map<String, byte[][]> sessionState() {
        return sessionState;
    }

    List<ShardConnection> open() {
        List<ShardConnection> open = new ArrayList<>();
        for (ShardConnection connection : connections) {
            if (connection != null) {
                open.add(connection);
            }
        }
        return open;
    }

    boolean hasOldestPendingRequest(ShardConnection connection) {
        return open().stream().allMatch(other -> other.oldestPendingRequest() >= connection.oldestPendingRequest());
    }

    boolean isOpen(int shard) {
        return connections.get(shard) != null;
    }

    /** Null while the shard has no primary. */
    @Nullable
    ShardConnection get(int shard, Caller caller) {
        ShardConnection known = connections.get(shard);
        if (known != null) {
            return known;
        }
        ShardConnection next = new ShardConnection(client, primary);
        return slots.get()
                .open(shard, next, caller)
                .map(handler -> {
                    next.begin(handler);
                    sessionState.values().forEach(args -> next.request(0, args, 1, ShardConnection.Taker.DISCARD));
                    connections.set(shard, next);
                    return next;
                })
                .orElse(null);
    }

    /** Forgets a connection without closing it. Returns false if it was forgotten before. */
    boolean remove(ShardConnection connection) {
        int shard = connections.indexOf(connection);
        if (shard >= 0) {
            connections.set(shard, null);
        }
        return shard >= 0;
    }

    void closeFrom(int firstShard) {
        for (int i = firstShard; i < connections.size(); i++) {
            ShardConnection connection = connections.set(i, null);
            if (connection != null) {
                connection.end();
            }
        }
    }
}
