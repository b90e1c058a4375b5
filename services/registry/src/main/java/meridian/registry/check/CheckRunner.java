package meridian.registry.check;

import java.time.Duration;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import meridian.base.NodeId;
import meridian.cluster.ClusterMember;
import meridian.cluster.Site;
import meridian.registry.catalog.Check;
import meridian.registry.catalog.CheckDefinition;
import meridian.registry.catalog.Health;
import meridian.registry.catalog.IpAddresses;
import meridian.registry.catalog.Keyspace;
import meridian.registry.catalog.NodeRef;
import meridian.registry.catalog.Probe;
import meridian.registry.catalog.Ref;
import meridian.registry.catalog.Stored;
import meridian.registry.check.CheckEnvironment.TtlQuery;
import meridian.registry.write.CatalogCommand;

/**
 * Runs the health checks. Every node keeps a timer for every check, and runs it if it is the first live node in the check's
 * order of preference. Nodes may disagree about that for a moment; a result only applies to the state that it began with.
 */
public final class CheckRunner {

    private static final Duration TTL_RETRY = Duration.ofMillis(500);
    private static final Duration TTL_QUERY_TIMEOUT = Duration.ofSeconds(1);

    /** A probe that ends this much after its timeout shows that this node was paused. */
    private static final Duration OVERRUN_MAX = Duration.ofMillis(300);

    /** The timer of a deleted check is freed after this time at the latest. */
    private static final Duration TIMER_MAX = Duration.ofSeconds(30);

    private final CheckEnvironment node;
    private final Heartbeats heartbeats;
    private final Map<Ref, Task> tasks = new HashMap<>();
    private List<ClusterMember> members = List.of();
    private boolean leader;
    private boolean ticking;

    public CheckRunner(CheckEnvironment node) {
        this.node = node;
        this.heartbeats = new Heartbeats(node.ticker());
    }

    /** Reports that these checks were written or deleted. Any thread may call it. */
    public void changed(Collection<Ref> checks) {
        node.schedule(Duration.ZERO, () -> checks.forEach(ref -> update(ref, false)));
    }

    /** Reports that any check may have changed. Any thread may call it. */
    public void reload() {
        node.schedule(
                Duration.ZERO,
                () -> Stream.concat(
                                List.copyOf(tasks.keySet()).stream(),
                                node.catalog()
                                        .rows(Check.class, Keyspace.CHECK.key())
                                        .map(Check::ref))
                        .forEach(ref -> update(ref, true)));
    }

    /** Records a heartbeat of a TTL check. Any thread may call it. */
    public void heartbeat(Ref check) {
        node.schedule(Duration.ZERO, () -> {
            if (tasks.containsKey(check)) {
                heartbeats.record(check);
            }
        });
    }

    /** Probes from this node. Any thread may call it. */
    public CompletableFuture<Observation> observe(Check check) {
        long start = node.ticker().nanos();
        return node.probe(check)
                .thenApply(result -> result.certainty() == Observation.Certainty.UNREACHABLE
                                && node.ticker()
                                                .since(start)
                                                .compareTo(check.definition()
                                                        .timeout()
                                                        .plus(OVERRUN_MAX))
                                        > 0
                        ? Observation.NONE
                        : result);
    }

    /** Answers the query, or relays it for a node that has no link to the observer. Any thread may call it. */
    public CompletableFuture<Long> remainingTtl(TtlQuery query) {
        return query.observer().equals(node.self())
                ? CompletableFuture.completedFuture(heartbeats.remainingMillis(query.check(), query.ttlMillis()))
                : node.remainingTtl(query.observer(), query, TTL_QUERY_TIMEOUT);
    }

