package meridian.spaces;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import meridian.access.Access;
import meridian.base.Bytes;
import meridian.base.KeyRange;
import meridian.base.Memo;
import meridian.base.NodeId;
import meridian.base.Outcome;
import meridian.cluster.ClusterMember;
import meridian.cluster.ResourceId;
import meridian.cluster.Site;
import meridian.component.BackupSource;
import meridian.component.ComponentStatus;
import meridian.component.NodeContext;
import meridian.component.Problem;
import meridian.component.ResourceImpact;
import meridian.component.RunningComponent;
import meridian.net.Service;
import meridian.paxos.Proposer;
import meridian.protocol.CreateSpaceRequest;
import meridian.raft.Failures;
import meridian.raft.Member;
import meridian.raft.Replicator;
import meridian.server.Metrics;
import meridian.server.Refusal;
import meridian.server.Tasks;
import meridian.spaces.backup.Checkpoints;
import meridian.spaces.backup.SpaceSource;
import meridian.spaces.catalogue.Catalogue;
import meridian.spaces.catalogue.Space;
import meridian.spaces.catalogue.SystemGroup;
import meridian.spaces.health.NodeState;
import meridian.spaces.health.SpaceHealth;
import meridian.spaces.health.SpaceImpact;
import meridian.spaces.placement.CatalogueChanges;
import meridian.spaces.placement.Handover;
import meridian.spaces.placement.Placer;
import meridian.spaces.placement.SpaceLimits;
import meridian.spaces.repair.SpaceVerifier;
import meridian.spaces.replica.GroupContext;
import meridian.spaces.replica.GroupHost;
import meridian.store.MachineThreads;
import meridian.store.Reply;
import meridian.store.shard.Router;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The spaces on one node. */
final class RunningSpaces implements Spaces, RunningComponent {
    private static final Logger LOG = LoggerFactory.getLogger(RunningSpaces.class);

    private static final String RESTORING =
            "the spaces of a backup wait for all members to run, restored from the same one";

    private static final Service FORWARD = Service.named("spaces-forward", Service.Lane.BULK);
    private static final Duration RELEASE_MAX = Duration.ofSeconds(5);
    private static final Duration RELEASE_POLL = Duration.ofMillis(100);

    private final Semaphore wake = new Semaphore(0);
    private final Thread thread = Tasks.service("spaces", this::run);
    private final GroupContext context;
    private final PlacementJob placement;
    private final ProgressRpc census;
    private final SystemGroup first;
    final GroupHost host;
    private final NewShards newShards;
    private final SpaceResidency residency;
    private volatile String restoreError = "";
    private final SpaceVerifier verifier;
    private final Checkpoints checkpoints;
    private final CatalogueChanges changes;

    private final NodeContext node;
    private volatile boolean closing;

    RunningSpaces(SpacesConfig config, NodeContext node) {
        this.first = new SystemGroup(
                node.group(),
                node.settings().raft(),
                node.settings().store(),
                node.settings().access(),
                () -> node.cluster().nodes(ClusterMember::draining),
                () -> node.cluster().nodes(member -> node.cluster().isDeadFor(member.node(), config.replaceAfter())));
        this.node = node;
        this.newShards = new NewShards(node.environment().ticker());
        Router router = new Router(
                first.control(),
                new Memo<>(first::catalogue, Catalogue::layout),
                this::forward,
                first.store(),
                new MachineThreads(first.store().reads(), Tasks.virtualThreads("store-timer")),
                node.environment());
        this.census = new ProgressRpc(node, SpaceBackup.id(node));
        this.context = new GroupContext(
                first,
                config,
                census,
                census.reports,
                router,
                Tasks.VIRTUAL,
                node.environment().ticker());
        this.host = new GroupHost(
                context, new NodeReplicas(context, node), node.cluster().self(), wake::release);
        census.serve(host);
        this.placement = new PlacementJob(host, context);
        this.changes = context.changes();
        this.verifier = new SpaceVerifier(node, host, context);
        this.checkpoints = new Checkpoints(node, host);
        this.residency = new SpaceResidency(node, context, host);
    }

