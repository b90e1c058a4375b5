package meridian.cache.cluster;

import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.function.BinaryOperator;
import meridian.base.Ticker;
import meridian.cache.cluster.ShardAgent.Response;
import meridian.cache.cluster.ShardMap.Report;
import meridian.cluster.ClusterMember;
import meridian.cluster.Job;
import meridian.component.NodeContext;
import meridian.net.TransportException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides which nodes hold each shard. It is a job on the store's leader, and each run is one round: it sends the
 * current {@link ShardMap} to the {@link ShardAgent} of each live node, and computes the next map from their reports.
 * The leader's term is part of a map's version, so nodes ignore the maps of earlier leaders. With a cache per region,
 * each region has a map.
 *
 * <p>A node that does not report keeps its shards until it can no longer be serving them: its process has stopped, it
 * says so itself, or the cluster's failure detector has suspected it for long enough.
 */
final class ShardController {
    private static final Logger LOG = LoggerFactory.getLogger(ShardController.class);

    /**
     * A primary that is cut off from the store's leader serves for up to three seconds. It stops even if it reaches all
     * other nodes, so the leader's own suspicion counts, and not that of a majority.
     */
    private static final Duration SUSPECTED_MAX = Duration.ofMillis(3500);

    /** After an election, or after a whole region was cut off, a suspected node may have served until just now. */
    private static final Duration GRACE = Duration.ofSeconds(5);

    /** A new leader waits this long for nodes that may have a newer map. */
    private static final Duration INTRODUCTION = Duration.ofSeconds(1);

    /** A warm start waits this long for all nodes, since the last one may have the newest snapshot. */
    private static final Duration WARM_START_MAX = Duration.ofSeconds(15);

    /** A version is the leader's term, followed by a counter of this many bits. */
    private static final int COUNTER_BITS = 24;

    private final NodeContext node;
    private final CacheScope scope;
    private final CacheCluster.Layout layout;
    private final ShardAgent agent;
    private final Ticker ticker;
    private final CompletableFuture<Job> job = new CompletableFuture<>();
    private final Map<String, ShardMap> maps = new TreeMap<>();

    /** When each region was last completely unreachable. */
    private final Map<String, Long> unreached = new HashMap<>();

    private long term;
    private long leadsSince;

    ShardController(NodeContext node, CacheScope scope, CacheCluster.Layout layout, ShardAgent agent) {
        this.node = node;
        this.scope = scope;
        this.layout = layout;
        this.agent = agent;
        this.ticker = node.environment().ticker();
    }

    void start() {
        job.complete(node.jobs().onLeader("place-shards", PollTimer.IDLE_INTERVAL, this::run));
        node.links().onDisconnect(job.join()::trigger);
    }

    private void run(long leaderTerm) throws InterruptedException {
        long start = ticker.nanos();
        if (leaderTerm != term) {
            term = leaderTerm;
            leadsSince = start;
        }
        Round round = new Round();
        round.collect();
        Duration interval = List.copyOf(maps.keySet()).stream()
                .map(round::decide)
                .min(Comparator.naturalOrder())
                .orElse(PollTimer.INTERVAL);
        job.join().setInterval(interval.minus(ticker.since(start)));
    }

    private boolean isWithin(Duration time, @Nullable Long since) {
        return since != null && ticker.since(since).compareTo(time) < 0;
    }

    private final class Round {
        /** Their liveness is read first, so that the reports include all that a failed primary has replicated. */
        private final List<ClusterMember> members = scope.members(node.cluster());

        /** The reports by region and node. */
        private final Map<String, Map<String, Report>> reports = new HashMap<>();

        /** The nodes that may still serve, although they have not reported. */
        private final Set<String> silent = new TreeSet<>();

        /** The nodes that have been suspected for too long, or that run no cache. */
        private final Set<String> failed = new TreeSet<>();

        void collect() throws InterruptedException {
            Map<String, CompletableFuture<Response>> calls = new TreeMap<>();
            for (ClusterMember member : members) {
                String name = member.node().name();
                if (member.isAlive()) {
                    calls.put(name, agent.call(member.node(), maps));
                } else if (member.liveness() != ClusterMember.Liveness.STOPPED) {
                    (node.cluster().isSuspectedFor(member.node(), SUSPECTED_MAX) ? failed : silent).add(name);
                }
            }
            for (Map.Entry<String, CompletableFuture<Response>> call : calls.entrySet()) {
                try {
                    receive(call.getKey(), call.getValue().get());
                } catch (ExecutionException e) {
                    (e.getCause() instanceof TransportException cause && cause.isUnserved() ? failed : silent)
                            .add(call.getKey());
                }
            }
        }

        private void receive(String from, Response response) {
            response.maps()
                    .forEach((region, map) ->
                            maps.merge(region, map, BinaryOperator.maxBy(Comparator.comparingLong(ShardMap::version))));
            switch (response.availability()) {
                case READY ->
                    reports.computeIfAbsent(response.region(), _ -> new TreeMap<>())
                            .put(from, response.report());
                case SILENT -> silent.add(from);
                case ABSENT -> {}
            }
        }

        /** Updates the map of a region, and returns how soon it needs the next round. */
        Duration decide(String region) {
            ShardMap map = Objects.requireNonNull(maps.get(region));
            Map<String, Report> alive = reports.getOrDefault(region, Map.of());
            if (alive.isEmpty()) {
                unreached.put(region, ticker.nanos());
                return isWithin(GRACE, leadsSince) ? PollTimer.INTERVAL : PollTimer.IDLE_INTERVAL;
            }
            Set<String> mayServe = new TreeSet<>(silent);
            if (isWithin(GRACE, leadsSince) || isWithin(GRACE, unreached.get(region))) {
                mayServe.addAll(failed);
            }
            boolean awaitsSnapshots = map.version() == 0
                    && layout.warmStart().isPositive()
                    && reports.values().stream().mapToInt(Map::size).sum() < members.size()
                    && isWithin(WARM_START_MAX, leadsSince);
            if (awaitsSnapshots || (!mayServe.isEmpty() && isWithin(INTRODUCTION, leadsSince))) {
                LOG.debug("Waiting for a newer shard map or snapshot: only {} have reported", alive.keySet());
                return PollTimer.INTERVAL;
            }
            ShardMap next = map.next(
                    alive, mayServe, members, agent.replicas(), Math.max(map.version() + 1, term << COUNTER_BITS));
            if (next.equals(map)) {
                boolean moving = map.shards().stream()
                        .anyMatch(shard -> !shard.successor().isEmpty());
                return mayServe.isEmpty() && !moving ? PollTimer.IDLE_INTERVAL : PollTimer.INTERVAL;
            }
            for (int i = 0; i < map.shards().size(); i++) {
                ShardMap.Shard before = map.shards().get(i);
                String owner = next.shards().get(i).owner();
                if (!before.owner().isEmpty() && !owner.equals(before.owner())) {
                    LOG.info(
                            "Moving cache shard {} from {} to {}: {}", i, before.owner(), owner, reason(before, alive));
                }
            }
            maps.put(region, next);
            return Duration.ZERO;
        }

        private String reason(ShardMap.Shard shard, Map<String, Report> alive) {
            if (alive.containsKey(shard.owner())) {
                return shard.successor().isEmpty() ? "another copy is newer" : "the primary has handed it over";
            }
            return failed.contains(shard.owner())
                    ? "the primary is unreachable or runs no cache"
                    : "the primary has stopped, is stuck or is not ready";
        }
    }
}