    private void update(Ref ref, boolean staggered) {
        Stored<Check> check = node.catalog()
                .check(ref)
                .filter(each -> !each.row().definition().isManual())
                .orElse(null);
        Task known = tasks.get(ref);
        if (check == null) {
            tasks.remove(ref);
            heartbeats.forget(ref);
        } else if (known != null && known.isFor(check)) {
            // It is equal, but keeping the old object would double its memory.
            known.definition = check.row().definition();
        } else {
            Task task = new Task(check);
            tasks.put(ref, task);
            if (!ticking) {
                tick();
            }
            heartbeats.record(ref);
            task.runAfter(Duration.ofMillis(
                    staggered ? Math.floorMod(hash(ref, node.self()), task.definition.intervalMillis()) : 0));
        }
    }

    private void tick() {
        heartbeats.tick();
        members = node.members();
        leader = node.isLeader();
        ticking = !tasks.isEmpty();
        if (ticking) {
            node.schedule(Heartbeats.TICK, this::tick);
        }
    }

    /** Returns the node that it was registered at, then the others of its region, then the rest. */
    private List<ClusterMember> preference(Ref check) {
        return members.stream()
                .sorted(Comparator.comparing((ClusterMember member) ->
                                !NodeRef.of(member.site()).equals(check.node()))
                        .thenComparing(member ->
                                !member.site().region().equals(check.node().datacenter()))
                        .thenComparingLong(member -> hash(check, member.node())))
                .toList();
    }

    private static long hash(Ref check, NodeId member) {
        return (check.id().hashCode() * 31L + member.name().hashCode()) * 0x9e3779b97f4a7c15L;
    }

    /** A script, or a loopback address, means something else on another machine. */
    private boolean canRun(ClusterMember member, Check check) {
        Probe probe = check.definition().probe();
        if (probe instanceof Probe.Connecting connecting
                && IpAddresses.isLoopback(connecting.target().host())) {
            return address(NodeRef.of(member.site())).equals(address(check.ref().node()));
        }
        return !(probe instanceof Probe.Script)
                || NodeRef.of(member.site()).equals(check.ref().node());
    }

    private Optional<String> address(NodeRef of) {
        return node.catalog().node(of).map(each -> each.row().address());
    }

    /** A node without a link to the leader cannot write, although the others see it alive. The leader stands in for it. */
    private boolean isOwner(List<ClusterMember> candidates) {
        List<ClusterMember> before = candidates.stream()
                .takeWhile(member -> !member.node().equals(node.self()))
                .toList();
        return before.size() < candidates.size()
                && (before.stream().noneMatch(ClusterMember::isAlive)
                        || (leader && before.getFirst().liveness() == ClusterMember.Liveness.SUSPECT));
    }

    private Stream<Site> othersAlive(List<ClusterMember> among) {
        return among.stream()
                .filter(each -> each.isAlive() && !each.node().equals(node.self()))
                .map(ClusterMember::site);
    }

    /** The timer of one check. */
    private final class Task {
        private final Ref ref;
        private final long createIndex;
        private CheckDefinition definition;
        private long due;
        private int successes;
        private int failures;

        Task(Stored<Check> check) {
            this.ref = check.row().ref();
            this.definition = check.row().definition();
            this.createIndex = check.createIndex();
        }

        boolean isFor(Stored<Check> check) {
            return check.createIndex() == createIndex
                    && check.row().definition().equals(definition);
        }

        void runAfter(Duration delay) {
            due = node.ticker().nanos() + delay.toNanos();
            sleep();
        }

        private void sleep() {
            node.schedule(Duration.ofNanos(Math.clamp(due - node.ticker().nanos(), 0, TIMER_MAX.toNanos())), () -> {
                if (equals(tasks.get(ref))) {
                    wake();
                }
            });
        }

        private void wake() {
            long now = node.ticker().nanos();
            if (due - now > 0) {
                sleep();
                return;
            }
            due = now + definition.interval().toNanos();
            node.catalog().check(ref).filter(this::isFor).ifPresentOrElse(this::run, this::sleep);
        }

        private void run(Stored<Check> check) {
            Executor ownThread = task -> node.schedule(Duration.ZERO, task);
            CompletableFuture.completedFuture(check.row())
                    .thenCompose(row -> definition.probe() instanceof Probe.Ttl ? expire(row, ownThread) : probe(row))
                    .thenComposeAsync(result -> report(check, result), ownThread)
                    .whenCompleteAsync((_, _) -> sleep(), ownThread);
        }

