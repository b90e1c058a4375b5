package meridian.spaces;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import meridian.access.AccessConfig;
import meridian.base.NodeId;
import meridian.base.Outcome;
import meridian.cluster.ClusterMember;
import meridian.cluster.Site;
import meridian.component.AdminAuth;
import meridian.component.ComponentStatus;
import meridian.component.NodeContext;
import meridian.component.Problem;
import meridian.component.RunningComponent;
import meridian.paxos.AcceptorId;
import meridian.paxos.Proposer;
import meridian.protocol.CreateSpaceRequest;
import meridian.protocol.SpaceStatus;
import meridian.protocol.SurveyResponse;
import meridian.raft.Member;
import meridian.raft.RaftConfig;
import meridian.raft.Replicator;
import meridian.server.AdminHandler;
import meridian.server.AdminResponse;
import meridian.server.Metrics;
import meridian.server.Refusal;
import meridian.store.GroupControl;
import meridian.store.Reply;
import meridian.store.Store;
import meridian.store.StoreConfig;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The spaces on one node. */
final class RunningSpaces implements Spaces, RunningComponent {
    private static final Logger LOG = LoggerFactory.getLogger(RunningSpaces.class);

    private static final String RESTORING =
            "the spaces of a backup wait for all members to run, restored from the same one";

    private final SystemGroup first;
    private final GroupHost host;
    private final CatalogueChanges changes;
    private final AdminAuth guard;
    private final NodeContext node;

    RunningSpaces(SpacesConfig config, NodeContext node) {
        this.first = new SystemGroup(
                node.use(GroupControl.class),
                node.use(RaftConfig.class),
                node.use(StoreConfig.class),
                node.use(AccessConfig.class),
                () -> node.cluster().nodes(ClusterMember::draining),
                () -> node.cluster().nodes(member -> node.cluster().isDeadFor(member.node(), config.replaceAfter())));
        this.host = new GroupHost(first, config, node);
        this.changes = new CatalogueChanges(first, config);
        this.node = node;
        this.guard = new AdminAuth(node);
    }

    void start(Metrics metrics) throws InterruptedException {
        first.control().afterAccessChanges(this::spreadAccess);
        metrics.observe(first::catalogue)
                .gauge(
                        "meridian.spaces",
                        "Spaces besides the default one",
                        catalogue -> catalogue.spaces().size())
                .gauge(
                        "meridian.spaces.leaderless",
                        "Spaces that are unavailable on this node or have no leader",
                        catalogue -> leaderless(catalogue).size());
        metrics.observe(host::proposers)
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
        host.start();
        node.jobs().onLeader("place", Duration.ofSeconds(1), _ -> place());
    }

    private void place() throws InterruptedException, ExecutionException {
        Catalogue catalogue = first.catalogue();
        if (catalogue.spaces().isEmpty()) {
            return;
        }
        Set<NodeId> alive = node.cluster().nodes(ClusterMember::isAlive);
        Map<Integer, Set<NodeId>> groups = new HashMap<>();
        catalogue
                .spaces()
                .forEach(space -> host.group(space.number())
                        .map(control -> control.store().group())
                        .filter(group -> group.leader().filter(alive::contains).isPresent())
                        .ifPresent(group -> groups.put(space.number(), Member.voters(group.members()))));
        Map<List<?>, Duration> distances = new HashMap<>();
        Catalogue next = new Placer(
                        first.stayingSites(catalogue),
                        alive,
                        first.lost().get(),
                        (region, member) -> distances.computeIfAbsent(
                                List.of(region, member), _ -> distance(catalogue, region, member)))
                .place(catalogue, groups);
        if (!next.equals(catalogue)) {
            changes.replace(catalogue, next).get();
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
                        .filter(space -> space.paxos().isEmpty())
                        .map(this::spreadAccess)
                        .reduce(
                                CompletableFuture.completedFuture(current instanceof Reply.Done<Boolean>),
                                (some, more) -> some.thenCombine(more, Boolean::logicalAnd)));
    }

