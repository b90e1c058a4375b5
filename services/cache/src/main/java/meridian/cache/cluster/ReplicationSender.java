package meridian.cache.cluster;

import io.netty.channel.EventLoop;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.IntConsumer;
import meridian.base.ByteWriter;
import meridian.base.Bytes;
import meridian.base.NodeId;
import meridian.cache.data.Keyspace;
import meridian.cache.engine.Cache;
import meridian.cache.engine.Command;
import meridian.cache.engine.Database;
import meridian.cache.engine.ReplicationFeed;
import meridian.cache.persistence.Batch;
import meridian.cache.persistence.Entry;
import meridian.cache.persistence.Position;
import meridian.net.Service;
import meridian.net.Transport;

/**
 * Replicates the primary's changes to the other nodes. A new replica gets a full sync in batches, with whole values for
 * concurrent changes; from then on it gets deterministic commands.
 */
final class ReplicationSender implements ReplicationFeed {
    static final Service SERVICE = Service.named("cache-copy", Service.Lane.BULK);

    /** The response to a message that is out of sequence. */
    static final byte LOST = 0;

    static final byte TAKEN = 1;

    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    /** After a message, changes are batched for this long. One message per write would cost several times the write. */
    private static final int LINGER_MILLIS = 2;

    private static final int CHUNK = 256 << 10;
    private static final int ENTRIES_AT_ONCE = 200;
    private static final int UNCONFIRMED_MAX = 32 << 20;

    /** The retry delay for a failed replica, and the heartbeat interval: one second, or five while the cache is idle. */
    private static final int POLLS_BETWEEN = 10;

    private static final int UNCONFIRMED_WHILE_COPYING = 2 << 20;

    /** Commands that affect more than the keys that they name. */
    private static final Set<String> SWEEPING = Set.of("flushall", "flushdb", "swapdb", "move", "copy");

    private final int shard;
    private final Cache cache;
    private final Transport links;
    private final EventLoop loop;
    private final Map<NodeId, Replica> replicas = new HashMap<>();
    private final List<Waiter> waiters = new ArrayList<>();
    private ByteWriter commands = new ByteWriter(CHUNK);
    private long term;
    private long position;
    private int polls;
    private boolean lingering;

    /** The number of replicas that are in sync. Other threads read it too. */
    private volatile int whole;

    private volatile long unconfirmedWrites;

    private record Waiter(long position, int replicas, IntConsumer response) {}

    ReplicationSender(int shard, Cache cache, Transport links, EventLoop loop) {
        this.shard = shard;
        this.cache = cache;
        this.links = links;
        this.loop = loop;
    }

    private final class Replica {
        private final NodeId node;
        private boolean copying = true;

        private int database;
        private long cursor;
        private long number;
        private long confirmed;
        private int unconfirmed;
        private boolean lost;
        private int pollsLeft = POLLS_BETWEEN;
        private ByteWriter values = new ByteWriter(CHUNK);

        Replica(NodeId node) {
            this.node = node;
        }

        void send(Bytes entries, Bytes changes) {
            long upTo = position;
            Batch batch = new Batch(new Position(term, upTo), copying, entries, changes);
            byte[] message = batch.write(
                            new ByteWriter(batch.bytes()).varint(shard).varint(++number))
                    .toArray();
            unconfirmed += message.length;
            links.call(node, SERVICE, message, TIMEOUT)
                    .whenComplete((response, failure) -> loop.execute(() -> {
                        unconfirmed -= message.length;
                        if (failure != null || response[0] != TAKEN) {
                            lost = true;
                        } else if (!copying) {
                            confirmed = Math.max(confirmed, upTo);
                            notifyWaiters();
                        }
                    }));
        }

        /** Sends what it is still missing. */
        void goOn() {
            while (copying && !lost && unconfirmed < UNCONFIRMED_WHILE_COPYING) {
                if (database == cache.allDatabases().size()) {
                    copying = false;

                    sendValues();
                } else {
                    Database from = cache.database(database);
                    cursor = from.keys()
                            .scan(
                                    cursor,
                                    ENTRIES_AT_ONCE,
                                    address -> Entry.of(database, from.keys(), address)
                                            .write(values));
                    if (cursor == 0) {
                        database++;
                    }
                    if (values.length() > CHUNK) {
                        sendValues();
                    }
                }
            }
        }

