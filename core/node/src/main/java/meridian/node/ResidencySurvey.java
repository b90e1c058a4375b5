package meridian.node;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import meridian.api.Declaration;
import meridian.base.Formats;
import meridian.base.NodeId;
import meridian.cluster.Residencies;
import meridian.cluster.ResidencyTable;
import meridian.cluster.ResourceId;
import meridian.cluster.Rpc;
import meridian.component.ComponentStatus;
import meridian.component.NodeContext;
import meridian.component.Problem;
import meridian.component.ResidencyReport;
import meridian.component.RunningComponent;

/** Serves the {@link ResidencyReport}, and warns while this node stores content that it must not. */
final class ResidencySurvey implements RunningComponent {
    static final String NAME = "residency";

    private static final Duration TIMEOUT = Duration.ofSeconds(10);
    private static final Duration INTERVAL = Duration.ofSeconds(5);

    private final NodeContext node;
    private final Map<String, RunningComponent> components;
    private final Rpc<Boolean, Stored> surveys;
    private volatile long violations;

    /** @param components those that store content of each resource */
    private record Stored(Map<ResourceId, Set<String>> components) {}

    ResidencySurvey(NodeContext node, Map<String, RunningComponent> components) {
        this.node = node;
        this.components = components;
        this.surveys = node.cluster().rpc(Rpc.Spec.bulk("stored-resources", Boolean.class, Stored.class), _ -> {
            node.residencies().catchUp();
            return stored();
        });
        node.api().forRoot().read(ResidencyReport.CALL, (_, _) -> report());
        node.residencies().onChange(node.jobs().every("check", INTERVAL, this::check)::trigger);
        node.metrics()
                .observe(() -> this)
                .gauge(
                        "meridian.residency.violations",
                        "Resources of which this node stores content against their residency",
                        each -> each.violations);
    }

    private Stored stored() {
        ResidencyTable table = node.residencies().table();
        Map<ResourceId, Set<String>> found = new TreeMap<>();
        components.forEach((name, component) -> component
                .storedResources()
                .forEach(id -> found.computeIfAbsent(table.ownerOf(id), _ -> new TreeSet<>())
                        .add(name)));
        return new Stored(found);
    }

    private ResidencyReport[] report() {
        Map<NodeId, Map<ResourceId, Set<String>>> stored = new HashMap<>();
        surveys.callAll(true, TIMEOUT).join().forEach((member, found) -> stored.put(member, found.components));
        return ResidencyReport.of(node.residencies().table(), Declaration.sites(node.cluster()), stored)
                .toArray(ResidencyReport[]::new);
    }

    private void check() {
        Residencies residencies = node.residencies();
        violations = residencies.table().restricted().stream().allMatch(residencies::allowsHere)
                ? 0
                : stored().components.keySet().stream()
                        .filter(id -> !residencies.allowsHere(id))
                        .count();
    }

    /** The status needs no login, so it names no resource. */
    @Override
    public Optional<ComponentStatus> status() {
        long count = violations;
        String summary = "stores " + Formats.count(count, "resource") + " that must be in other regions";
        return count == 0
                ? Optional.empty()
                : Optional.of(new ComponentStatus(ComponentStatus.State.READY, summary)
                        .with(Problem.warning(
                                        node.locality().id() + " " + summary,
                                        "It erases its copies once the nodes in the allowed regions have theirs.")
                                .with("meridian region residency", "shows which")));
    }

    @Override
    public void close() {
        node.jobs().close();
    }
}
