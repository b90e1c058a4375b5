package meridian.cache.engine;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Clients who wait for something to be at a key, and who is served first: whoever waits longest. */
final class BlockedClients {
    private final Map<Watched, Set<Waiter>> byKey = new HashMap<>();
    private final Map<Client, Waiter> byClient = new HashMap<>();
    private final Deque<Watched> ready = new ArrayDeque<>();

    /** A key of one database. It has an order, so that keys with the same hash do not slow a map down. */
    static final class Watched implements Comparable<Watched> {
        private final int database;
        private final byte[] key;

        Watched(int database, byte[] key) {
            this.database = database;
            this.key = key;
        }

        byte[] key() {
            return key;
        }

        @Override
        public boolean equals(Object other) {
            return other instanceof Watched watched && watched.database == database && Arrays.equals(watched.key, key);
        }

        @Override
        public int hashCode() {
            return Arrays.hashCode(key) * 31 + database;
        }

        @Override
        public int compareTo(Watched other) {
            return database == other.database ? Arrays.compare(key, other.key) : database - other.database;
        }
    }

    /** A command that is tried again. */
    static final class Waiter {
        private final Client client;
        private final Command command;
        private final byte[][] args;
        private final List<Watched> keys;
        private final Consumer<Reply> inVain;
        private final List<Runnable> atEnd = new ArrayList<>();

        /** @param inVain says that nothing came */
        Waiter(Client client, Command command, byte[][] args, List<Watched> keys, Consumer<Reply> inVain) {
            this.client = client;
            this.command = command;
            this.args = args;
            this.keys = keys;
            this.inVain = inVain;
        }

        Client client() {
            return client;
        }

        Command command() {
            return command;
        }

        byte[][] args() {
            return args;
        }

        private long bytes() {
            return Args.bytes(args)
                    + keys.stream()
                            .mapToLong(each -> Client.entryBytes(each.key))
                            .sum();
        }

        void giveUp(Reply reply) {
            inVain.accept(reply);
        }
    }

    void add(Waiter waiter) {
        byClient.put(waiter.client, waiter);
        waiter.client.hold(waiter.bytes());
        waiter.keys.forEach(
                key -> byKey.computeIfAbsent(key, _ -> new LinkedHashSet<>()).add(waiter));
    }

    /** For timers and the like, which must not outlive the client's waiting. It is run at once if that is over. */
    void atEnd(Client client, Runnable cancel) {
        Waiter waiter = byClient.get(client);
        if (waiter == null) {
            cancel.run();
        } else {
            waiter.atEnd.add(cancel);
        }
    }

    boolean isWaiting(Client client) {
        return byClient.containsKey(client);
    }

    boolean is(Waiter waiter) {
        return byClient.get(waiter.client) == waiter;
    }

    int size() {
        return byClient.size();
    }

    /** Nothing if the client does not wait. */
    @Nullable
    Waiter remove(Client client) {
        Waiter waiter = byClient.remove(client);
        if (waiter != null) {
            client.hold(-waiter.bytes());
            waiter.atEnd.forEach(Runnable::run);
            for (Watched key : waiter.keys) {
                Set<Waiter> others = byKey.get(key);
                if (others != null) {
                    others.remove(waiter);
                    if (others.isEmpty()) {
                        byKey.remove(key);
                    }
                }
            }
        }
        return waiter;
    }

    /** There may be something at the key now. */
    void signal(int database, byte[] key) {
        if (!byKey.isEmpty()) {
            Watched changed = new Watched(database, key);
            if (byKey.containsKey(changed)) {
                ready.add(changed);
            }
        }
    }

    @Nullable
    Watched nextReady() {
        return ready.poll();
    }

    List<Waiter> waitingFor(Watched key) {
        return List.copyOf(byKey.getOrDefault(key, Set.of()));
    }
}
