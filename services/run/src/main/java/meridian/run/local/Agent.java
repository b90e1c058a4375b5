package meridian.run.local;

import static meridian.server.Refusal.Code.REFUSED;

import java.io.IOException;
import java.net.DatagramSocket;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import meridian.base.Address;
import meridian.base.NodeId;
import meridian.cluster.ClusterMember;
import meridian.cluster.Job;
import meridian.cluster.JsonRow;
import meridian.cluster.Rpc;
import meridian.component.GatewayLoad;
import meridian.component.NodeContext;
import meridian.component.ServiceDirectory;
import meridian.run.Execution;
import meridian.run.GroupName;
import meridian.run.InstanceStatus;
import meridian.run.InstanceStatus.Phase;
import meridian.run.InstanceUsage;
import meridian.run.ProcessTemplate;
import meridian.run.Quotas;
import meridian.run.ReleaseProcess;
import meridian.run.network.InstanceNetwork;
import meridian.run.network.Peer;
import meridian.server.PrivateNetwork;
import meridian.server.Refusal;
import meridian.server.Tasks;
import meridian.server.sandbox.Sandbox;
import meridian.server.sandbox.Sandboxes;
import org.jspecify.annotations.Nullable;

/** Runs the instances that are assigned to this node, and keeps the ready ones in the registry. */
final class Agent implements AutoCloseable {

    private static final Duration TIMEOUT = Duration.ofSeconds(1);
    private static final Duration IDLE_INTERVAL = Duration.ofHours(1);
    private static final long SHUTDOWN_SECONDS = 3;
    private static final int PORT_ATTEMPTS_MAX = 100;

    final NodeContext node;
    final ProcessConfig config;
    final ClientVariables clientVariables;
    final Quotas quotas;
    final SharedLimits sharedLimits;
    final Runner runner;
    final InstanceNetwork network;
    final LocalVolumes volumes;
    final LocalStreams streams;
    private final String self;
    private final InstanceLogs logs;
    private final Map<String, ManagedProcess> processes = new ConcurrentSkipListMap<>();
    private final Set<LocalExecution> executions = ConcurrentHashMap.newKeySet();
    private final Set<Integer> ports = ConcurrentHashMap.newKeySet();
    private final Rpc<Query, Report> reports;
    private final Rpc<String, Boolean> usage;
    private final List<Job> jobs = new CopyOnWriteArrayList<>();
    private final List<Runnable> unwatch;

    private volatile List<ServiceDirectory.Registration> published = List.of();
    private volatile String publishError = "";
    private Map<String, Fleet> fleets = Map.of();
    private boolean caughtUp;

    /**
     * @param target its name also says whose quota applies
     * @param need of an instance, for the number of free slots
     */
    record Query(String target, boolean withCpu, @Nullable Capacity need) {}

    record Report(boolean enabled, int free, List<InstanceStatus> instances) {}

    Agent(NodeContext node, ProcessConfig config, InstanceLogs logs) {
        this.node = node;
        this.config = config;
        this.clientVariables = new ClientVariables(node);
        this.self = node.cluster().self().node().name();
        this.logs = logs;
        this.runner = new Runner(node, config);
        this.volumes = new LocalVolumes(node, runner);
        this.network = new InstanceNetwork(
                node, this::peers, () -> runner.gap().orElse(""), config.firstPort(), config.lastPort());
        node.services().offer(PrivateNetwork.class, network);
        node.services().offer(ServiceDirectory.AddressPolicy.class, network);
        this.quotas = new Quotas(node.state());
        this.sharedLimits = new SharedLimits(quotas, this::capacity);
        // Other nodes call at once, so the fields above must be set.
        this.streams = new LocalStreams(this);
        this.reports =
                node.cluster().rpc(Rpc.Spec.bulk("autoscale-instances", Query.class, Report.class), this::report);
        this.usage = node.cluster()
                .rpc(
                        Rpc.Spec.of("autoscale-endpoint-used", String.class, Boolean.class),
                        address -> node.services()
                                .find(GatewayLoad.class)
                                .filter(gateway -> gateway.uses(Address.parse(address)))
                                .isPresent());
        if (config.enabled()) {
            jobs.add(node.jobs().every("processes", IDLE_INTERVAL, this::reconcile));
        }
        // Also deregisters the instances from before a restart that has disabled the driver.
        if (config.enabled() || logs.exist()) {
            jobs.add(node.jobs().every("register", IDLE_INTERVAL, this::register));
        }
        this.unwatch = List.of(
                node.state().watch(LocalRuntime.FLEETS, this::changed),
                node.state().watch(LocalRuntime.FLEETS, network::changed),
                node.state().watch(VolumeRows.COPIES, this::changed),
                node.state().watch(Quotas.PREFIX, this::changed));
    }