    private CompletableFuture<Boolean> spreadAccess(Space space) {
        return host.group(space.number())
                .map(group -> group.adopt(first.control().access().forKeysOf(space.permissionKind())))
                .orElseGet(() -> CompletableFuture.completedFuture(Reply.unknown("it is not open here")))
                .thenApply(reply -> {
                    if (reply instanceof Reply.Done<Long>) {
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
                        ? host.released(request.getName())
                                .thenCompose(_ -> host.census().take())
                                .thenCompose(received -> changes.create(request, received))
                        : CompletableFuture.completedFuture(current));
    }

    private boolean isRestoring() {
        return SpaceBackup.pending(first.catalogue(), node).isPresent();
    }

    @Override
    public long exportBytes() {
        return first.control().store().status().sizeOnDisk()
                + first.catalogue().ofClients().stream()
                        .flatMap(space -> host.store(space.number()).stream())
                        .mapToLong(store -> store.status().sizeOnDisk())
                        .sum();
    }

    @Override
    public void export(Path folder) {
        if (isRestoring()) {
            throw new Refusal(RESTORING);
        }
        SpaceBackup.export(first, host, folder, node.ports());
    }

    @Override
    public CompletableFuture<Reply<Boolean>> delete(String name) {
        return changes.delete(name);
    }

    @Override
    public CompletableFuture<Reply<Boolean>> setHome(String name, String region) {
        return host.census().take().thenCompose(received -> changes.setHome(name, region, received));
    }

    private Optional<Replicator.Status> group(Space space) {
        return host.store(space.number()).map(Store::group);
    }

    @Override
    public CompletableFuture<SurveyResponse> survey() {
        // Read before querying the other nodes, or they would seem to lag by the writes made while waiting for one of
        // them.
        Catalogue catalogue = first.catalogue();
        Replicator.Status own = first.control().store().group();
        Map<Space, Optional<Replicator.Status>> groups = new LinkedHashMap<>();
        catalogue.spaces().forEach(space -> groups.put(space, group(space)));
        return host.census().take().thenApply(received -> {
            SpaceHealth survey = new SpaceHealth(catalogue, received);
            SurveyResponse.Builder all = SurveyResponse.newBuilder()
                    .addSpaces(survey.describe(
                            SpaceStatus.newBuilder().setName(DEFAULT).setHome(catalogue.home()), 0, own));
            groups.forEach((space, group) -> {
                SpaceStatus.Builder status = SpaceStatus.newBuilder()
                        .setName(space.name())
                        .setHome(space.home())
                        .setSurvive(space.survival().word())
                        .setPort(first.ownPort(space))
                        .addAllWantedVoters(catalogue.votersOf(space.number()).stream()
                                .map(NodeId::name)
                                .toList())
                        .setSpareVoters(-1);
                all.addSpaces(group.map(open -> space.paxos()
                                .map(paxos -> survey.describe(status, space.number(), paxos, own.members()))
                                .orElseGet(() -> survey.describe(status, space.number(), open)))
                        .orElseGet(status::build));
            });
            catalogue.sitesOf(own.members()).stream()
                    .map(Site::region)
                    .distinct()
                    .sorted()
                    .forEach(region -> all.addRegions(survey.region(region, own.members())));
            return all.build();
        });
    }

    @Override
    public boolean exists(String name) {
        return first.catalogue().space(name).isPresent();
    }

    @Override
    public void listen(Spaces.Listener listener) {
        host.listen(listener);
    }

    private List<String> leaderless(Catalogue catalogue) {
        return catalogue.spaces().stream()
                .filter(space -> group(space).flatMap(Replicator.Status::leader).isEmpty())
                .map(Space::name)
                .toList();
    }

    @Override
    public Optional<ComponentStatus> status() {
        Catalogue catalogue = first.catalogue();
        boolean behind = IntStream.rangeClosed(0, catalogue.lastNumber())
                .boxed()
                .flatMap(number -> host.group(number).stream())
                .anyMatch(group -> group.store().age().isEmpty());
        if (behind && leaderless(catalogue).isEmpty()) {
            return Optional.of(new ComponentStatus(ComponentStatus.State.SYNCING, "catching up"));
        }
        if (catalogue.spaces().isEmpty()) {
            return Optional.of(new ComponentStatus(ComponentStatus.State.DEGRADED, RESTORING))
                    .filter(_ -> isRestoring());
        }
        List<String> leaderless = leaderless(catalogue);
        if (!leaderless.isEmpty()) {
            return Optional.of(new ComponentStatus(
                            ComponentStatus.State.DEGRADED,
                            "no leader or majority for " + String.join(", ", leaderless))
                    .with(Problem.critical(
                                    "No leader or majority for " + String.join(", ", leaderless),
                                    "Reads and writes in these spaces fail until an election ends, or enough voters are back.")
                            .with("meridian space list", "shows the voters")));
        }
        Set<NodeId> alive = node.cluster().nodes(ClusterMember::isAlive);
        String lacking = catalogue.spaces().stream()
                .filter(space -> !voters(space).allMatch(alive::contains))
                .map(Space::name)
                .collect(Collectors.joining(", "));
        return Optional.of(
                lacking.isEmpty()
                        ? new ComponentStatus(
                                ComponentStatus.State.READY,
                                catalogue.spaces().stream().map(Space::name).collect(Collectors.joining(", ")))
                        : new ComponentStatus(ComponentStatus.State.DEGRADED, "a voter is missing in " + lacking));
    }

    private Stream<NodeId> voters(Space space) {
        return space.paxos()
                .map(paxos -> paxos.acceptors().stream().map(AcceptorId::node))
                .orElseGet(() -> group(space).stream()
                        .flatMap(group -> group.members().stream())
                        .filter(member -> !member.learner())
                        .map(Member::node));
    }

    @Override
    public void requireRemovable(NodeId member) throws InterruptedException, ExecutionException {
        handovers(member).forEach(Handover::requirePossible);
    }

    /** The member itself may have left a space already. */
    @Override
    public List<String> pendingHandover(NodeId member) throws InterruptedException, ExecutionException {
        return member.equals(node.links().self())
                ? List.of()
                : handovers(member).stream()
                        .flatMap(each ->
                                each.pending().map(reason -> each.space().name() + " " + reason).stream())
                        .toList();
    }

    private List<Handover> handovers(NodeId member) throws InterruptedException, ExecutionException {
        Catalogue catalogue = first.catalogue();
        List<Site> staying = first.stayingSites(catalogue).stream()
                .filter(site -> !site.node().equals(member))
                .toList();
        return survey().get().getSpacesList().stream()
                .flatMap(status -> catalogue
                        .space(status.getName())
                        .map(space -> new Handover(member, first.nodes(), staying, space, status))
                        .stream())
                .toList();
    }

    @Override
    public Map<String, AdminHandler> pages() {
        return Map.of(
                "GET /survey",
                guard.forUsers(_ -> AdminResponse.json(AdminResponse.OK, SpaceHealthText.json(survey().join()))));
    }

    @Override
    public void close() {
        host.close();
    }
}