    private CompletableFuture<Outcome<byte[]>> forward(NodeId to, byte[] request, Duration timeout) {
        return node.links()
                .call(to, FORWARD, request, timeout)
                .thenApply(Outcome::applied)
                .exceptionally(Failures::outcome);
    }

    void start(Metrics metrics) throws InterruptedException {
        first.control().afterAccessChanges(this::spreadAccess);
        new SpaceResource(this, first, changes.config(), residency, node).register();
        metrics.observe(this::overview)
                .gauge(
                        "meridian.spaces",
                        "Spaces besides the default one",
                        all -> all.health().catalogue().spaces().size())
                .gauge(
                        "meridian.spaces.leaderless",
                        "Spaces that are unavailable on this node or have no leader",
                        all -> all.leaderless().size())
                .gauge(
                        "meridian.spaces.underreplicated",
                        "Spaces in which a voter is missing",
                        all -> all.underReplicated().size())
                .gauge(
                        "meridian.spaces.blocked",
                        "Sharded spaces that are at their quota or have keys that stay locked",
                        all -> all.full().size() + all.stalled().size())
                .gauge(
                        "meridian.spaces.replicas",
                        "Replicas of spaces and shards that are assigned to this node",
                        all -> all.health().catalogue().replicasOn(first.self()));
        metrics.observe(context::router)
                .counter(
                        "meridian.transactions.committed",
                        "Transactions across groups that this node has coordinated",
                        Router::commits)
                .counter(
                        "meridian.transactions.aborted",
                        "Attempts of transactions across groups that were aborted",
                        Router::aborts);
        metrics.observe(() -> host
                        .progress(number -> first.catalogue().space(number).isPresent())
                        .values()
                        .stream()
                        .map(NodeState.Progress::proposer)
                        .toList())
                .counter(
                        "meridian.paxos.proposals",
                        "Proposals of this node in Paxos spaces",
                        all -> sum(all, Proposer.Counts::proposals))
                .counter(
                        "meridian.paxos.rounds",
                        "Majority round trips used by proposals",
                        all -> sum(all, Proposer.Counts::rounds))
                .counter(
                        "meridian.paxos.conflicts",
                        "Rounds that were lost to a higher ballot",
                        all -> sum(all, Proposer.Counts::conflicts))
                .counter(
                        "meridian.paxos.failures",
                        "Proposals that ended as not applied or unknown",
                        all -> sum(all, Proposer.Counts::failures));
        // The other nodes must not take the reports from before a restart for current ones.
        census.reports.publish(Map.of());
        try {
            host.openExisting();
        } catch (Refusal e) {
            close();
            throw e;
        }
        node.links()
                .serve(FORWARD, (_, request) -> context.router().forwarding().serve(request));
        thread.start();
        residency.start();
        node.jobs().onLeader("place", Duration.ofSeconds(1), _ -> place());
    }

    private void run() {
        CompletableFuture<?> restoring = CompletableFuture.completedFuture(true);
        boolean hasBackup = SpaceBackup.id(node) != 0;
        try {
            while (!closing) {
                Duration pause = host.step();
                context.router().setDiskFull(node.diskAlarm().refusal().isPresent());
                if (hasBackup && restoring.isDone()) {
                    Optional<Catalogue> backup = SpaceBackup.pending(first.catalogue(), node);
                    hasBackup = backup.isPresent();
                    restoring = hasBackup
                            ? census.take()
                                    .thenCompose(received -> changes.restore(backup.get(), received))
                                    .thenAccept(reply -> restoreError = reply instanceof Reply.NotApplied<?> refused
                                            ? ": " + refused.message()
                                            : "")
                            : Tasks.run(() -> SpaceBackup.discardUnused(first, node), context.executor());
                }
                var _ = wake.tryAcquire(pause.toMillis(), TimeUnit.MILLISECONDS);
                wake.drainPermits();
            }
        } catch (InterruptedException | RuntimeException e) {
            if (!closing) {
                node.fail("failed to maintain spaces", e);
            }
        }
    }

