package meridian.autoscale;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import meridian.autoscale.driver.Condition;
import meridian.cluster.ClusterMember;
import meridian.cluster.Job;
import meridian.cluster.Rpc;
import meridian.component.GatewayLoad;
import meridian.component.NodeContext;
import meridian.server.Tasks;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Takes over the targets of this region that have no live controller, and reaches the controllers on other nodes. */
final class Controllers implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Controllers.class);
    private static final Duration ACTIVE_INTERVAL = Duration.ofSeconds(1);
    private static final Duration IDLE_INTERVAL = Duration.ofHours(1);
    private static final Duration TIMEOUT = Duration.ofSeconds(2);

    /** Limits the rate of wake-ups, since unauthenticated clients of the gateway cause them. */
    private static final Duration WAKE_PAUSE = Duration.ofMillis(100);

    private final Resources resources;
    private final NodeContext node;
    private final String self;
    private final Map<String, Controller> own = new ConcurrentHashMap<>();
    private final Set<String> waking = ConcurrentHashMap.newKeySet();
    private final Rpc<Query, ScaleApi.Live> live;
    private final Rpc<String, Boolean> wake;
    private final Job job;
    private final Runnable unwatch;
    private volatile List<ScaleState.Entry> targets = List.of();

    private record Query(String target, boolean withChart) {}

    Controllers(Resources resources) {
        this.resources = resources;
        this.node = resources.node();
        this.self = resources.self().node().name();
        this.live = node.cluster()
                .rpc(
                        Rpc.Spec.bulk("autoscale-live", Query.class, ScaleApi.Live.class),
                        query -> Optional.ofNullable(own.get(query.target))
                                .map(controller -> controller.live(query.withChart))
                                .orElseGet(
                                        () -> ScaleApi.Live.of(Condition.State.PENDING, "the controller is starting")));
        this.wake = node.cluster().rpc(Rpc.Spec.of("autoscale-wake", String.class, Boolean.class), target -> {
            node.state().catchUp();
            Optional.ofNullable(own.get(target)).ifPresent(Controller::trigger);
            return true;
        });
        this.job = node.jobs().every("elect", IDLE_INTERVAL, this::elect);
        this.unwatch = node.state().watch(ScaleState.TARGETS, this::changed);
    }

    private void changed() {
        targets = resources.state().all();
        Set<String> services = targets.stream()
                .flatMap(each -> each.target().gatewayServices().stream())
                .collect(Collectors.toSet());
        node.services().find(GatewayLoad.class).ifPresent(gateway -> gateway.track(services, this::held));
        job.setInterval(targets.isEmpty() ? IDLE_INTERVAL : ACTIVE_INTERVAL);
        job.trigger();
    }

    private void held(String service) {
        if (waking.add(service)) {
            CompletableFuture.delayedExecutor(WAKE_PAUSE.toMillis(), TimeUnit.MILLISECONDS)
                    .execute(() -> waking.remove(service));
            Tasks.run(() -> targets.stream()
                    .filter(each -> each.target().gatewayServices().contains(service))
                    .forEach(this::wake));
        }
    }

    /** Starts a round in each of its regions now. */
    void wake(ScaleState.Entry target) {
        target.regions()
                .forEach(region -> controllerOf(target.name(), region)
                        .ifPresent(member -> wake.call(member.node(), target.name(), TIMEOUT)));
    }

    private Optional<ClusterMember> controllerOf(String target, String region) {
        return resources.state().rows(target, region).pool.get().flatMap(pool -> controllerOf(pool, region));
    }

    private Optional<ClusterMember> controllerOf(Pool pool, String region) {
        return liveMembers(region)
                .filter(each -> each.node().name().equals(pool.controller()))
                .findFirst();
    }

    private Stream<ClusterMember> liveMembers(String region) {
        return node.cluster().members().stream()
                .filter(each ->
                        each.site().region().equals(region) && !node.cluster().isDown(each));
    }

    private void elect() {
        Set<String> won =
                targets.stream().map(ScaleState.Entry::name).filter(this::claim).collect(Collectors.toSet());
        for (String target : List.copyOf(own.keySet())) {
            if (!won.contains(target)) {
                Objects.requireNonNull(own.remove(target)).close();
            }
        }
        won.forEach(target -> own.computeIfAbsent(target, _ -> new Controller(resources, target)));
    }

    /** Returns whether this node is the target's controller. Of several candidates, the first to commit wins. */
    private boolean claim(String target) {
        String region = resources.self().region();
        ScaleState.Rows rows = resources.state().rows(target, region);
        Optional<Pool> seen = rows.pool.get();
        if (seen.filter(pool -> controllerOf(pool, region).isEmpty()).isPresent()) {
            node.state()
                    .update(txn -> rows.pool
                            .get(txn)
                            .filter(seen.get()::equals)
                            .ifPresent(pool -> rows.save(txn, pool.controlledBy(self))));
            node.state().catchUp();
            LOG.info(
                    "The controller of target {} is {}",
                    target,
                    rows.pool.get().orElse(Pool.NEW).controller());
        }
        return rows.pool.get().filter(pool -> pool.controller().equals(self)).isPresent();
    }

    CompletableFuture<ScaleApi.Live> live(String target, String region, boolean withChart) {
        return controllerOf(target, region)
                .map(member -> live.call(member.node(), new Query(target, withChart), TIMEOUT)
                        .exceptionally(_ ->
                                ScaleApi.Live.of(Condition.State.UNAVAILABLE, member.node() + " does not respond")))
                .orElseGet(() -> CompletableFuture.completedFuture(withoutController(target, region)));
    }

    private ScaleApi.Live withoutController(String target, String region) {
        if (resources.state().rows(target, region).pool.get().isEmpty()) {
            boolean isService = resources
                    .state()
                    .find(target)
                    .map(ScaleState.Entry::isService)
                    .orElse(false);
            return ScaleApi.Live.of(
                    Condition.State.PAUSED,
                    "it was restored from a backup; start it with `meridian "
                            + (isService ? "app restart`" : "scale resume`"));
        }
        return liveMembers(region).findAny().isPresent()
                ? ScaleApi.Live.of(Condition.State.PENDING, "a controller is being elected")
                : ScaleApi.Live.of(Condition.State.UNAVAILABLE, "the region has no live node");
    }

    boolean isInUse() {
        return !targets.isEmpty();
    }

    /**
     * Returns the states of this node's controllers. The first live node adds the targets of regions that have none.
     */
    List<Condition.State> states() {
        boolean first = node.cluster().nodes(ClusterMember::isAlive).stream()
                .limit(1)
                .anyMatch(resources.self().node()::equals);
        return Stream.concat(
                        own.values().stream()
                                .map(each -> each.live(false).condition().state()),
                        targets.stream()
                                .flatMap(each -> each.regions().stream()
                                        .filter(region -> resources
                                                .state()
                                                .rows(each.name(), region)
                                                .pool
                                                .get()
                                                .isPresent()))
                                .filter(region ->
                                        first && liveMembers(region).findAny().isEmpty())
                                .map(_ -> Condition.State.UNAVAILABLE))
                .toList();
    }

    @Override
    public void close() {
        unwatch.run();
        own.values().forEach(Controller::close);
    }
}
