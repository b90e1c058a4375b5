package meridian.node;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import meridian.access.Authorizer;
import meridian.cluster.Cluster;
import meridian.cluster.ClusterMember;
import meridian.cluster.Rpc;
import meridian.component.ComponentStatus;
import meridian.component.FaultTolerance;
import meridian.component.Impact;
import meridian.component.ImpactReport;
import meridian.component.NodeContext;
import meridian.component.RegionFailure;
import meridian.component.ResourceImpact;
import meridian.component.RunningComponent;
import meridian.server.Tasks;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Serves the {@link ImpactReport}, from {@link RunningComponent#regionImpact} of all components. */
final class ImpactSurvey implements RunningComponent {
    private static final Logger LOG = LoggerFactory.getLogger(ImpactSurvey.class);
    private static final Duration TIMEOUT = Duration.ofSeconds(4);

    private final Cluster cluster;
    private final Map<String, RunningComponent> components;
    private final Supplier<Map<String, ComponentStatus>> statuses;
    private final Rpc<Boolean, String[]> inUse;

    private CompletableFuture<List<ResourceImpact>> survey = CompletableFuture.completedFuture(List.of());

    ImpactSurvey(
            NodeContext node,
            Map<String, RunningComponent> components,
            Supplier<Map<String, ComponentStatus>> statuses) {
        this.cluster = node.cluster();
        this.components = components;
        this.statuses = statuses;
        this.inUse = cluster.rpc(
                Rpc.Spec.of("components-in-use", Boolean.class, String[].class),
                _ -> names(state -> state != ComponentStatus.State.DISABLED && state != ComponentStatus.State.IDLE)
                        .toArray(String[]::new));
        node.api().forAllUsers().local(ImpactReport.CALL, (request, _) -> report(request.user()));
    }

    CompletableFuture<FaultTolerance> faultTolerance() {
        return survey().thenApply(resources -> FaultTolerance.of(cluster.members(), resources));
    }

    private ImpactReport report(Authorizer user) {
        List<ClusterMember> members = cluster.members();
        List<String> regions = members.stream()
                .map(member -> member.site().region())
                .filter(region -> !region.isEmpty())
                .distinct()
                .sorted()
                .toList();
        if (members.stream()
                .anyMatch(member -> member.isAlive() && member.site().region().isEmpty())) {
            return ImpactReport.unknown(regions, "a member has not reported its region");
        }
        List<ResourceImpact> resources = regions.size() < 2 ? List.of() : survey().join();
        Predicate<ResourceImpact> visible = each -> each.visibleTo().test(user);
        List<ImpactReport.Group> groups = new ArrayList<>();
        for (String region : regions) {
            RegionFailure failure = new RegionFailure(region, members, resources, visible);
            resources.stream()
                    .filter(visible)
                    .collect(Collectors.groupingBy(
                            each -> each.impact().apply(failure),
                            LinkedHashMap::new,
                            Collectors.mapping(ResourceImpact::name, Collectors.toList())))
                    .forEach((impact, names) -> groups.add(new ImpactReport.Group(region, impact, names)));
        }
        groups.sort(Comparator.comparing(ImpactReport.Group::region)
                .thenComparing(group -> group.impact().isNone()));
        return new ImpactReport(groups);
    }

    /** Every user can request it, so concurrent requests share one. */
    private synchronized CompletableFuture<List<ResourceImpact>> survey() {
        if (survey.isDone()) {
            List<CompletableFuture<List<ResourceImpact>>> parts = new ArrayList<>();
            components.forEach((name, component) -> parts.add(check("component " + name, component::regionImpact)));
            parts.add(check("components of other nodes", this::usedElsewhere));
            survey = Tasks.supply(() -> parts.stream()
                    .flatMap(part -> part.join().stream())
                    .sorted(Comparator.comparing(ResourceImpact::name))
                    .toList());
        }
        return survey;
    }

    /** The error is only logged, because it may name resources. */
    private CompletableFuture<List<ResourceImpact>> check(String name, Callable<List<ResourceImpact>> work) {
        ExecutorService thread = Executors.newThreadPerTaskExecutor(Tasks.virtualThreads("impact-check"));
        CompletableFuture<List<ResourceImpact>> result = Tasks.supply(work, thread);
        thread.shutdown();

        return result.orTimeout(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS).exceptionally(error -> {
            LOG.debug("Failed to check {}", name, error);
            thread.shutdownNow();
            return List.of(unknown(name, "the check failed or timed out"));
        });
    }

    private List<ResourceImpact> usedElsewhere() {
        List<String> used = inUse.callAll(true, TIMEOUT.dividedBy(2)).join().values().stream()
                .flatMap(Stream::of)
                .toList();
        return names(ComponentStatus.State.DISABLED::equals)
                .filter(used::contains)
                .map(name -> unknown("component " + name, "it is disabled"))
                .toList();
    }

    private Stream<String> names(Predicate<ComponentStatus.State> wanted) {
        return statuses.get().entrySet().stream()
                .filter(each -> wanted.test(each.getValue().state()))
                .map(Map.Entry::getKey);
    }

    private ResourceImpact unknown(String name, String reason) {
        return new ResourceImpact(
                name,
                _ -> true,
                _ -> Impact.unknown(reason + " on " + cluster.self().node()));
    }

    @Override
    public void close() {}
}