    private void place() throws InterruptedException, ExecutionException {
        Catalogue catalogue = first.catalogue();
        if (!catalogue.spaces().isEmpty()) {
            Map<List<?>, Duration> distances = new HashMap<>();
            placement
                    .step(new Placer(
                            first.stayingSites(catalogue),
                            node.cluster().nodes(ClusterMember::isAlive),
                            first.lost().get(),
                            (region, member) -> distances.computeIfAbsent(
                                    List.of(region, member), _ -> distance(catalogue, region, member))))
                    .get();
        }
    }

    private Duration distance(Catalogue catalogue, String region, NodeId member) {
        return catalogue.sites().stream()
                .filter(site -> site.region().equals(region))
                .flatMap(site -> node.cluster().roundTrip(site.node(), member).stream())
                .min(Comparator.naturalOrder())
                .orElse(Duration.ofDays(1));
    }

    private static long sum(List<Proposer.Counts> all, ToLongFunction<Proposer.Counts> count) {
        return all.stream().mapToLong(count).sum();
    }

    private CompletableFuture<Boolean> spreadAccess() {
        if (first.catalogue().spaces().isEmpty()) {
            return CompletableFuture.completedFuture(true);
        }
        return first.control()
                .catchUp()
                .thenCompose(current -> first.catalogue().spaces().stream()
                        .filter(space -> space.paxos().isEmpty() && !space.isInternal())
                        .map(this::spreadAccess)
                        .reduce(
                                CompletableFuture.completedFuture(current instanceof Reply.Done<Boolean>),
                                (some, more) -> some.thenCombine(more, Boolean::logicalAnd)));
    }

    private CompletableFuture<Boolean> spreadAccess(Space space) {
        Access access = first.accessTo(space).get();
        Optional<CompletableFuture<? extends Reply<?>>> adoption = space.isEverywhere()
                ? host.group(space.number()).map(group -> group.adopt(access))
                : Optional.ofNullable(context.router().layout().spaces().get(space.name()))
                        .map(keys -> context.admin().adopt(keys, access));
        return adoption.orElseGet(() -> CompletableFuture.completedFuture(Reply.unknown("it is not open here")))
                .thenApply(reply -> {
                    if (reply instanceof Reply.Done<?>) {
                        return true;
                    }
                    LOG.warn("a change of users or roles is not in force in space {} yet: {}", space.name(), reply);
                    return false;
                });
    }

    @Override
    public CompletableFuture<Reply<Boolean>> create(CreateSpaceRequest request) {
        if (isRestoring()) {
            return CompletableFuture.completedFuture(Reply.notApplied(Outcome.Refusal.INVALID, RESTORING));
        }
        return first.control()
                .catchUp()
                .thenCompose(current -> current instanceof Reply.Done<Boolean>
                        ? Tasks.run(() -> awaitRelease(request.getName()), context.executor())
                                .thenCompose(_ -> census.take())
                                .thenCompose(received -> changes.create(
                                        request, node.residencies().of(SpaceKind.KIND.id(request.getName())), received))
                        : CompletableFuture.completedFuture(current));
    }

    /** Until no member holds a deleted space of this name, or for as long as running nodes need to release it. */
    private void awaitRelease(String name) {
        long begin = context.ticker().nanos();
        while (!first.catalogue().holders(name, first.nodes()).isEmpty()
                && context.ticker().since(begin).compareTo(RELEASE_MAX) < 0) {
            LockSupport.parkNanos(RELEASE_POLL.toNanos());
        }
    }

    private boolean isRestoring() {
        return SpaceBackup.pending(first.catalogue(), node).isPresent();
    }

    @Override
    public Optional<BackupSource> backupSource() {
        return Optional.of(new SpaceSource(this, context, host, checkpoints, node));
    }

