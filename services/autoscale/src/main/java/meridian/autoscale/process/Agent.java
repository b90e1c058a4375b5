package meridian.autoscale.process;

import java.io.IOException;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import meridian.autoscale.driver.InstanceStatus;
import meridian.autoscale.driver.InstanceStatus.Phase;
import meridian.base.Address;
import meridian.base.NodeId;
import meridian.cluster.ClusterMember;
import meridian.cluster.Job;
import meridian.cluster.JsonRow;
import meridian.cluster.Rpc;
import meridian.component.GatewayLoad;
import meridian.component.NodeContext;
import meridian.component.ServiceDirectory;
import meridian.server.Refusal;
import meridian.server.Tasks;

/** Runs the instances that are assigned to this node, and keeps the ready ones in the registry. */
public final class Agent implements AutoCloseable {
    /** The prefix of the fleets' keys, which continue with {@code REGION/TARGET}. */
    public static final String FLEETS = "fleets/";

    private static final Duration TIMEOUT = Duration.ofSeconds(1);
    private static final Duration IDLE_INTERVAL = Duration.ofHours(1);
    private static final long SHUTDOWN_SECONDS = 3;
    private static final int PORT_ATTEMPTS_MAX = 100;

    final NodeContext node;
    final ProcessConfig config;
    final ClientVariables clientVariables;
    private final String self;
    private final InstanceLogs logs;
    private final Map<String, ManagedProcess> processes = new ConcurrentSkipListMap<>();
    private final Map<String, Integer> ports = new ConcurrentHashMap<>();
    private final Rpc<Query, Report> reports;
    private final Rpc<String, Boolean> usage;
    private final List<Job> jobs = new CopyOnWriteArrayList<>();
    private final Runnable unwatch;
    private volatile List<ServiceDirectory.Registration> published = List.of();
    private volatile String publishError = "";
    private Map<String, Fleet> fleets = Map.of();
    private boolean caughtUp;

    record Query(String target, boolean withCpu) {}

    record Report(boolean enabled, int free, List<InstanceStatus> instances) {}

    public Agent(NodeContext node, ProcessConfig config) {
        this.node = node;
        this.config = config;
        this.clientVariables = new ClientVariables(node);
        this.self = node.cluster().self().node().name();
        this.logs = new InstanceLogs(node, config.logBytes());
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
        this.unwatch = node.state().watch(FLEETS, this::changed);
    }

    public InstanceLogs logs() {
        return logs;
    }

    public int instances() {
        return processes.size();
    }

    JsonRow<Fleet> fleet(String target) {
        return new JsonRow<>(node.state(), FLEETS + node.cluster().self().region() + "/" + target, Fleet.class);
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
        follow(fleet("").below());
        clientVariables.retain(processes.values().stream()
                .flatMap(each -> each.account().stream())
                .collect(Collectors.toSet()));
    }

    private synchronized void follow(Map<String, Fleet> current) {
        fleets = current;
        processes.values().removeIf(each -> each.phase() == Phase.STOPPED);
        ports.keySet().retainAll(processes.keySet());
        Set<String> wanted = new HashSet<>();
        fleets.forEach((target, fleet) -> own(fleet)
                .filter(each -> !each.stopping())
                .forEach(each -> {
                    wanted.add(each.id());
                    if (!processes.containsKey(each.id()) && processes.size() < config.instancesMax()) {
                        ManagedProcess process = new ManagedProcess(this, target, each.id(), fleet.specOf(each));
                        processes.put(each.id(), process);
                        process.start();
                    }
                }));
        processes.values().stream().filter(each -> !wanted.contains(each.id)).forEach(ManagedProcess::stop);
        logs.retain(Stream.concat(
                        fleets.keySet().stream(), processes.values().stream().map(each -> each.target))
                .collect(Collectors.toSet()));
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
                config.instancesMax() - processes.size(),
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

    Address address(int port) {
        return new Address(node.locality().host(), port);
    }

    /** Returns whether a gateway may still send requests to this port. One that is alive but slow to respond may. */
    boolean isInUse(int port) {
        Set<NodeId> alive = node.cluster().nodes(ClusterMember::isAlive);
        Map<NodeId, Boolean> used =
                usage.callEach(alive, address(port).toString(), TIMEOUT).join();
        return used.size() < alive.size() || used.containsValue(true);
    }

    /**
     * Chooses a port at random, because several nodes may share a machine, and so that a stale address rarely leads to
     * another service.
     */
    synchronized int assignPort(String instance) {
        ports.remove(instance);
        for (int i = 0; i < PORT_ATTEMPTS_MAX; i++) {
            int port = config.firstPort()
                    + node.environment().randomness().nextInt(config.lastPort() - config.firstPort() + 1);
            if (!ports.containsValue(port) && isFree(port)) {
                ports.put(instance, port);
                return port;
            }
        }
        throw new Refusal("no port from " + config.firstPort() + " to " + config.lastPort() + " is free");
    }

    private static boolean isFree(int port) {
        try (var _ = new ServerSocket(port)) {
            return true;
        } catch (IOException _) {
            return false;
        }
    }

    /** A node has little time to stop, so this does not wait for the instances' own timeouts. */
    @Override
    public void close() {
        unwatch.run();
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
        logs.close();
    }
}