        private CompletableFuture<Observation> probe(Check check) {
            List<ClusterMember> able = preference(ref).stream()
                    .filter(member -> canRun(member, check))
                    .toList();
            if (able.isEmpty() && leader) {
                return CompletableFuture.completedFuture(Observation.of(
                        Health.CRITICAL,
                        "This check can only run on the machine of "
                                + ref.node().name() + ", which has no live member"));
            }
            if (!isOwner(able)) {
                successes = 0;
                failures = 0;
                return CompletableFuture.completedFuture(Observation.NONE);
            }
            return able.size() == 1
                    ? observe(check)
                    : new ProbeRound(
                                    node,
                                    check,
                                    othersAlive(able)
                                            .limit(ProbeRound.CONFIRMERS)
                                            .toList())
                            .run(observe(check));
        }

        /** Any member may have received a heartbeat, so a TTL expires only when all that are not dead say so. */
        private CompletableFuture<Observation> expire(Check check, Executor ownThread) {
            long start = node.ticker().nanos();
            long own = heartbeats.remainingMillis(ref, definition.intervalMillis());
            boolean pending = own <= 0 && check.isChangedBy(Health.CRITICAL, "TTL expired");
            if (own > 0) {
                due = start + TimeUnit.MILLISECONDS.toNanos(own);
            }
            if (!pending || !isOwner(preference(ref))) {
                return CompletableFuture.completedFuture(Observation.NONE);
            }
            due = start + TTL_RETRY.toNanos();
            return members.stream()
                    .map(this::remainingAt)
                    .reduce(CompletableFuture.completedFuture(0L), (one, other) -> one.thenCombine(other, Math::max))
                    .thenApplyAsync(
                            others -> {
                                long remaining =
                                        Math.max(others, heartbeats.remainingMillis(ref, definition.intervalMillis()));
                                if (remaining <= 0) {
                                    return Observation.of(Health.CRITICAL, "TTL expired");
                                }
                                due = node.ticker().nanos() + TimeUnit.MILLISECONDS.toNanos(remaining);
                                return Observation.NONE;
                            },
                            ownThread);
        }

        private CompletableFuture<Long> remainingAt(ClusterMember member) {
            TtlQuery query = new TtlQuery(member.node(), ref, definition.intervalMillis());
            return othersAlive(members)
                    .findFirst()
                    .filter(_ -> !member.isAlive())
                    .map(relay -> node.remainingTtl(relay.node(), query, TTL_QUERY_TIMEOUT))
                    .orElseGet(() -> remainingTtl(query));
        }

        private CompletableFuture<?> report(Stored<Check> check, Observation result) {
            return status(result)
                    .filter(status -> check.row().isChangedBy(status, result.output()))
                    .<CompletableFuture<?>>map(status ->
                            node.write(new CatalogCommand.SetStatus(ref, status, result.output()).ifUnchanged(check)))
                    .orElseGet(() -> CompletableFuture.completedFuture(false));
        }

        /** Returns the check's status after a probe. The result is empty until enough consecutive results agree. */
        private Optional<Health> status(Observation result) {
            if (result.certainty() == Observation.Certainty.UNKNOWN) {
                return Optional.empty();
            }
            boolean failed = result.status() == Health.CRITICAL;
            failures = failed ? failures + 1 : 0;
            successes = failed ? 0 : successes + 1;
            CheckDefinition.Thresholds needed = definition.thresholds();
            if (failed ? failures >= needed.critical() : successes >= needed.passing()) {
                return Optional.of(result.status());
            }
            boolean passing = node.catalog()
                    .check(ref)
                    .filter(check -> check.row().status() == Health.PASSING)
                    .isPresent();
            return failed && passing && failures >= needed.warning() ? Optional.of(Health.WARNING) : Optional.empty();
        }
    }
}