    @Override
    public CompletableFuture<Reply<Boolean>> delete(String name) {
        return changes.delete(name);
    }

    @Override
    public CompletableFuture<Reply<Boolean>> setHome(String name, String region) {
        return census.take().thenCompose(received -> changes.setHome(name, region, received));
    }

    @Override
    public CompletableFuture<Reply<Boolean>> setHome(String name, Bytes key, String region) {
        return census.take().thenCompose(received -> changes.setHome(name, key, region, received));
    }

    @Override
    public CompletableFuture<Reply<Boolean>> setReadLeases(String name, boolean enabled) {
        return changes.setReadLeases(name, enabled);
    }

    @Override
    public CompletableFuture<Reply<Boolean>> split(String name, Bytes key) {
        return placement.split(name, key);
    }

    @Override
    public List<Restriction> restrictions(String name) {
        return first.catalogue().space(name).map(Space::restrictions).orElse(List.of());
    }

    @Override
    public CompletableFuture<Reply<Boolean>> restrict(String name, Restriction restriction) {
        return changes.change(
                name,
                (catalogue, space) -> catalogue.restricting(
                        space,
                        Stream.concat(
                                        space.restrictions().stream()
                                                .filter(each -> !each.range().equals(restriction.range())),
                                        Stream.of(restriction))
                                .filter(each -> !each.regions().isEmpty())
                                .toList()));
    }

    @Override
    public Optional<String> pendingRestriction(String name, Restriction restriction) {
        return residency.pending(name, restriction);
    }

    @Override
    public Collection<ResourceId> storedResources() {
        return residency.stored();
    }

    private Optional<Replicator.Status> group(Space space) {
        return host.space(space.number()).map(open -> open.store().group());
    }

    @Override
    public CompletableFuture<Survey> survey() {
        // Read before querying the other nodes, or they would seem to lag by the writes made while waiting for one of
        // them.
        Catalogue catalogue = first.catalogue();
        Replicator.Status own = first.control().store().group();
        Map<Space, Optional<Replicator.Status>> groups = new LinkedHashMap<>();
        catalogue.spaces().forEach(space -> groups.put(space, group(space)));
        return census.take().thenApply(received -> {
            SpaceHealth health = new SpaceHealth(catalogue, received);
            List<SpaceStatus> all = new ArrayList<>();
            all.add(SpaceStatus.of(
                    DEFAULT, "", 0, false, health.describe(0, catalogue.home(), List.of(), own), List.of()));
            groups.forEach((space, group) -> all.add(describe(health, space, group, own.members())));
            return new Survey(
                    all,
                    catalogue.sitesOf(own.members()).stream()
                            .map(Site::region)
                            .distinct()
                            .sorted()
                            .map(region -> health.region(region, own.members()))
                            .toList());
        });
    }

    private SpaceStatus describe(
            SpaceHealth health, Space space, Optional<Replicator.Status> open, List<Member> members) {
        List<String> wanted = health.catalogue().votersOf(space.number()).stream()
                .map(NodeId::name)
                .toList();
        List<SpaceStatus.Shard> shards = space.isEverywhere() ? List.of() : health.shards(space);
        GroupStatus group = space.isEverywhere()
                ? open.map(raft -> space.paxos()
                                .map(paxos -> health.describe(space.number(), paxos, members))
                                .orElseGet(() -> health.describe(space.number(), space.home(), wanted, raft)))
                        .orElseGet(() -> GroupStatus.of(space.home(), "", List.of(), wanted))
                : GroupStatus.ofShards(
                        space.home(),
                        shards.stream().map(SpaceStatus.Shard::group).toList());
        return SpaceStatus.of(
                space.name(), space.survival().word(), first.ownPort(space), space.hasReadLeases(), group, shards);
    }

    @Override
    public boolean isLost(NodeId member) {
        return node.cluster().isDeadFor(member, context.config().replaceAfter());
    }

