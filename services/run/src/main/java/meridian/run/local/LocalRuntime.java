package meridian.run.local;

import static meridian.server.Refusal.Code.REFUSED;

import java.time.Duration;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionException;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import meridian.base.NodeId;
import meridian.cluster.Cluster;
import meridian.cluster.ClusterMember;
import meridian.cluster.Rpc;
import meridian.cluster.Table;
import meridian.component.NodeContext;
import meridian.run.Execution;
import meridian.run.GroupName;
import meridian.run.Image;
import meridian.run.InstanceGroup;
import meridian.run.InstanceSet;
import meridian.run.InstanceUsage;
import meridian.run.Logs;
import meridian.run.ProcessRuntime;
import meridian.run.ProcessTemplate;
import meridian.run.Quotas;
import meridian.run.ReleaseProcess;
import meridian.run.Streams;
import meridian.run.Volumes;
import meridian.server.Refusal;
import meridian.server.Tasks;

/** Runs processes on the nodes' own machines. Each node's {@link Agent} starts its part of them. */
public final class LocalRuntime implements ProcessRuntime, AutoCloseable {
    /** The prefix of the rows that say which instances run. */
    static final String FLEETS = "fleets/";

    /** The prefixes of all rows that describe the nodes' machines, and that a restored cluster must lack. */
    public static final List<String> NOT_RESTORED =
            List.of(FLEETS, VolumeRows.COPIES, VolumeRows.KEPT, VolumeRows.DISCARDS);

    private static final Duration TIMEOUT = Duration.ofSeconds(1);
    private static final Duration PROCESSES_TIMEOUT = Duration.ofSeconds(2);
    private static final Duration PIN_TIMEOUT = Duration.ofMinutes(9);

    private final NodeContext node;
    private final Agent agent;
    private final Rpc<Boolean, Capacity> capacities;
    private final Rpc<String, Image> pin;
    private final Rpc<String, Boolean> hasProcesses;
    private final Rpc<String, InstanceUsage[]> usage;

    /** @param applicationOfTarget returns the application whose file declares a target, for the residency of its output */
    public LocalRuntime(
            NodeContext node, ProcessConfig config, Function<String, Optional<String>> applicationOfTarget) {
        this.node = node;
        this.agent = new Agent(node, config, new InstanceLogs(node, config.logBytes(), applicationOfTarget));

        // Most calls have the names under which nodes of version 1.0.0 serve them.
        Cluster cluster = node.cluster();
        this.capacities =
                cluster.rpc(Rpc.Spec.of("autoscale-capacity", Boolean.class, Capacity.class), _ -> agent.capacity());
        this.pin = cluster.rpc(
                Rpc.Spec.of("run-pin-image", String.class, Image.class),
                image -> Refusal.unlessStopping(() -> agent.runner.pin(image)));
        var _ = cluster.rpc(
                Rpc.Spec.of("deploy-pin-image", String.class, String.class),
                image -> Refusal.unlessStopping(() -> agent.runner.pin(image)).reference());
        this.usage = cluster.rpc(
                Rpc.Spec.bulk("run-usage", String.class, InstanceUsage[].class),
                application -> agent.usageOf(application).toArray(InstanceUsage[]::new));
        this.hasProcesses = cluster.rpc(
                Rpc.Spec.of("deploy-has-processes", String.class, Boolean.class),
                application -> !agent.templatesOf(application).isEmpty());
    }

    @Override
    public InstanceGroup instances(GroupName group, InstanceSet wanted) {
        return new LocalGroup(node, agent, group.toString(), wanted);
    }

    @Override
    public void deleteInstances(Table.Txn txn, GroupName group, String region) {
        agent.fleet(region, group.toString()).delete(txn);
    }

    @Override
    public Execution startRun(
            GroupName group,
            String id,
            ProcessTemplate template,
            boolean hasStream,
            Duration lease,
            BooleanSupplier confirm) {
        return agent.execute(group.toString(), id, template, hasStream, lease, confirm);
    }

