package meridian.deploy.rollout;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiPredicate;
import java.util.stream.Stream;
import meridian.autoscale.ServicePolicy;
import meridian.autoscale.ServiceTarget;
import meridian.deploy.spec.Programs;
import meridian.deploy.spec.Service;
import meridian.deploy.state.Release;
import meridian.deploy.state.Rollout;
import meridian.run.GroupName;
import meridian.run.InstanceSet;

/** Says what each region runs at each stage of the rollout from one release to the next. */
public record ReleaseChange(String application, Release old, Release next) {
    /** Returns the services whose instances or sizes change. */
    Map<String, Service> changed() {
        return select((before, after) -> !before.process().equals(after.process())
                || !before.policy().equals(after.policy())
                || !before.regions().equals(after.regions()));
    }

    /** Returns the services that get new instances. */
    Map<String, Service> replaced() {
        return select((before, after) -> !before.process().equals(after.process()));
    }

    /** Returns the services whose release command is due. */
    Map<String, Service> withCommand() {
        Map<String, Service> due = select((before, after) ->
                !before.process().equals(after.process()) || !before.before().equals(after.before()));
        due.values().removeIf(service -> service.before().isEmpty());
        return due;
    }

    /** Returns the new services that a release command waits for, such as its database. */
    private Map<String, Service> neededByCommands() {
        Map<String, Service> needed = select((_, _) -> false);
        needed.keySet()
                .retainAll(withCommand().keySet().stream()
                        .flatMap(name -> next.programs().startedBefore(name).stream())
                        .toList());
        return needed;
    }

    private Map<String, Service> select(BiPredicate<Service, Service> differs) {
        Map<String, Service> services = new LinkedHashMap<>(next.programs().services());
        services.entrySet()
                .removeIf(each -> previous(each.getKey())
                        .filter(before -> !differs.test(before, each.getValue()))
                        .isPresent());
        return services;
    }

    Optional<Service> previous(String service) {
        return Optional.ofNullable(old.programs().services().get(service));
    }

    /** Returns whether the service's two versions must not run beside each other. */
    boolean stopsFirst(String service) {
        return previous(service).isPresent()
                && Stream.of(old, next)
                        .map(release -> release.programs().services().get(service))
                        .anyMatch(version ->
                                version != null && version.process().spec().stopsFirst());
    }

    /** Returns the regions of the changed services, in the order of the rollout. */
    List<String> regions() {
        return changed().values().stream()
                .flatMap(service -> service.regions().stream())
                .distinct()
                .toList();
    }

    static Optional<String> canaryRegion(Service service, Rollout rollout) {
        return service.regions().stream()
                .filter(region -> !rollout.skipped().contains(region))
                .findFirst();
    }

    /** Returns the targets of an application that has no rollout. */
    public static List<ServiceTarget> targets(String application, Programs programs) {
        return programs.services().entrySet().stream()
                .map(each -> new ServiceTarget(
                        new GroupName(application, each.getKey()).toString(),
                        each.getValue().policy(),
                        each.getValue().regions().stream()
                                .map(region ->
                                        InstanceSet.of(region, each.getValue().process()))
                                .toList()))
                .toList();
    }

    /** Services and regions that the next release lacks stay until it has succeeded. */
    List<ServiceTarget> targets(Rollout rollout) {
        Map<String, ServiceTarget> targets = new TreeMap<>();
        targets(application, old.programs()).forEach(each -> targets.put(each.name(), each));
        Map<String, Service> due = switch (rollout.stage()) {
            case COMMANDS -> neededByCommands();
            case ROLLBACK -> Map.of();
            case CANARY, REGIONS, ROUTES -> changed();
        };
        due.forEach(
                (name, service) -> target(name, service, rollout).ifPresent(each -> targets.put(each.name(), each)));
        return List.copyOf(targets.values());
    }

    /** A service that must not run twice leaves its region when it starts in another. */
    private boolean hasMovedAway(String name, Service service, Rollout rollout) {
        return service.near() != null && stopsFirst(name) && rollout.updated().containsAll(service.regions());
    }

    /** Returns nothing while a new service runs nowhere. */
    private Optional<ServiceTarget> target(String name, Service service, Rollout rollout) {
        Service before = old.programs().services().get(name);
        Set<String> regions = new LinkedHashSet<>(service.regions());
        if (before != null) {
            regions.addAll(before.regions());
        }

        List<InstanceSet> sets = new ArrayList<>();
        for (String region : regions) {
            boolean isUpdated =
                    service.regions().contains(region) && rollout.updated().contains(region);
            // The canary stays until its region's turn.
            boolean hasCanary = replaced().containsKey(name)
                    && canaryRegion(service, rollout).equals(Optional.of(region));
            boolean hasOld = before != null && before.regions().contains(region);
            if (isUpdated) {
                sets.add(InstanceSet.of(region, service.process()));
            } else if (hasCanary && (!hasOld || stopsFirst(name))) {
                // No old instance runs beside it, so the whole region is the canary.
                sets.add(new InstanceSet(region, service.process(), service.process()));
            } else if (before != null && hasOld && !hasMovedAway(name, service, rollout)) {
                sets.add(new InstanceSet(region, before.process(), hasCanary ? service.process() : null));
            }
        }
        if (sets.isEmpty()) {
            return Optional.empty();
        }

        ServicePolicy policy =
                before != null && rollout.stage() == Rollout.Stage.CANARY ? before.policy() : service.policy();
        return Optional.of(new ServiceTarget(new GroupName(application, name).toString(), policy, sets));
    }
}