    @Override
    public boolean exists(String name) {
        return first.catalogue().space(name).isPresent();
    }

    @Override
    public void listen(Spaces.Listener listener) {
        host.stores.listen(listener);
    }

    private SpacesStatus overview() {
        SpaceHealth health = host.health();
        Set<NodeId> alive = node.cluster().nodes(ClusterMember::isAlive);
        return new SpacesStatus(
                host,
                health,
                alive,
                newShards.find(health.catalogue(), alive),
                node.access().state().enabled());
    }

    @Override
    public Optional<ComponentStatus> status() {
        SpacesStatus overview = overview();
        ComponentStatus status = verifier.describe(overview.status()
                .or(() -> Optional.of(new ComponentStatus(ComponentStatus.State.DEGRADED, RESTORING + restoreError))
                        .filter(_ -> isRestoring()))
                .orElse(new ComponentStatus(ComponentStatus.State.READY, DEFAULT)));
        for (Problem problem :
                new SpaceLimits(context.config(), overview.health().catalogue()).problems(overview.health())) {
            status = status.with(problem);
        }
        return Optional.of(status);
    }

    @Override
    public void requireRemovable(NodeId member) throws InterruptedException, ExecutionException {
        try {
            handovers(member).forEach(Handover::requirePossible);
        } catch (Refusal _) {
            // A voter may have missed one survey because of a pause. That must not end a removal.
            handovers(member).forEach(Handover::requirePossible);
        }
    }

    /** The member itself may have left a space already. */
    @Override
    public List<String> pendingHandover(NodeId member) throws InterruptedException, ExecutionException {
        Set<NodeId> voting = Member.voters(first.members());
        if (voting.contains(member) && !voting.containsAll(first.wantedVoters(census::alive))) {
            return List.of(DEFAULT + " is adding a voter");
        }
        return member.equals(node.links().self())
                ? List.of()
                : handovers(member).stream()
                        .flatMap(each -> each
                                .pending()
                                .map(reason -> Map.entry(each.space().name(), reason))
                                .stream())
                        .collect(Collectors.groupingBy(Map.Entry::getKey, TreeMap::new, Collectors.toList()))
                        .values()
                        .stream()
                        .map(groups -> groups.getFirst().getKey() + " "
                                + (groups.size() > 1
                                        ? "has " + groups.size() + " shards to move"
                                        : groups.getFirst().getValue()))
                        .toList();
    }

    @Override
    public List<String> lossesWhenAlone() {
        return new LastReplicas(node, first, host, changes).losses();
    }

    @Override
    public List<String> continueAlone() throws InterruptedException, ExecutionException {
        return new LastReplicas(node, first, host, changes).continueAlone();
    }

    @Override
    public List<ResourceImpact> regionImpact() throws InterruptedException, ExecutionException {
        return survey().get().spaces().stream()
                .flatMap(space -> SpaceImpact.of(space, restrictions(space.name())))
                .toList();
    }

    private List<Handover> handovers(NodeId member) throws InterruptedException, ExecutionException {
        Catalogue catalogue = first.catalogue();
        List<Site> staying = first.stayingSites(catalogue).stream()
                .filter(site -> !site.node().equals(member))
                .toList();
        return survey().get().spaces().stream()
                .flatMap(status -> catalogue.space(status.name()).stream()
                        .flatMap(space -> status.shards().isEmpty()
                                ? Stream.of(new Handover(
                                        member,
                                        first.nodes(),
                                        space.residency(KeyRange.ALL).allowed(staying),
                                        space,
                                        status.group()))
                                : status.shards().stream()
                                        .map(shard -> new Handover(
                                                member,
                                                first.nodes(),
                                                space.residency(KeyRange.single(shard.start()))
                                                        .allowed(staying),
                                                space,
                                                shard.group()))))
                .toList();
    }

    @Override
    public void close() {
        closing = true;
        wake.release();
        try {
            thread.join();
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
        context.router().close();
        host.close().join();
    }
}
