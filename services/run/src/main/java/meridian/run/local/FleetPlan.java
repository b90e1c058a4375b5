package meridian.run.local;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Stream;
import meridian.cluster.Site;
import meridian.run.InstanceStatus.Phase;
import meridian.run.ProcessTemplate;
import meridian.run.local.Fleet.Assignment;

/** Computes the next {@link Fleet}. It replaces one instance at a time, and never exceeds the maximum for that. A canary is one further instance, which counts for no size.
 *
 * <p>A version that stops first never runs beside another one, and the fleet then has no more instances than its size.
 */
final class FleetPlan {
    private final Map<Integer, ProcessTemplate> specs;
    private final int version;
    private final Map<String, Host> hosts;
    private final Map<String, Phase> phases;
    private final Map<String, Integer> free = new TreeMap<>();
    private final List<Assignment> all;
    private final OptionalInt canaryVersion;
    private final List<Assignment> canaries = new ArrayList<>();
    private final int sizeMin;

    /** @param free 0 if it is draining, or has not responded */
    record Host(Site site, boolean draining, int free) {}

    /**
     * @param hosts by name; the instances of all other nodes are lost
     * @param phases of the instances that were reported, assigned or not
     */
    FleetPlan(
            Fleet fleet,
            ProcessTemplate spec,
            Optional<ProcessTemplate> canary,
            Map<String, Host> hosts,
            Map<String, Phase> phases) {
        this.specs = new TreeMap<>(fleet.specs());
        this.version = versionOf(spec);
        // The first release of a service is its own canary.
        this.sizeMin = canary.filter(spec::equals).isPresent() ? 1 : 0;
        this.canaryVersion = canary.stream()
                .filter(each -> !each.equals(spec))
                .mapToInt(this::versionOf)
                .findFirst();
        this.hosts = hosts;
        this.phases = phases;
        hosts.forEach((name, host) -> free.put(name, host.free));
        this.all = new ArrayList<>(fleet.assignments());
        all.removeIf(each -> !hosts.containsKey(each.node()) || phases.get(each.id()) == Phase.STOPPED);
        all.stream()
                .filter(each -> !each.stopping() && canaryVersion.equals(OptionalInt.of(each.version())))
                .forEach(canaries::add);
        all.removeAll(canaries);
    }

    private int versionOf(ProcessTemplate spec) {
        int found = specs.keySet().stream()
                .filter(each -> spec.equals(specs.get(each)))
                .findFirst()
                .orElse(specs.keySet().stream().reduce(0, Math::max) + 1);
        specs.put(found, spec);
        return found;
    }

    Fleet next(int wanted, int limit, Supplier<String> newId) {
        int size = Math.max(sizeMin, wanted);
        int max = stopsFirst() ? size : limit;
        if (stopsFirst()) {
            active().stream().filter(each -> each.version() != version).forEach(this::stop);
        }
        outdated().stream().filter(this::isFailing).forEach(this::stop);
        if (size < max
                && running() == size
                && outdated().isEmpty()
                && all.stream().allMatch(this::isReady)) {
            rebalance();
        }
        while (active().size() > withSurge(size, max)) {
            stop(Collections.min(
                    active(),
                    Comparator.comparing(this::isReady)
                            .thenComparing(each -> !isOutdated(each))
                            .thenComparing(Assignment::node, crowding().reversed())));
        }
        outdated().stream()
                .min(Comparator.comparing(this::isReady))
                .filter(next -> canReplace(next, size, max))
                .ifPresent(this::stop);
        while (active().size() < withSurge(size, max) && running() < max && hasCapacity() && !awaitsStop()) {
            String node = bestHost().orElseThrow();
            free.merge(node, -1, Integer::sum);
            all.add(new Assignment(newId.get(), node, versionToStart(), false, false));
        }
        canaries.replaceAll(each -> host(each.node()).draining ? each.stopped() : each);
        if (canaryVersion.isPresent() && canaries.isEmpty()) {
            bestHost()
                    .ifPresent(node ->
                            canaries.add(new Assignment(newId.get(), node, canaryVersion.getAsInt(), false, false)));
        }
        List<Assignment> assignments =
                Stream.concat(all.stream(), canaries.stream()).toList();
        specs.keySet().retainAll(assignments.stream().map(Assignment::version).toList());
        return new Fleet(assignments, specs);
    }

    /** Returns whether the wanted version stops first, or one that still runs does. So a rollback from it does too. */
    private boolean stopsFirst() {
        return stopsFirst(version) || all.stream().anyMatch(each -> stopsFirst(each.version()));
    }

