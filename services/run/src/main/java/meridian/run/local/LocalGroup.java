package meridian.run.local;

import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import meridian.base.Formats;
import meridian.base.NodeId;
import meridian.cluster.Cluster;
import meridian.cluster.ClusterMember;
import meridian.cluster.JsonRow;
import meridian.cluster.Table;
import meridian.component.NodeContext;
import meridian.run.InstanceGroup;
import meridian.run.InstanceSet;
import meridian.run.InstanceStatus;
import meridian.run.InstanceStatus.Phase;
import meridian.run.ProcessTemplate;
import org.jspecify.annotations.Nullable;

/** Assigns instances to the nodes of this region. Their {@link Agent}s do the rest. */
final class LocalGroup implements InstanceGroup {
    private final NodeContext node;
    private final Agent agent;
    private final String name;
    private final ProcessTemplate spec;
    private final Optional<ProcessTemplate> canary;
    private final JsonRow<Fleet> row;
    private Fleet fleet = Fleet.EMPTY;
    private @Nullable FleetPlan plan;
    private int desired;

    LocalGroup(NodeContext node, Agent agent, String name, InstanceSet wanted) {
        this.node = node;
        this.agent = agent;
        this.name = name;
        this.spec = wanted.process();
        this.canary = Optional.ofNullable(wanted.canary());
        this.row = agent.fleet(wanted.region(), name);
    }

    @Override
    public Observation observe(boolean withCpu) {
        fleet = row.get().orElse(Fleet.EMPTY);
        Cluster cluster = node.cluster();
        List<ClusterMember> members = cluster.members().stream()
                .filter(each -> each.site().region().equals(cluster.self().region()) && !cluster.isDown(each))
                .toList();

        Map<NodeId, Agent.Report> reports = agent.reports(
                members.stream()
                        .filter(ClusterMember::isAlive)
                        .map(ClusterMember::node)
                        .toList(),
                new Agent.Query(name, withCpu, Capacity.neededBy(spec).max(Capacity.neededBy(canary.orElse(spec)))));

        VolumePlacement placement = agent.volumes.placement(spec);
        Map<String, FleetPlan.Host> hosts = new HashMap<>();
        for (ClusterMember member : members) {
            Agent.Report report = reports.getOrDefault(member.node(), new Agent.Report(true, 0, List.of()));
            if (report.enabled()) {
                String host = member.node().name();
                // An instance leaves a member when its volume does.
                boolean isDraining = member.draining() && !placement.node().equals(Optional.of(host));
                int free = isDraining || !placement.allows(host) ? 0 : report.free();
                hosts.put(host, new FleetPlan.Host(member.site(), isDraining, free));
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
        Optional<Notice> notice = placement.notice(hosts.keySet()).or(() -> notice(current, shown));
        return new Observation(current.active().size(), ready, cpu(shown), notice, shown);
    }

    private static OptionalDouble cpu(List<InstanceStatus> instances) {
        return instances.isEmpty()
                ? OptionalDouble.of(0)
                : instances.stream()
                        .flatMap(each -> Stream.ofNullable(each.cpuPercent()))
                        .mapToDouble(Double::doubleValue)
                        .reduce(Double::sum);
    }

    private Optional<Notice> notice(FleetPlan current, List<InstanceStatus> instances) {
        Optional<InstanceStatus> crashing = InstanceStatus.firstCrashing(instances);
        if (crashing.isPresent()) {
            return crashing.map(
                    each -> new Notice(Notice.Type.CRASH_LOOP, each.id() + " on " + each.node() + ": " + each.error()));
        }
        if (!current.canaries().isEmpty()) {
            return Optional.of(new Notice(Notice.Type.UPDATING, "one instance tries a new release"));
        }
        if (current.awaitsStop()) {
            return Optional.of(new Notice(Notice.Type.UPDATING, "the old instances stop before new ones start"));
        }
        // A canary of the wanted version is not a further instance.
        boolean lacksCanary = canary.isPresent()
                && (!canary.get().equals(spec) || current.active().isEmpty());
        if ((current.active().size() < desired || lacksCanary)
                && !current.hasCapacity()
                && current.active().size() == fleet.assignments().size()) {
            return Optional.of(new Notice(
                    Notice.Type.NO_ROOM,
                    "no node of the region has room for an instance; see instances-max, memory-max and cpus-max in autoscale.process"
                            + (spec.application().isEmpty() ? "" : ", and the application's quota")));
        }
        if (current.outdated().isEmpty()) {
            return Optional.empty();
        }
        return Optional.of(new Notice(
                Notice.Type.UPDATING, Formats.count(current.outdated().size(), "instance") + " to replace"));
    }

    @Override
    public void scale(int size, int max, Consumer<Consumer<Table.Txn>> fence) {
        desired = size;
        Fleet next = Objects.requireNonNull(plan)
                .next(
                        size,
                        // A service has its replacement ready before an instance stops, also at its maximum, unless it
                        // stops first.
                        max + (spec.application().isEmpty() ? 0 : 1),
                        this::newId);
        if (!next.equals(fleet)) {
            fence.accept(txn -> row.put(txn, next));
        }
    }

    private String newId() {
        while (true) {
            String id = name + "-"
                    + HexFormat.of().toHexDigits(node.environment().randomness().nextLong(), 8);
            if (agent.network.isFree(id)) {
                return id;
            }
        }
    }
}
