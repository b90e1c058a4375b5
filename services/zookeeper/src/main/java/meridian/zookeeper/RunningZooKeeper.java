package meridian.zookeeper;

import static meridian.server.Refusal.Code.REFUSED;
import static meridian.server.Refusal.Code.UNAVAILABLE;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Collectors;
import meridian.base.Formats;
import meridian.base.NodeId;
import meridian.cluster.ClusterMember;
import meridian.cluster.Job;
import meridian.cluster.Jobs;
import meridian.cluster.Rpc;
import meridian.component.BackupSource;
import meridian.component.ComponentStatus;
import meridian.component.DamagedCopies;
import meridian.component.FirstUse;
import meridian.component.NodeContext;
import meridian.component.Problem;
import meridian.component.ResourceImpact;
import meridian.component.RunningComponent;
import meridian.component.Startup;
import meridian.server.Refusal;
import meridian.server.TlsFiles;
import meridian.server.TlsPaths;

/** ZooKeeper on one node. One job starts the server, collects all servers' reports, and reconfigures the ensemble. */
final class RunningZooKeeper implements RunningComponent {
    private static final Duration IDLE_INTERVAL = Duration.ofDays(1);
    private static final Duration INTERVAL = Duration.ofSeconds(1);
    private static final Duration STARTING_INTERVAL = Duration.ofMillis(100);
    private static final Duration TIMEOUT = Duration.ofSeconds(2);
    private static final Duration START_TIMEOUT = Duration.ofSeconds(20);

    /** At the first use, all servers start their JVMs and then elect a leader. */
    private static final Duration FIRST_USE_TIMEOUT = Duration.ofSeconds(60);

    private static final double USAGE_WARNING = 0.9;
    private static final String RESOURCE = "ZooKeeper";
    private static final String DAMAGE_ADVICE = DamagedCopies.WAITING
            + " To continue with what one node has left: meridian zk recover NODE --accept-data-loss.";

    private final ZooKeeperConfig config;
    private final NodeContext node;
    private final String self;
    private final Ensembles ensembles;
    private final ServerFolder folder;
    private final DamagedCopies copies;
    private final Rpc<Boolean, ServerApi.Report> reports;

    private final Optional<FirstUse> firstUse;
    private final Runnable unwatch;
    private final CompletableFuture<Job> job = new CompletableFuture<>();
    private volatile boolean wanted;
    private volatile Optional<ServerProcess> process = Optional.empty();
    private volatile CompletableFuture<ServerProcess> serving = new CompletableFuture<>();
    private volatile Map<NodeId, ServerApi.Report> survey = Map.of();
    private volatile long servedNanos;

    record Details(String listen, int znodes, int connections) {}

    RunningZooKeeper(ZooKeeperConfig config, NodeContext node) {
        this.config = config;
        this.node = node;
        this.self = node.links().self().name();
        this.wanted = config.startup() == Startup.ALWAYS;
        this.servedNanos = node.environment().ticker().nanos();
        this.folder = new ServerFolder(
                node.folder().toAbsolutePath().resolve("zookeeper"),
                node.environment().disk());
        this.copies = node.services().use(DamagedCopies.class);
        this.ensembles = new Ensembles(node, config, folder);
        this.reports = node.cluster()
                .rpc(
                        Rpc.Spec.of("zookeeper-report", Boolean.class, ServerApi.Report.class),
                        _ -> process.map(ServerProcess::report).orElse(ServerApi.Report.NONE));
        new ZkOperations(node, this, ensembles).register();
        // Later a client is better served by another node.
        this.firstUse = ensembles.current().isEmpty()
                ? Optional.of(EarlyConnection.holdPort(node, config.port(), this::start))
                : Optional.empty();
        job.complete(node.jobs().every("server", IDLE_INTERVAL, this::run));
        this.unwatch = node.state().watch("", job.join()::trigger);
        node.access().onChange(() -> process.ifPresent(ServerProcess::accessChanged));
        node.links().onShape(() -> process.ifPresent(ServerProcess::linksChanged));
        node.metrics()
                .observe(this::own)
                .gauge(
                        "meridian.zookeeper.connections",
                        "Client connections of this node's server",
                        ServerApi.Report::connections)
                .gauge("meridian.zookeeper.znodes", "Znodes", ServerApi.Report::znodes)
                .gauge(
                        "meridian.zookeeper.memory.ratio",
                        "The used share of the memory for znodes",
                        ServerApi.Report::usage)
                .gauge(
                        "meridian.zookeeper.unavailable",
                        "1 if ZooKeeper is in use and this node's server does not serve",
                        report -> survey.isEmpty() || report.isServing() ? 0 : 1)
                .counter("meridian.zookeeper.requests", "Requests to this node's server", ServerApi.Report::requests);
    }

    private ServerApi.Report own() {
        return survey.getOrDefault(node.links().self(), ServerApi.Report.NONE);
    }

