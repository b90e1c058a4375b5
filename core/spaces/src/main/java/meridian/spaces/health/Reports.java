package meridian.spaces.health;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import meridian.base.ByteReader;
import meridian.base.ByteWriter;
import meridian.base.NodeId;
import meridian.base.Randomness;
import meridian.base.Ticker;
import org.jspecify.annotations.Nullable;

/**
 * Keeps every node informed of all replicas. A node sends the others only those of its replicas that have changed, so an idle one sends
 * nothing but an empty update now and then.
 *
 * <p>An update names the version of the sender's state that it applies to. A receiver that has another version, because of a restart or a
 * lost message, refuses it, and then gets the whole state. Reports are hints for status, routing and planning. No safety depends on them.
 */
public final class Reports {
    public static final Duration KEEP_ALIVE = Duration.ofSeconds(5);

    /** The report of a node that is connected but has stopped reporting counts for this long. */
    private static final Duration TTL = KEEP_ALIVE.multipliedBy(3);

    private static final Version NOTHING = new Version(0, new NodeState(Map.of(), Map.of(), 0, DiskUsage.UNKNOWN));

    private final NodeId self;
    private final Peers peers;
    private final Ticker ticker;
    private final Map<NodeId, Receiver> receivers = new HashMap<>();
    private final Map<NodeId, Sender> senders = new TreeMap<>();
    private Version own;

    /** This node's surroundings. A simulation has its own. */
    public interface Peers {
        /** Returns the members that the failure detector does not suspect, including this one. */
        Set<NodeId> alive();

        /** Completes with the result of {@link #receive} on that node, or fails after a timeout. */
        CompletableFuture<Boolean> send(NodeId to, Update update);

        default Map<NodeId, Duration> roundTrips() {
            return Map.of();
        }

        default DiskUsage disk() {
            return DiskUsage.UNKNOWN;
        }
    }

    /** @param base the version that it changes; 0 if it has the whole state */
    public record Update(NodeId from, long base, long version, List<Integer> removed, NodeState changed) {
        public byte[] encode() {
            ByteWriter out = new ByteWriter(1 << 8).text(from.name()).u64(base).u64(version);
            return out.list(removed, group -> out.varint(group))
                    .bytes(changed.encode())
                    .toArray();
        }

        public static Update decode(byte[] bytes) {
            ByteReader in = new ByteReader(bytes);
            return new Update(
                    new NodeId(in.text()), in.u64(), in.u64(), in.list(in::number), NodeState.decode(in.byteArray()));
        }
    }

    private record Version(long number, NodeState state) {}

    /** Tracks the version that a peer has acknowledged, and when its next update is due. */
    private static final class Receiver {
        private Version acknowledged = NOTHING;
        private boolean inFlight;
        private long dueAt;
    }

    /** Holds the state of a peer, as assembled from its updates. */
    private static final class Sender {
        private final Map<Integer, NodeState.Progress> groups = new HashMap<>();
        private DiskUsage disk = DiskUsage.UNKNOWN;
        private long version;
        private long receivedAt;
        private @Nullable NodeState copy;

        NodeState state() {
            if (copy == null) {
                copy = new NodeState(new HashMap<>(groups), Map.of(), 0, disk);
            }
            return copy;
        }
    }

    public Reports(NodeId self, Peers peers, Ticker ticker, Randomness randomness) {
        this.self = self;
        this.peers = peers;
        this.ticker = ticker;
        // The versions begin at a random number, so that they differ from those before a restart.
        this.own = new Version(1 + (randomness.nextLong() >>> 2), NOTHING.state);
    }

    public Peers peers() {
        return peers;
    }

    /** Records this node's replicas, and sends each peer what it lacks. It must be called about once a second. */
    public void publish(Map<Integer, NodeState.Progress> groups) {
        dueUpdates(new NodeState(groups, Map.of(), 0, peers.disk()), peers.alive())
                .forEach(Runnable::run);
    }

    private synchronized List<Runnable> dueUpdates(NodeState state, Set<NodeId> alive) {
        Version current = state.equals(own.state) ? own : new Version(own.number + 1, state);
        own = current;
        receivers.keySet().retainAll(alive);
        // Most peers have acknowledged the same version.
        Map<Long, Update> byBase = new HashMap<>();
        List<Runnable> sends = new ArrayList<>();
        for (NodeId node : alive) {
            Receiver receiver = receivers.computeIfAbsent(node, _ -> new Receiver());
            Version base = receiver.acknowledged;
            if (!node.equals(self)
                    && !receiver.inFlight
                    && (base.number != current.number || ticker.nanos() - receiver.dueAt >= 0)) {
                Update update = byBase.computeIfAbsent(base.number, _ -> difference(base, current));
                receiver.inFlight = true;
                receiver.dueAt = ticker.nanos() + KEEP_ALIVE.toNanos();
                sends.add(() -> peers.send(node, update)
                        .exceptionally(_ -> false)
                        .thenAccept(accepted -> acknowledge(receiver, accepted ? current : NOTHING)));
            }
        }
        return sends;
    }

    private Update difference(Version base, Version current) {
        Map<Integer, NodeState.Progress> groups = current.state.groups();
        Map<Integer, NodeState.Progress> changed = new HashMap<>(groups);
        base.state.groups().forEach(changed::remove);
        List<Integer> removed = base.state.groups().keySet().stream()
                .filter(group -> !groups.containsKey(group))
                .toList();
        return new Update(
                self,
                base.number,
                current.number,
                removed,
                new NodeState(Map.copyOf(changed), Map.of(), 0, current.state.disk()));
    }

    private synchronized void acknowledge(Receiver receiver, Version version) {
        receiver.inFlight = false;
        receiver.acknowledged = version;
    }

    /** Applies another node's update. Returns false if it needs that node's whole state. */
    public synchronized boolean receive(Update update) {
        if (update.base == NOTHING.number) {
            senders.put(update.from, new Sender());
            // The sender may have restarted, and then should not wait for the next keep-alive.
            Optional.ofNullable(receivers.get(update.from)).ifPresent(receiver -> receiver.dueAt = ticker.nanos());
        }
        Sender sender = senders.get(update.from);
        if (sender == null || sender.version != update.base) {
            return false;
        }
        if (sender.version != update.version) {
            update.removed.forEach(sender.groups::remove);
            sender.groups.putAll(update.changed.groups());
            sender.disk = update.changed.disk();
            sender.version = update.version;
            sender.copy = null;
        }
        sender.receivedAt = ticker.nanos();
        return true;
    }

    /** Returns the last reports of the nodes that are alive. They have no round trips. */
    public Map<NodeId, NodeState> received() {
        Set<NodeId> alive = peers.alive();
        Map<NodeId, NodeState> states = new TreeMap<>();
        synchronized (this) {
            senders.values().removeIf(sender -> ticker.since(sender.receivedAt).compareTo(TTL) > 0);
            senders.forEach((node, sender) -> states.put(node, sender.state()));
            states.keySet().retainAll(alive);
            states.put(self, own.state);
        }
        return states;
    }
}
