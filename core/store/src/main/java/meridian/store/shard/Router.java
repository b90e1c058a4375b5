package meridian.store.shard;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Function;
import java.util.function.Supplier;
import meridian.base.Backoff;
import meridian.base.Bytes;
import meridian.base.Clock;
import meridian.base.Environment;
import meridian.base.KeyRange;
import meridian.base.NodeId;
import meridian.base.Randomness;
import meridian.base.Ticker;
import meridian.base.Timestamp;
import meridian.store.GroupControl;
import meridian.store.StoreConfig;
import meridian.store.Threads;

/** Finds the groups of keys, and holds what the routed stores of one node share. */
public final class Router implements AutoCloseable {
    /** Short, because writers wait for locks and for the children of a split at this interval. */
    private static final Duration BACKOFF_MAX = Duration.ofMillis(50);

    final NodeId self;
    final GroupControl system;
    final StoreConfig.Requests requests;
    final Threads threads;
    final Ticker ticker;
    final Randomness randomness;
    final WatchBudget watches;

    private final Clock clock;
    private final Backoff backoff;
    private final Supplier<Layout> layout;
    private final Forwarding forwarding;
    private final Map<Integer, GroupClient> clients = new ConcurrentHashMap<>();
    private final Map<Integer, ReplicaServer> replicas = new ConcurrentHashMap<>();
    private final Set<Runnable> pauses = Collections.synchronizedSet(new LinkedHashSet<>());
    private final AtomicLong seen = new AtomicLong();
    private final AtomicLong lastAge = new AtomicLong();
    private final LongAdder commits = new LongAdder();
    private final LongAdder aborts = new LongAdder();
    private volatile Map<Integer, GroupReport> leaders = Map.of();
    private volatile Map<NodeId, Duration> roundTrips = Map.of();
    private volatile boolean diskFull;
    volatile Function<String, Optional<String>> spaceRefusal = _ -> Optional.empty();
    private volatile boolean closed;

    /** The part of a range that is in one group. */
    record Piece(GroupClient group, KeyRange range) {}

    /** @param threads closed with the router */
    public Router(
            GroupControl system,
            Supplier<Layout> layout,
            Forwarding.Peers peers,
            StoreConfig config,
            Threads threads,
            Environment ports) {
        this.self = system.store().group().self();
        this.system = system;
        this.layout = layout;
        this.threads = threads;
        this.clock = ports.clock();
        this.ticker = ports.ticker();
        this.randomness = ports.randomness();
        this.backoff = new Backoff(Duration.ofMillis(2), BACKOFF_MAX, randomness);
        this.requests = config.requests().withBackoff(backoff.min(), backoff.max());
        this.forwarding = new Forwarding(peers, this::replica, ticker);
        this.watches = new WatchBudget(config.watches());
    }

    public Forwarding forwarding() {
        return forwarding;
    }

    /** @param replica empty when it no longer serves requests */
    public void offer(int group, Optional<ReplicaServer> replica) {
        replica.ifPresentOrElse(server -> replicas.put(group, server), () -> replicas.remove(group));
    }

    /**
     * Hints, for status and for the choice of replicas.
     *
     * @param newRoundTrips to the nodes that respond
     */
    public void update(Map<Integer, GroupReport> newLeaders, Map<NodeId, Duration> newRoundTrips) {
        leaders = newLeaders;
        roundTrips = newRoundTrips;
    }

    /** Sharded spaces need no quota, so the disk's reserve stops their clients' puts. */
    public void setDiskFull(boolean full) {
        diskFull = full;
    }

    boolean isFull(Layout.Keyspace space) {
        return current(space).full() || (diskFull && space.sharded() && !space.internal());
    }

    /** Ends the requests to groups that no longer exist. */
    public void dropRetired() {
        for (GroupClient client : List.copyOf(clients.values())) {
            if (layout().isRetired(client.number) && clients.remove(client.number, client)) {
                client.close();
            }
        }
    }

    public Layout layout() {
        return layout.get();
    }

    Optional<ReplicaServer> replica(int group) {
        return Optional.ofNullable(replicas.get(group));
    }