    Map<NodeId, ServerApi.Report> survey() {
        return reports.callEach(node.cluster().nodes(ClusterMember::isAlive), true, TIMEOUT)
                .join();
    }

    Optional<ServerProcess> process() {
        return process;
    }

    private void start() {
        wanted = true;
        job.thenAccept(Job::trigger);
    }

    /** Starts ZooKeeper if it is not in use yet. */
    ServerProcess awaitServing() throws InterruptedException {
        Duration timeout = process.isEmpty() ? FIRST_USE_TIMEOUT : START_TIMEOUT;
        start();
        try {
            return serving.get(timeout.toSeconds(), TimeUnit.SECONDS);
        } catch (ExecutionException | TimeoutException e) {
            throw new Refusal(UNAVAILABLE, "ZooKeeper does not serve on " + self + ": see meridian status.", e);
        }
    }

    private void run() throws InterruptedException, ExecutionException {
        if (ensembles.current().isEmpty()) {
            servedNanos = node.environment().ticker().nanos();
            job.join().setInterval(wanted ? STARTING_INTERVAL : IDLE_INTERVAL);
            if (wanted && !node.restore().isPending(EnsembleSource.KIND)) {
                ensembles.create();
            }
            return;
        }
        job.join().setInterval(isOverdue() ? INTERVAL : STARTING_INTERVAL);
        // A server must not start with the users and roles of an earlier time.
        if (process.isPresent() || node.access().catchUp().get()) {
            launch(ensembles.register(folder.name(ensembles::randomName)));
        }
        Map<NodeId, ServerApi.Report> all = survey();
        if (all.getOrDefault(node.links().self(), ServerApi.Report.NONE).isServing()
                && !node.restore().isPending(EnsembleSource.KIND)) {
            open(process.orElseThrow());
        } else if (serving.isDone()) {
            serving = new CompletableFuture<>();
        }
        survey = all;
        repair();
        if (own().role().equals("leader")) {
            ensembles.reconcile(process.orElseThrow(), own().membership(), servingIds());
        }
    }

    /**
     * Replaces a server that cannot start from its files by one with a new id, once the others have a leader without
     * it. The new server starts, and moves the old files aside, only when that leader has made it a member.
     */
    private void repair() {
        ServerApi.Report own = own();
        if (own.isServing()) {
            if (copies.awaitsRepair(RESOURCE)
                    && (own.membership().voters().contains(own.id())
                            || !ensembles
                                    .wantedVoters(ensembles.current().orElseThrow())
                                    .contains(own.id()))) {
                copies.repaired(RESOURCE);
            }
            return;
        }
        Optional<String> damage = folder.damage();
        if (damage.isEmpty()) {
            return;
        }
        copies.found(RESOURCE, damage.get(), DAMAGE_ADVICE);
        if (survey.values().stream().anyMatch(report -> report.role().equals("leader"))) {
            process.ifPresent(ServerProcess::close);
            process = Optional.empty();
            folder.abandon();
            copies.setAside(RESOURCE, List.of());
        }
    }

    private void launch(Ensemble ensemble) {
        Ensemble.Server server = Objects.requireNonNull(ensemble.servers().get(self));
        Map<Integer, String> addresses = new TreeMap<>(ensemble.membership().addresses());
        addresses.replaceAll(ensemble.addresses()::getOrDefault);
        addresses.put(server.id(), server.address());
        if (process.isPresent() && isOutdated(process.get().launch(), ensemble, server, addresses)) {
            process.orElseThrow().close();
            process = Optional.empty();
            servedNanos = node.environment().ticker().nanos();
        }
        if (process.isEmpty() && ensemble.mayStart(server)) {
            Optional<TlsFiles> nodeTls = node.settings().peerTls();
            process = Optional.of(new ServerProcess(
                    node,
                    config.memory(),
                    folder.root(),
                    new ServerApi.Launch(
                            self,
                            server.id(),
                            ensemble.secret(),
                            folder.data().toString(),
                            folder.prepare(ensemble, server.id()).toString(),
                            new Membership(0, addresses, ensemble.membership().voters()),
                            config.port().listen().toString(),
                            config.connectionsMax(),
                            TlsPaths.of(config.port().tls()),
                            TlsPaths.of(nodeTls))));
        }
    }

    /** A leader tells its followers where a server has moved. Without one, a restart does. */
    private boolean isOutdated(
            ServerApi.Launch launch, Ensemble ensemble, Ensemble.Server server, Map<Integer, String> addresses) {
        boolean hasMoved = launch.initial().addresses().entrySet().stream()
                .anyMatch(each -> !each.getValue().equals(addresses.getOrDefault(each.getKey(), each.getValue())));
        return launch.id() != server.id()
                || !launch.secret().equals(ensemble.secret())
                || (hasMoved && servingIds().isEmpty());
    }

    private void open(ServerProcess server) throws InterruptedException, ExecutionException {
        Jobs.Task listen =
                () -> server.call(ServerApi.LISTEN, true, START_TIMEOUT).get();
        if (firstUse.isPresent()) {
            firstUse.get().handOver(listen);
        } else {
            listen.run();
        }
        servedNanos = node.environment().ticker().nanos();
        serving.complete(server);
        job.join().setInterval(INTERVAL);
    }