    private boolean stopsFirst(int number) {
        return Objects.requireNonNull(specs.get(number)).spec().stopsFirst();
    }

    /** Returns whether no instance may start until those of other versions have ended. */
    boolean awaitsStop() {
        return stopsFirst() && all.stream().anyMatch(each -> each.version() != version);
    }

    /** Until the new version has a ready instance it gets only one, and further capacity comes from an older one that works. */
    private int versionToStart() {
        boolean onTrial = !hasReady(version) && active().stream().anyMatch(each -> each.version() == version);
        return outdated().stream()
                .filter(each -> onTrial && isReady(each))
                .mapToInt(Assignment::version)
                .max()
                .orElse(version);
    }

    private boolean hasReady(int wanted) {
        return active().stream().anyMatch(each -> each.version() == wanted && isReady(each));
    }

    /** Whether no instance of its version works. */
    private boolean isFailing(Assignment each) {
        return phases.containsKey(each.id()) && !isReady(each) && !hasReady(each.version());
    }

    private void rebalance() {
        bestHost()
                .flatMap(best -> active().stream()
                        .filter(each -> domain(each.node()).equals(domain(best))
                                ? onNode(each.node()) > onNode(best) + 1
                                : inDomainOf(each.node()) > inDomainOf(best) + 1)
                        .max(Comparator.comparing(Assignment::node, crowding())))
                .ifPresent(each -> all.set(all.indexOf(each), each.moved()));
    }

    private Optional<String> bestHost() {
        return free.keySet().stream()
                .filter(each -> free.getOrDefault(each, 0) > 0)
                .min(crowding().thenComparingInt(each -> -free.getOrDefault(each, 0)));
    }

    /** Of nodes, by the instances that will stay. */
    private Comparator<String> crowding() {
        return Comparator.comparingLong(this::inDomainOf).thenComparingLong(this::onNode);
    }

    private int withSurge(int size, int max) {
        return size == 0 || outdated().isEmpty() ? size : Math.min(max, size + 1);
    }

    /**
     * Returns whether an outdated instance may stop now.
     *
     * <p>For example, three old instances are ready, and the size is 3. With a maximum of 4, a new instance starts beside them. Once it is ready there are four, so one old instance is spare. If an old one fails its health checks meanwhile, three others are ready, and it stops since it serves nothing. With a maximum of 3 no new instance can start, so an old one stops first, but only while all are ready.
     */
    private boolean canReplace(Assignment old, int size, int max) {
        long ready = active().stream().filter(this::isReady).count();
        boolean hasSpare = ready > size;
        boolean oldServesNothing = ready == size && !isReady(old);
        // If all nodes are full, stopping frees a slot, unless that is on a node which is being drained.
        boolean onlyStoppingMakesRoom = hasCapacity() ? ready >= max : !host(old.node()).draining;
        boolean mustReplaceInPlace = onlyStoppingMakesRoom && ready == running();
        return hasSpare || oldServesNothing || mustReplaceInPlace;
    }

    boolean hasCapacity() {
        return free.values().stream().anyMatch(slots -> slots > 0);
    }

    List<Assignment> active() {
        return all.stream().filter(each -> !each.stopping()).toList();
    }

    List<Assignment> canaries() {
        return canaries;
    }

    List<Assignment> outdated() {
        return active().stream().filter(this::isOutdated).toList();
    }

    boolean isReady(Assignment each) {
        return phases.get(each.id()) == Phase.READY;
    }

    /** Includes the former instances of a node that has returned. */
    private long running() {
        return Stream.concat(
                        all.stream().map(Assignment::id),
                        phases.keySet().stream().filter(id -> phases.get(id) != Phase.STOPPED))
                .filter(id -> canaries.stream().noneMatch(each -> each.id().equals(id)))
                .distinct()
                .count();
    }

    private boolean isOutdated(Assignment each) {
        return each.version() != version || each.misplaced() || host(each.node()).draining;
    }

    private long onNode(String node) {
        return staying().filter(node::equals).count();
    }

    private long inDomainOf(String node) {
        return staying().map(this::domain).filter(domain(node)::equals).count();
    }

    private Stream<String> staying() {
        return active().stream().filter(each -> !isOutdated(each)).map(Assignment::node);
    }

    private String domain(String node) {
        return host(node).site.failureDomain();
    }

    private Host host(String node) {
        return Objects.requireNonNull(hosts.get(node));
    }

    private void stop(Assignment each) {
        all.set(all.indexOf(each), each.stopped());
    }
}