    /** As of the last {@link #update}. */
    public Optional<GroupReport> leader(int group) {
        return Optional.ofNullable(leaders.get(group));
    }

    Optional<Duration> roundTrip(NodeId node) {
        return node.equals(self) ? Optional.of(Duration.ZERO) : Optional.ofNullable(roundTrips.get(node));
    }

    GroupClient client(int group) {
        GroupClient client = clients.get(group);
        return client != null ? client : clients.computeIfAbsent(group, _ -> new GroupClient(this, group));
    }

    /** For a deleted space this is its last state, whose groups are retired. */
    Layout.Keyspace current(Layout.Keyspace space) {
        Layout.Keyspace now = layout().spaces().get(space.name());
        return now != null && now.number() == space.number() ? now : space;
    }

    /** In key order. Never empty: an empty range belongs to the group of its start. */
    List<Piece> route(Layout.Keyspace space, KeyRange range) {
        NavigableMap<Bytes, Layout.Group> groups = current(space).groups();
        List<Piece> pieces = new ArrayList<>(1);
        route(groups.tailMap(groups.floorKey(range.start())).values(), range, pieces);
        return pieces;
    }

    private void route(Collection<Layout.Group> groups, KeyRange range, List<Piece> pieces) {
        for (Layout.Group group : groups) {
            if (group.range().contains(range.start())
                    || range.contains(group.range().start())) {
                if (!group.children().isEmpty() && isReplaced(group)) {
                    route(group.children(), range.intersect(group.range()), pieces);
                } else {
                    append(client(group.number()), range.intersect(group.range()), pieces);
                }
            } else if (group.range().start().compareTo(range.start()) > 0) {
                return;
            }
        }
    }

    /**
     * Returns whether the children have the keys of a shard. The child of a merge must not be used before both parents are sealed: a
     * transaction could hold a lock in one parent and wait for the child, which waits for that lock.
     */
    private boolean isReplaced(Layout.Group group) {
        return group.sealed()
                || (client(group.number()).isSealed()
                        && group.children().getFirst().parents().stream()
                                .allMatch(parent -> client(parent).checkSealed()));
    }

    /** Both parents of a merge lead to the same child, which gets one piece. */
    private static void append(GroupClient group, KeyRange range, List<Piece> pieces) {
        boolean continues = !pieces.isEmpty() && pieces.getLast().group() == group;
        pieces.add(new Piece(
                group, continues ? new KeyRange(pieces.removeLast().range().start(), range.end()) : range));
    }

    /** The greatest revision that a group has reported to this node. Its later writes to shards get greater ones. */
    long seen() {
        return seen.get();
    }

    void observe(long revision) {
        if (revision > seen.get()) {
            seen.accumulateAndGet(revision, Math::max);
        }
    }

    /** Orders transactions for priority and recovery. Safety does not depend on it. */
    long now() {
        return Math.max(seen(), Timestamp.of(clock.unixMillis(), 0).bits());
    }

    /** Different for each request of this node. A tie with another node's only costs an attempt. */
    long nextAge() {
        return lastAge.accumulateAndGet(now(), (last, now) -> Math.max(last + 1, now));
    }

    /** Completes with false if the node stops. */
    CompletableFuture<Boolean> pause(int attempts) {
        CompletableFuture<Boolean> pause = new CompletableFuture<>();
        Runnable cancel = () -> pause.complete(false);
        pauses.add(cancel);
        threads.later(backoff.pause(attempts), () -> pause.complete(true));
        if (closed) {
            pause.complete(false);
        }
        return pause.whenComplete((_, _) -> pauses.remove(cancel));
    }

    void count(boolean committed) {
        (committed ? commits : aborts).increment();
    }

    /** Of transactions across groups that this node has coordinated. */
    public long commits() {
        return commits.sum();
    }

    /** Of attempts. */
    public long aborts() {
        return aborts.sum();
    }

    @Override
    public void close() {
        closed = true;
        List.copyOf(pauses).forEach(Runnable::run);
        clients.values().forEach(GroupClient::close);
        threads.close();
    }

    /** From now on a request cannot name the keys of another space for which the function returns a reason. */
    public void refuseSpaces(Function<String, Optional<String>> refusal) {
        spaceRefusal = refusal;
    }
}