    InstanceLogs logs() {
        return logs;
    }

    int instances() {
        return processes.size();
    }

    /** Returns the instances of applications in all regions. */
    private List<Peer> peers() {
        List<Peer> peers = new ArrayList<>();
        for (Fleet fleet : new JsonRow<>(node.state(), LocalRuntime.FLEETS, Fleet.class)
                .below()
                .values()) {
            for (Fleet.Assignment each : fleet.assignments()) {
                if (fleet.specOf(each) instanceof ReleaseProcess process) {
                    peers.add(new Peer(each.id(), new NodeId(each.node()), process));
                }
            }
        }
        return peers;
    }

    /** Returns the current start of an instance on this node. */
    Optional<Launch> launchOf(String application, String instance) {
        return Optional.ofNullable(processes.get(instance))
                .filter(process -> process.template.application().equals(Optional.of(application)))
                .flatMap(ManagedProcess::running);
    }

    List<InstanceUsage> usageOf(String application) {
        return processes.values().stream()
                .filter(process -> process.template.application().equals(Optional.of(application)))
                .flatMap(process -> process.usage().stream())
                .toList();
    }

    /** Returns those of this node's instances and runs. */
    List<ProcessTemplate> templates() {
        return Stream.concat(
                        processes.values().stream()
                                .filter(each -> each.phase() != Phase.STOPPED)
                                .map(each -> each.template),
                        executions.stream().map(each -> each.template))
                .toList();
    }

    List<ProcessTemplate> templatesOf(String application) {
        return templates().stream()
                .filter(each -> each.application().equals(Optional.of(application)))
                .toList();
    }

    Capacity capacity() {
        return config.enabled()
                ? new Capacity(
                        config.instancesMax(),
                        config.memoryMax() > 0 ? config.memoryMax() : Sandboxes.machineMemoryBytes() / 4 * 3,
                        1000L
                                * (config.cpusMax() > 0
                                        ? config.cpusMax()
                                        : Runtime.getRuntime().availableProcessors()),
                        runner.runsImages())
                : new Capacity(0, 0, 0, false);
    }

    /** Returns how many more such processes fit on this node, and into the quota of their application. */
    private int slots(@Nullable String application, Capacity need) {
        Capacity total = capacity();
        int slots = remainder(total, templates()).slots(need);
        if (application == null) {
            return slots;
        }
        return Math.min(
                slots,
                remainder(total.within(quotas.of(application)), templatesOf(application))
                        .slots(need));
    }

    private static Capacity remainder(Capacity total, List<ProcessTemplate> running) {
        return running.stream().map(Capacity::neededBy).reduce(total, Capacity::minus);
    }

    /** Returns whether this node could start such a process now. */
    boolean hasRoom(ProcessTemplate template) {
        return slots(template.application().orElse(null), Capacity.neededBy(template)) > 0;
    }

    synchronized Execution execute(
            String log,
            String id,
            ProcessTemplate template,
            boolean hasStream,
            Duration lease,
            BooleanSupplier confirm) {
        LocalExecution execution = new LocalExecution(this, log, id, template, hasStream, lease, confirm);
        executions.add(execution);
        execution.outcome().thenRun(() -> {
            executions.remove(execution);
            changed();
        });
        execution.start();
        return execution;
    }

    JsonRow<Fleet> fleet(String region, String target) {
        return new JsonRow<>(node.state(), LocalRuntime.FLEETS + region + "/" + target, Fleet.class);
    }

    Map<NodeId, Report> reports(Collection<NodeId> nodes, Query query) {
        return reports.callEach(nodes, query, TIMEOUT).join();
    }

    void changed() {
        jobs.forEach(Job::trigger);
    }

    private void reconcile() {
        // While this node was down, its instances may have been replaced.
        if (!caughtUp) {
            node.state().catchUp();
            caughtUp = true;
        }
        follow(fleet(node.cluster().self().region(), "").below());
        clientVariables.retain(() -> templates().stream()
                .flatMap(each -> Stream.ofNullable(each.account()))
                .collect(Collectors.toSet()));
    }

