package meridian.cache.engine;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import meridian.base.ShrinkingMap;
import meridian.cache.data.ByteList;
import meridian.cache.data.Collection;
import meridian.cache.data.Keyspace;
import meridian.cache.data.SortedSet;
import meridian.cache.data.Stream;
import org.jspecify.annotations.Nullable;

/** Blocked clients, waiting for keys and served in FIFO order. */
final class BlockedClients {
    private final Map<Watched, Set<Waiter>> byKey = new HashMap<>();
    private final Map<Client, Waiter> byClient = new HashMap<>();
    private final Deque<Watched> ready = new ArrayDeque<>();

    /** A key of one database. Comparable, so that hash collisions do not slow a map down. */
    static final class Watched implements Comparable<Watched> {
        private final int database;
        private final byte[] key;

        Watched(int database, byte[] key) {
            this.database = database;
            this.key = key;
        }

        int database() {
            return database;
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

    /** A blocked command. */
    static final class Waiter {
        private final Client client;
        private final Command command;
        private final byte[][] args;
        private final List<Watched> keys;
        private final Consumer<Reply> onTimeout;
        private final List<Runnable> atEnd = new ArrayList<>();

        /** @param onTimeout writes the timeout reply */
        Waiter(Client client, Command command, byte[][] args, List<Watched> keys, Consumer<Reply> onTimeout) {
            this.client = client;
            this.command = command;
            this.args = args;
            this.keys = keys;
            this.onTimeout = onTimeout;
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

        /** A client ignores a value of another type. A group's consumer is also told that its stream is gone. */
        boolean mayProceed(Database database, byte[] key) {
            long address = database.peek(key);
            Collection value = address == Keyspace.NONE ? null : database.keys().collection(address);
            return switch (command.group()) {
                case LIST -> value instanceof ByteList;
                case SORTED_SET -> value instanceof SortedSet;
                default -> value instanceof Stream || command.is(Command.Flag.WRITE);
            };
        }

        private long bytes() {
            return Args.bytes(args)
                    + keys.stream()
                            .mapToLong(each -> Client.entryBytes(each.key))
                            .sum();
        }

        void abort(Reply reply) {
            onTimeout.accept(reply);
        }
    }

    void add(Waiter waiter) {
        byClient.put(waiter.client, waiter);
        waiter.client.hold(waiter.bytes());
        waiter.keys.forEach(
                key -> byKey.computeIfAbsent(key, _ -> ShrinkingMap.newSet()).add(waiter));
    }

    /**
     * Registers a cleanup for when the client is unblocked, such as for a timer. Runs it at once if it is not blocked.
     */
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

    /** Returns nothing if the client is not blocked. */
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

    /** Signals that the key may be ready. */
    void signal(int database, byte[] key) {
        if (!byKey.isEmpty()) {
            Watched changed = new Watched(database, key);
            if (byKey.containsKey(changed)) {
                ready.add(changed);
            }
        }
    }

    void signalAll() {
        ready.addAll(byKey.keySet());
    }

    @Nullable
    Watched nextReady() {
        return ready.poll();
    }

    List<Waiter> waitingFor(Watched key) {
        return List.copyOf(byKey.getOrDefault(key, Set.of()));
    }
}
