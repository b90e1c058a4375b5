package meridian.cache.persistence;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import meridian.base.Encryption;
import meridian.base.Randomness;
import meridian.cache.command.Commands;
import meridian.cache.engine.AccessRules;
import meridian.cache.engine.Args;
import meridian.cache.engine.Cache;
import meridian.cache.engine.Client;
import meridian.cache.engine.CommandTable;
import meridian.cache.engine.DiscardingOutlet;
import meridian.cache.engine.Eviction;
import meridian.cache.engine.Persistence;
import meridian.cache.engine.Settings;
import meridian.cache.persistence.CacheScenarios.Bug;
import meridian.testkit.SeededRandomness;
import meridian.testkit.SimulatedDisk;

/** The copies of one shard on one thread, with simulated disks, links and store. A seed decides the order of all events. */
final class SimulatedShard {
    static final Path FILE = Path.of("/cache/shard.aof");

    private static final CommandTable COMMANDS = Commands.table();

    final Map<String, Node> nodes = new TreeMap<>();
    long now = 1_800_000_000_000L;
    Bug bug = Bug.NONE;

    private final SeededRandomness random;
    private final Persistence.Mode mode;

    /** Each keeps its order. */
    private final Map<String, Deque<Runnable>> queues = new TreeMap<>();

    private Quorum row = Quorum.NEW;

    SimulatedShard(long seed, Persistence.Mode mode, String... names) {
        this.random = new SeededRandomness(seed);
        this.mode = mode;
        for (String name : names) {
            nodes.put(name, new Node(name, new SimulatedDisk(random.fork())));
        }
    }

    Node node(String name) {
        return Objects.requireNonNull(nodes.get(name));
    }

    Set<String> voters() {
        return row.voters();
    }

    /** Gives the nodes that are connected a new shard map. */
    void assign(String primary, String... replicas) {
        List<String> members = List.copyOf(nodes.keySet());
        nodes.values().stream()
                .filter(node -> !node.cut)
                .forEach(node -> node.assignment = new Assignment(primary, List.of(replicas), 3, members, members));
    }

    /** As above, and waits until it serves. */
    Node elect(String primary, String... replicas) {
        assign(primary, replicas);
        settle();
        assertThat(node(primary).shard.isServing()).as(primary + " serves").isTrue();
        return node(primary);
    }

    /** Tells only this node that it is the primary, so that the current one continues until it is fenced. */
    void nominate(String name) {
        List<String> members = List.copyOf(nodes.keySet());
        node(name).assignment = new Assignment(name, List.copyOf(new TreeSet<>(voters())), 3, members, members);
    }

    void losePower(String name) {
        restart(name, node(name).disk.crashClone());
    }

    void loseDisk(String name) {
        restart(name, new SimulatedDisk(random.fork()));
    }

    void restart(String name, SimulatedDisk disk) {
        nodes.put(name, new Node(name, disk));
    }

    void poll() {
        nodes.values().forEach(node -> node.shard.poll(node.assignment));
    }

    void run(int events) {
        for (int i = 0; i < events && !queues.isEmpty(); i++) {
            Runnable event = Objects.requireNonNull(queues.get(random.pick(List.copyOf(queues.keySet()))))
                    .remove();
            queues.values().removeIf(Deque::isEmpty);
            event.run();
        }
    }

    void settle() {
        for (int i = 0; i < 4 * PersistentShard.POLLS_PER_SECOND; i++) {
            poll();
            run(Integer.MAX_VALUE);
        }
    }

    private void enqueue(String queue, Runnable event) {
        queues.computeIfAbsent(queue, _ -> new ArrayDeque<>()).add(event);
    }

    /** One process. */
    final class Node implements ShardHost {
        final SimulatedDisk disk;
        final Cache cache = new Cache(
                COMMANDS, new Settings(64 << 20, Eviction.NOEVICTION), AccessRules.NONE, () -> now, random.fork());
        final PersistentShard shard;
        boolean cut;

        private final String name;
        private Assignment assignment = new Assignment("", List.of(), 0, List.of(), List.of());

        Node(String name, SimulatedDisk disk) {
            this.name = name;
            this.disk = disk;
            this.shard = new PersistentShard(
                    mode,
                    new ShardCopy(
                            cache, new RecordFile(disk, Encryption.NONE, FILE), this, new ShardCopy.Limits(2000, 1000)),
                    this);
        }

