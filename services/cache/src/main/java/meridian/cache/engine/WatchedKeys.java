package meridian.cache.engine;

import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import meridian.base.ShrinkingMap;
import meridian.cache.engine.BlockedClients.Watched;

/** The keys that clients WATCH. A change of one makes their next EXEC fail. */
final class WatchedKeys {
    private final Map<Watched, Set<Client>> watchers = new HashMap<>();

    void watch(Client client, byte[] key) {
        Client.requireFew(client.watched.size() + 1);
        Watched watched = new Watched(client.database().number(), key);
        // An already expired key must not expire again while it is watched.
        client.database().peek(key);
        if (client.watched.add(watched)) {
            client.hold(Client.entryBytes(key));
        }
        watchers.computeIfAbsent(watched, _ -> ShrinkingMap.newSet()).add(client);
    }

    void unwatch(Client client) {
        for (Watched watched : client.watched) {
            client.hold(-Client.entryBytes(watched.key()));
            Set<Client> others = watchers.get(watched);
            if (others != null) {
                others.remove(client);
                if (others.isEmpty()) {
                    watchers.remove(watched);
                }
            }
        }
        client.watched.clear();
        client.watchedRevisions().clear();
        client.setWatchBroken(false);
    }

    void touch(Database database, byte[] key) {
        if (!watchers.isEmpty()) {
            watchers.getOrDefault(new Watched(database.number(), key), Set.of())
                    .forEach(client -> client.setWatchBroken(true));
        }
    }

    void touchAll() {
        watchers.values().forEach(clients -> clients.forEach(client -> client.setWatchBroken(true)));
    }
}