    private synchronized void follow(Map<String, Fleet> current) {
        fleets = current;
        sharedLimits.refresh(templates().stream()
                .flatMap(each -> each.application().stream())
                .collect(Collectors.toSet()));
        processes.values().removeIf(each -> each.phase() == Phase.STOPPED);
        Set<String> wanted = new HashSet<>();
        fleets.forEach((target, fleet) -> own(fleet)
                .filter(each -> !each.stopping()
                        && volumes.placement(fleet.specOf(each)).allows(self))
                .forEach(each -> {
                    wanted.add(each.id());
                    if (!processes.containsKey(each.id()) && hasRoom(fleet.specOf(each))) {
                        ManagedProcess process = new ManagedProcess(this, target, each.id(), fleet.specOf(each));
                        processes.put(each.id(), process);
                        process.start();
                    }
                }));
        processes.values().stream().filter(each -> !wanted.contains(each.id)).forEach(ManagedProcess::stop);
        logs.delete(group -> group.application() == null
                && !fleets.containsKey(group.name())
                && processes.values().stream().noneMatch(each -> each.target.equals(group.name())));
    }

    private Stream<Fleet.Assignment> own(Fleet fleet) {
        return fleet.assignments().stream().filter(each -> each.node().equals(self));
    }

    /** An assignment without a process is stopping, or exceeds this node's limit. Either way the controller can drop it. */
    private synchronized Report report(Query query) {
        Stream<InstanceStatus> running = processes.values().stream()
                .filter(each -> each.target.equals(query.target))
                .map(each -> each.status(
                        self,
                        query.withCpu,
                        each.registration()
                                .filter(own -> !published.contains(own))
                                .map(_ -> publishError)));
        Stream<InstanceStatus> stopped = own(fleets.getOrDefault(query.target, Fleet.EMPTY))
                .filter(each -> !processes.containsKey(each.id()))
                .map(each -> InstanceStatus.withoutProcess(each.id(), self, Phase.STOPPED));
        return new Report(
                config.enabled(),
                slots(
                        GroupName.parse(query.target).application(),
                        Objects.requireNonNullElse(query.need, new Capacity(1, 0, 0, false))),
                Stream.concat(running, stopped).toList());
    }

    private void register() throws InterruptedException, ExecutionException {
        List<ServiceDirectory.Registration> ready = processes.values().stream()
                .flatMap(each -> each.registration().stream())
                .toList();
        try {
            publish(ready).get();
            published = ready;
            publishError = "";
        } catch (ExecutionException e) {
            publishError = "failed to register it: " + Tasks.messageOf(e);
            throw e;
        }
    }

    private CompletableFuture<?> publish(List<ServiceDirectory.Registration> ready) {
        return node.services().use(ServiceDirectory.class).publish("autoscale", ready);
    }

    /** Removes what a process has registered itself. If that fails, its own health check there will. */
    void deregister(Address address) {
        Tasks.run(() -> node.services().use(ServiceDirectory.class).deregister(address));
    }

    /** Returns whether a gateway may still send requests to this address. One that is alive but slow to respond may. */
    boolean isInUse(Address address) {
        Set<NodeId> alive = node.cluster().nodes(ClusterMember::isAlive);
        Map<NodeId, Boolean> used =
                usage.callEach(alive, address.toString(), TIMEOUT).join();
        return used.size() < alive.size() || used.containsValue(true);
    }

    /**
     * Chooses a port at random, because several nodes may share a machine, and so that a stale address rarely leads to
     * another service. It is reserved until the sandbox has ended.
     */
    int assignPort(Sandbox sandbox) {
        for (int i = 0; i < PORT_ATTEMPTS_MAX; i++) {
            int port = config.firstPort()
                    + node.environment().randomness().nextInt(config.lastPort() - config.firstPort() + 1);
            if (reservePort(port, sandbox)) {
                return port;
            }
        }
        throw new Refusal(REFUSED, "no port from " + config.firstPort() + " to " + config.lastPort() + " is free");
    }

    synchronized boolean reservePort(int port, Sandbox sandbox) {
        if (ports.contains(port) || !isFree(port)) {
            return false;
        }
        ports.add(port);
        sandbox.onEnd(() -> ports.remove(port));
        return true;
    }

    private static boolean isFree(int port) {
        try (var _ = new ServerSocket(port);
                var _ = new DatagramSocket(port)) {
            return true;
        } catch (IOException _) {
            return false;
        }
    }

    /** A node has little time to stop, so this does not wait for the instances' own timeouts. */
    @Override
    public void close() {
        unwatch.forEach(Runnable::run);
        executions.forEach(LocalExecution::abandon);
        if (!processes.isEmpty()) {
            publish(List.of());
            CompletableFuture.allOf(processes.values().stream()
                            .map(ManagedProcess::stop)
                            .toArray(CompletableFuture<?>[]::new))
                    .thenApply(_ -> true)
                    .completeOnTimeout(false, SHUTDOWN_SECONDS, TimeUnit.SECONDS)
                    .join();
            processes.values().forEach(ManagedProcess::abandon);
        }
        streams.close();
        volumes.close();
        network.close();
        runner.close();
        logs.close();
    }
}