    private boolean isOverdue() {
        return node.environment().ticker().since(servedNanos).compareTo(START_TIMEOUT) > 0;
    }

    private Set<Integer> servingIds() {
        return survey.values().stream()
                .filter(ServerApi.Report::isServing)
                .map(ServerApi.Report::id)
                .collect(Collectors.toSet());
    }

    @Override
    public Optional<ComponentStatus> status() {
        ServerApi.Report own = own();
        ComponentStatus status = ensembles
                .current()
                .map(ensemble -> state(ensemble, own))
                .orElseGet(() -> wanted
                        ? described(ComponentStatus.State.STARTING, "waiting for the store")
                        : described(ComponentStatus.State.IDLE, "starts with its first client"));
        if (own.usage() > USAGE_WARNING) {
            status = status.with(Problem.warning(
                    "ZooKeeper's memory is nearly full on " + self,
                    "At the limit it refuses writes other than deletes. Delete znodes, or raise zookeeper.memory."));
        }
        return Optional.of(
                status.withDetails(new Details(config.port().listen().toString(), own.znodes(), own.connections())));
    }

    private ComponentStatus state(Ensemble ensemble, ServerApi.Report own) {
        String error = process.map(ServerProcess::error).orElse("") + own.bindError();
        if (!error.isEmpty()) {
            return new ComponentStatus(ComponentStatus.State.FAILED, error);
        }
        if (node.restore().isPending(EnsembleSource.KIND) || (own.isServing() && !serving.isDone())) {
            return described(ComponentStatus.State.STARTING, "opening its port");
        }
        if (!own.isServing()) {
            return described(
                    isOverdue() ? ComponentStatus.State.FAILED : ComponentStatus.State.STARTING,
                    servingIds().isEmpty() ? "waiting for a majority of the voters" : "not in sync with the leader");
        }
        Set<Integer> voters = own.membership().voters();
        long up = voters.stream().filter(servingIds()::contains).count();
        String summary = own.role() + ", " + up + " of " + Formats.count(voters.size(), "voter") + " up";
        boolean placed = voters.equals(ensembles.wantedVoters(ensemble));
        return described(
                up < voters.size()
                        ? ComponentStatus.State.DEGRADED
                        : placed ? ComponentStatus.State.READY : ComponentStatus.State.SYNCING,
                summary);
    }

    private ComponentStatus described(ComponentStatus.State state, String text) {
        return new ComponentStatus(state, config.port().listen() + ": " + text);
    }

    @Override
    public void requireRemovable(NodeId member) {
        Refusal.unless(
                ensembles
                        .current()
                        .filter(ensemble -> ensemble.servers().keySet().equals(Set.of(member.name())))
                        .isEmpty(),
                REFUSED,
                "it has the only ZooKeeper server");
    }

    @Override
    public List<String> pendingHandover(NodeId member) {
        return own().isServing()
                        && ensembles
                                .current()
                                .filter(ensemble -> ensemble.isVoter(member.name()))
                                .isPresent()
                ? List.of("its vote, which needs a majority of the other voters: see meridian zk servers")
                : List.of();
    }

    @Override
    public List<String> lossesWhenAlone() {
        return ensembles.current().isPresent()
                ? List.of("The changes of znodes that had not reached " + self + ", and all sessions of ZooKeeper.")
                : List.of();
    }

    @Override
    public List<String> continueAlone() {
        Optional<Ensemble> ensemble = ensembles.current();
        if (ensemble.isEmpty()) {
            return List.of();
        }
        if (ensemble.get().membership().voters().size() > 1 || !ensemble.get().isVoter(self)) {
            ensembles.recover(self);
        } else if (own().isServing()) {
            return List.of();
        }
        return List.of("its server");
    }

    @Override
    public List<ResourceImpact> regionImpact() {
        return ensembles.current().map(this::impactOn).stream().toList();
    }

    private ResourceImpact impactOn(Ensemble ensemble) {
        List<String> voters =
                ensemble.servers().keySet().stream().filter(ensemble::isVoter).toList();
        List<String> serving = survey().entrySet().stream()
                .filter(each -> each.getValue().isServing())
                .map(each -> each.getKey().name())
                .toList();
        // The membership also counts the votes of servers that have lost their disks.
        int needed = ensemble.membership().voters().size() / 2 + 1;
        return new ResourceImpact(
                "zookeeper", ResourceImpact.usersOf(ZkApi.KIND), failure -> failure.ofQuorum(voters, needed, serving));
    }

    @Override
    public Optional<BackupSource> backupSource() {
        return Optional.of(new EnsembleSource(this, ensembles, folder, self));
    }

    @Override
    public void close() {
        unwatch.run();
        firstUse.ifPresent(FirstUse::close);
        process.ifPresent(ServerProcess::close);
    }
}