    @Override
    public Duration timeToEnd(Duration lease) {
        return LocalExecution.timeToEnd(lease);
    }

    @Override
    public Map<NodeId, Integer> freeSlots(Collection<NodeId> nodes, ProcessTemplate template) {
        String group = template.application()
                .map(each -> GroupName.allOf(each).toString())
                .orElse("");
        Map<NodeId, Integer> slots = new HashMap<>();
        agent.reports(nodes, new Agent.Query(group, false, Capacity.neededBy(template)))
                .forEach((member, report) -> slots.put(member, report.free()));
        return slots;
    }

    @Override
    public boolean hasRoom(ProcessTemplate template) {
        return agent.hasRoom(template);
    }

    @Override
    public boolean hasProcesses(String application) {
        return hasProcesses.callAll(application, PROCESSES_TIMEOUT).join().containsValue(true);
    }

    @Override
    public List<InstanceUsage> usageOf(String application) {
        return usage.callAll(application, PROCESSES_TIMEOUT).join().values().stream()
                .flatMap(Stream::of)
                .toList();
    }

    /** A region with a node that does not respond is not checked: its outage must not block releases. */
    @Override
    public Optional<String> fitProblem(String region, Demand demand) {
        Set<NodeId> members = node.cluster().nodes(each -> each.site().region().equals(region));
        Collection<Capacity> known =
                capacities.callEach(members, true, TIMEOUT).join().values();
        if (known.size() < members.size()) {
            return Optional.empty();
        }
        Fit fit = new Fit(region, known);
        demand.others().forEach(fit::reserve);
        Optional<String> problem = fit.problem(demand.instances(), demand.runs());
        if (problem.isPresent() || demand.quota().isEmpty()) {
            return problem;
        }
        return Fit.ofQuota(region, known, demand.quota().get()).problem(demand.instances(), demand.runs());
    }

    @Override
    public void requireNoCredentials(ProcessTemplate template) {
        Set<String> credentials = new HashSet<>();
        if (template.account() != null) {
            credentials.addAll(agent.clientVariables.namesOfCredentials());
        }
        if (template instanceof ReleaseProcess process) {
            credentials.addAll(process.origin().secrets().keySet());
        }
        Expansion.requireNoCredentials(template.spec(), credentials);
    }

    /** It asks a node that has a container runtime, preferably this one. */
    @Override
    public Image pinImage(String image) {
        Cluster cluster = node.cluster();
        NodeId resolver =
                capacities.callEach(cluster.nodes(ClusterMember::isAlive), true, TIMEOUT).join().entrySet().stream()
                        .filter(each -> each.getValue().containers())
                        .map(Map.Entry::getKey)
                        .min(Comparator.comparing(
                                each -> !each.equals(cluster.self().node())))
                        .orElseThrow(() -> new Refusal(REFUSED, "No node can run images: " + Fit.IMAGES_NEED + "."));
        try {
            return pin.call(resolver, image, PIN_TIMEOUT).join();
        } catch (CompletionException e) {
            throw new Refusal(REFUSED, "Failed to resolve the image on " + resolver + ": " + Tasks.messageOf(e), e);
        }
    }

    @Override
    public void retainBuiltImages(Supplier<Set<String>> used) throws InterruptedException {
        agent.runner.retainBuilt(used);
    }

    @Override
    public Map<NodeId, String> isolationGaps() {
        return agent.network.gaps();
    }

    @Override
    public Logs logs() {
        return agent.logs();
    }

    @Override
    public Volumes volumes() {
        return agent.volumes;
    }

    @Override
    public Streams streams() {
        return agent.streams;
    }

    @Override
    public Quotas quotas() {
        return agent.quotas;
    }

    @Override
    public OnNode onThisNode() {
        return new OnNode(
                agent.config.enabled(),
                agent.config.user().isPresent(),
                agent.instances(),
                agent.templates(),
                agent.runner.gap());
    }

    @Override
    public void close() {
        agent.close();
    }
}