        /** Completes when a session would send the reply. */
        CompletableFuture<String> request(String... command) {
            Client client = cache.connect(new DiscardingOutlet());
            cache.tick();
            cache.run(client, Args.of((Object[]) command));
            cache.flush();
            cache.disconnect(client);
            String text = new String(client.reply().written(), StandardCharsets.ISO_8859_1).strip();
            CompletableFuture<String> reply = new CompletableFuture<>();
            if (shard.holdsReplies()) {
                shard.afterCommit(() -> reply.complete(text));
            } else {
                reply.complete(text);
            }
            return reply;
        }

        private void whileRunning(String queue, Runnable task) {
            enqueue(name + queue, () -> {
                if (node(name) == this) {
                    task.run();
                }
            });
        }

        @Override
        public String self() {
            return name;
        }

        @Override
        public Randomness randomness() {
            return random;
        }

        @Override
        public void execute(Runnable task) {
            whileRunning(" thread", task);
        }

        @Override
        public void linger(Runnable task) {
            whileRunning(" timer", task);
        }

        @Override
        public void runBlocking(Runnable task) {
            whileRunning(" disk", task);
        }

        @Override
        public CompletableFuture<byte[]> call(String to, byte[] message) {
            CompletableFuture<byte[]> response = new CompletableFuture<>();
            enqueue(name + " to " + to, () -> {
                if (cut || node(to).cut) {
                    response.completeExceptionally(new IOException("cut"));
                } else {
                    Node receiver = node(to);
                    awaitResponse(receiver, deliver(receiver, Message.decode(message)), response);
                }
            });
            return response;
        }

        private CompletableFuture<byte[]> deliver(Node receiver, Message message) {
            boolean election = message.kind() == Message.Kind.FENCE && message.sequence() == 0;
            if (election && bug == Bug.NO_FENCE) {
                return CompletableFuture.completedFuture(vote(message, receiver));
            }
            Message.Kind kind = bug == Bug.NO_REPLICA_FSYNC && message.kind() == Message.Kind.FSYNC
                    ? Message.Kind.BATCH
                    : message.kind();
            CompletableFuture<byte[]> response = receiver.shard.receive(
                    name,
                    new Message(kind, message.epoch(), message.sequence(), message.serving(), message.body()).encode());
            return election && bug == Bug.STALE_CANDIDATE ? response.thenApply(_ -> vote(message, this)) : response;
        }

        private static byte[] vote(Message fence, Node withPositionOf) {
            return new Message.Response(true, fence.epoch(), withPositionOf.shard.position(), false, false).encode();
        }

        private void awaitResponse(Node receiver, CompletableFuture<byte[]> sent, CompletableFuture<byte[]> received) {
            enqueue(name + " from " + receiver.name, () -> {
                if (sent.isDone()) {
                    received.complete(sent.join());
                } else if (node(receiver.name) == receiver) {
                    awaitResponse(receiver, sent, received);
                } else {
                    received.completeExceptionally(new IOException("restarted"));
                }
            });
        }

        @Override
        public CompletableFuture<Quorum> readQuorum() {
            return updateQuorum(same -> same);
        }

        @Override
        public CompletableFuture<Quorum> updateQuorum(UnaryOperator<Quorum> change) {
            CompletableFuture<Quorum> result = new CompletableFuture<>();
            enqueue(name + " store", () -> {
                Quorum next = cut ? row : change.apply(row);
                row = bug == Bug.VOTERS_NOT_STORED && !row.voters().isEmpty()
                        ? new Quorum(next.epoch(), row.voters())
                        : next;
                if (cut || random.chance(0.1)) {
                    result.completeExceptionally(new IOException("unknown outcome"));
                } else {
                    result.complete(next);
                }
            });
            return result;
        }

        @Override
        public boolean hasDiskSpace(long bytes) {
            return true;
        }

        @Override
        public Optional<String> diskRefusal() {
            return Optional.empty();
        }

        @Override
        public boolean isRestoring() {
            return false;
        }

        @Override
        public void fail(String what, Throwable cause) {
            throw new AssertionError(what, cause);
        }
    }
}
