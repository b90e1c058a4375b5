package meridian.autoscale.process;

import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import meridian.autoscale.driver.Condition;
import meridian.autoscale.driver.Driver;
import meridian.autoscale.driver.InstanceStatus;
import meridian.autoscale.driver.InstanceStatus.Phase;
import meridian.autoscale.policy.Signal;
import meridian.autoscale.spec.ProcessTemplate;
import meridian.autoscale.spec.Target;
import meridian.base.NodeId;
import meridian.cluster.Cluster;
import meridian.cluster.ClusterMember;
import meridian.cluster.JsonRow;
import meridian.component.Formats;
import meridian.component.NodeContext;
import org.jspecify.annotations.Nullable;

/** Assigns instances to the nodes of this region. Their {@link Agent}s do the rest. */
public final class ProcessDriver implements Driver {
    private final NodeContext node;
    private final Agent agent;
    private final Target target;
    private final ProcessTemplate spec;
    private final Optional<ProcessTemplate> canary;
    private final JsonRow<Fleet> row;
    private Fleet fleet = Fleet.EMPTY;
    private @Nullable FleetPlan plan;
    private int desired;

    public ProcessDriver(
            NodeContext node, Agent agent, Target target, ProcessTemplate spec, Optional<ProcessTemplate> canary) {
        this.canary = canary;
        this.node = node;
        this.agent = agent;
        this.target = target;
        this.spec = spec;
        this.row = agent.fleet(target.name());
    }

    @Override
    public Observation observe() {
        fleet = row.get().orElse(Fleet.EMPTY);
        Cluster cluster = node.cluster();
        List<ClusterMember> members = cluster.members().stream()
                .filter(each -> each.site().region().equals(cluster.self().region()) && !cluster.isDown(each))
                .toList();
        boolean withCpu = target.policy().signals().stream().anyMatch(each -> each.type() == Signal.Type.CPU);
        Map<NodeId, Agent.Report> reports = agent.reports(
                members.stream()
                        .filter(ClusterMember::isAlive)
                        .map(ClusterMember::node)
                        .toList(),
                new Agent.Query(
                        target.name(), withCpu, Capacity.neededBy(spec).max(Capacity.neededBy(canary.orElse(spec)))));

        Map<String, FleetPlan.Host> hosts = new HashMap<>();
        for (ClusterMember member : members) {
            Agent.Report report = reports.getOrDefault(member.node(), new Agent.Report(true, 0, List.of()));
            if (report.enabled()) {
                hosts.put(
                        member.node().name(),
                        new FleetPlan.Host(member.site(), member.draining(), member.draining() ? 0 : report.free()));
            }
        }
        Map<String, InstanceStatus> instances = new TreeMap<>();
        reports.values().forEach(report -> report.instances().forEach(each -> instances.put(each.id(), each)));
        FleetPlan current = new FleetPlan(
                fleet,
                spec,
                canary,
                hosts,
                instances.values().stream().collect(Collectors.toMap(InstanceStatus::id, InstanceStatus::phase)));
        plan = current;

        Stream.concat(current.active().stream(), current.canaries().stream())
                .forEach(each -> instances.putIfAbsent(
                        each.id(), InstanceStatus.withoutProcess(each.id(), each.node(), Phase.PENDING)));
        List<InstanceStatus> shown = instances.values().stream()
                .filter(each -> each.phase() != Phase.STOPPED)
                .toList();
        int ready = (int) current.active().stream().filter(current::isReady).count();
        return new Observation(current.active().size(), ready, cpu(shown), condition(current, shown), shown);
    }

    private static OptionalDouble cpu(List<InstanceStatus> instances) {
        return instances.isEmpty()
                ? OptionalDouble.of(0)
                : instances.stream()
                        .flatMap(each -> Stream.ofNullable(each.cpuPercent()))
                        .mapToDouble(Double::doubleValue)
                        .reduce(Double::sum);
    }

    private Optional<Condition> condition(FleetPlan current, List<InstanceStatus> instances) {
        Optional<InstanceStatus> crashing = InstanceStatus.firstCrashing(instances);
        if (crashing.isPresent()) {
            return crashing.map(each ->
                    new Condition(Condition.State.CRASH_LOOP, each.id() + " on " + each.node() + ": " + each.error()));
        }
        if (!current.canaries().isEmpty()) {
            return Optional.of(new Condition(Condition.State.UPDATING, "one instance tries a new release"));
        }
        if ((current.active().size() < desired || canary.isPresent())
                && !current.hasCapacity()
                && current.active().size() == fleet.assignments().size()) {
            return Optional.of(new Condition(
                    Condition.State.QUOTA_EXCEEDED,
                    "no node of the region has room for an instance; see instances-max, memory-max and cpus-max in autoscale.process"
                            + (spec.application().isEmpty() ? "" : ", and the application's quota")));
        }
        return Optional.of(current.outdated().size())
                .filter(count -> count > 0)
                .map(count ->
                        new Condition(Condition.State.UPDATING, Formats.count(count, "instance") + " to replace"));
    }

    @Override
    public void apply(int size, Fence fence) {
        desired = size;
        Fleet next = Objects.requireNonNull(plan)
                .next(
                        size,
                        // A service has its replacement ready before an instance stops, also at its maximum.
                        target.policy().max() + (spec.application().isEmpty() ? 0 : 1),
                        () -> target.name() + "-"
                                + HexFormat.of()
                                        .toHexDigits(
                                                node.environment().randomness().nextLong(), 8));
        if (!next.equals(fleet)) {
            fence.commit(txn -> row.put(txn, next));
        }
    }
}