        void value(Database from, byte[] key) {
            long address = from.keys().find(key);
            if (address == Keyspace.NONE) {
                new Entry(from.number(), Bytes.wrap(key), Keyspace.NEVER, Bytes.EMPTY).write(values);
            } else {
                Entry.of(from.number(), from.keys(), address).write(values);
            }
        }

        private void sendValues() {
            send(values.toBytes(), Bytes.EMPTY);
            values = new ByteWriter(CHUNK);
        }
    }

    /** Called several times a second while this node is the primary. */
    void poll(Set<NodeId> others, long newTerm) {
        // Otherwise a replica that completes its sync now would get these commands after their resulting values.
        sendNow();
        if (newTerm != term) {
            replicas.clear();
            term = newTerm;
        }
        replicas.keySet().retainAll(others);
        replicas.values().forEach(copy -> copy.lost |= copy.unconfirmed > UNCONFIRMED_MAX);
        replicas.values().removeIf(copy -> copy.lost && --copy.pollsLeft <= 0);
        others.forEach(node -> replicas.computeIfAbsent(node, Replica::new));
        replicas.values().forEach(Replica::goOn);
        if (polls++ % POLLS_BETWEEN == 0) {
            // A restarted node is empty, and would count as a replica until the next change.
            replicas.values().stream()
                    .filter(copy -> !copy.copying && !copy.lost)
                    .forEach(copy -> copy.send(Bytes.EMPTY, Bytes.EMPTY));
        }
        whole = having(0);
        unconfirmedWrites = position
                - replicas.values().stream()
                        .mapToLong(copy -> copy.confirmed)
                        .max()
                        .orElse(position);
    }

    /** Called when another node is the primary now. */
    void stop() {
        replicas.clear();
        whole = 0;
        unconfirmedWrites = 0;
        commands = new ByteWriter(CHUNK);
        List.copyOf(waiters).forEach(waiter -> waiter.response.accept(0));
        waiters.clear();
    }

    @Override
    public void changed(Database database, long now, Command command, byte[][] args) {
        position++;
        if (replicas.isEmpty()) {
            return;
        }
        boolean sweeping = SWEEPING.contains(command.name()) || command.is(Command.Flag.MOVABLEKEYS);
        for (Replica copy : replicas.values()) {
            if (copy.copying && sweeping) {
                copy.lost = true;
            } else if (copy.copying) {
                for (int place : command.keys().find(args)) {
                    copy.value(database, args[place]);
                }
                if (copy.values.length() > CHUNK) {
                    copy.sendValues();
                }
            }
        }
        Batch.writeCommand(commands, database, now, args);
        if (commands.length() > CHUNK) {
            sendNow();
        }
    }

    @Override
    public void send() {
        if (!lingering && commands.length() > 0) {
            sendNow();
            lingering = true;
            loop.schedule(this::endLinger, LINGER_MILLIS, TimeUnit.MILLISECONDS);
        }
    }

    private void endLinger() {
        lingering = false;
        send();
    }

    void sendNow() {
        if (commands.length() > 0) {
            Bytes all = commands.toBytes();
            commands = new ByteWriter(all.length());
            replicas.values().stream()
                    .filter(copy -> !copy.copying && !copy.lost)
                    .forEach(copy -> copy.send(Bytes.EMPTY, all));
        }
    }

    /** Returns whether the node is fully in sync. */
    boolean isComplete(NodeId node) {
        Replica copy = replicas.get(node);
        return copy != null && !copy.copying && !copy.lost && copy.confirmed == position;
    }

    /** Returns how many writes a failover would lose now. Any thread may call it. */
    long unconfirmedWrites() {
        return unconfirmedWrites;
    }

    long position() {
        return position;
    }

    private int having(long upTo) {
        return (int) replicas.values().stream()
                .filter(copy -> !copy.copying && !copy.lost && copy.confirmed >= upTo)
                .count();
    }

    @Override
    public int replicas() {
        return whole;
    }

    @Override
    public Runnable await(int wanted, IntConsumer response) {
        sendNow();
        Waiter waiter = new Waiter(position, wanted, response);
        waiters.add(waiter);
        notifyWaiters();
        return () -> waiters.remove(waiter);
    }

    private void notifyWaiters() {
        for (Waiter waiter : List.copyOf(waiters)) {
            int having = having(waiter.position);
            if (having >= waiter.replicas) {
                waiters.remove(waiter);
                waiter.response.accept(having);
            }
        }
    }
}
