package meridian.deploy.rollout;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import meridian.autoscale.ScaleApi;
import meridian.autoscale.driver.Condition;
import meridian.base.Formats;
import meridian.component.GatewayLoad;
import meridian.deploy.spec.Service;
import meridian.deploy.state.Release;
import meridian.deploy.state.Rollout;
import meridian.deploy.state.Rollout.Stage;
import meridian.deploy.state.Run;
import meridian.run.InstanceStatus;
import meridian.run.InstanceStatus.Phase;

/**
 * Decides the next step of one rollout. It is deterministic, and keeps only timers and error rates, which a new leader starts again.
 * Each wait has a timeout, except that for a release command, which has its own.
 */
final class RolloutPlan {
    /** A first crash may have a passing cause, such as a port that was taken. */
    private static final int CRASHES_MAX = 2;

    /** New instances with an uncertain error rate are watched for up to this many times as long. */
    private static final int UNCERTAIN_WATCHES = 4;

    private static final Duration ROUTES_TIMEOUT = Duration.ofSeconds(15);
    private static final Duration STALL_MARGIN = Duration.ofMinutes(1);

    /** A rollout waits this much longer while a node fetches a build or an image. */
    private static final Duration FETCH_TIMEOUT = Duration.ofMinutes(10);

    private static final long NEVER = Long.MAX_VALUE;

    private final ReleaseChange change;
    private final Map<String, Service> changed;
    private final Map<String, Service> replaced;
    private final Map<String, ErrorRates> errors = new HashMap<>();
    private Optional<Rollout> last = Optional.empty();
    private long progressMillis;
    private long healthyMillis = NEVER;
    private long mostSteps;

    /**
     * What the leader sees.
     *
     * @param millis of a monotonic clock
     * @param pools by service and region
     * @param commands this release's, by service
     * @param down the regions without a live node
     * @param routesProblem why a gateway does not serve the stored routes
     */
    record Observation(
            long millis,
            Map<String, Map<String, ScaleApi.Live>> pools,
            Map<String, Run> commands,
            Set<String> down,
            Optional<String> routesProblem) {
        Optional<ScaleApi.Live> pool(String service, String region) {
            return Optional.ofNullable(pools.getOrDefault(service, Map.of()).get(region));
        }

        Stream<InstanceStatus> allInstances() {
            return pools.values().stream()
                    .flatMap(regions -> regions.values().stream())
                    .flatMap(pool -> pool.instances().stream());
        }

        /** Returns those that are not being stopped. */
        List<InstanceStatus> instances(String service, String region) {
            return pool(service, region).stream()
                    .flatMap(pool -> pool.instances().stream())
                    .filter(each -> each.phase() != Phase.DRAINING)
                    .toList();
        }
    }

    sealed interface Step {
        /** Stores this state, which may differ only in its activity. */
        record Continue(Rollout rollout) implements Step {}

        record StartCommand(String service) implements Step {}

        /** @param process the instance or run whose output explains it; empty for none */
        record RollBack(String reason, String service, String process) implements Step {}

        record End(Release.State outcome, String message) implements Step {}
    }

    RolloutPlan(ReleaseChange change) {
        this.change = change;
        this.changed = change.changed();
        this.replaced = change.replaced();
        replaced.keySet().stream()
                .filter(name -> change.previous(name).isPresent())
                .forEach(name -> errors.put(name, new ErrorRates()));
    }

    ReleaseChange change() {
        return change;
    }

    /** @param total the responses of the instance that the gateway has counted */
    void record(String service, InstanceStatus instance, String gateway, GatewayLoad.Responses total) {
        Optional.ofNullable(errors.get(service))
                .ifPresent(rates -> rates.record(instance.id() + " " + gateway, isNew(instance), total));
    }

    private boolean isNew(InstanceStatus instance) {
        return Objects.equals(instance.release(), change.next().number());
    }

    private static boolean hasStarted(InstanceStatus instance) {
        return instance.pid() != 0 || instance.restarts() > 0;
    }

    Step next(Rollout rollout, Observation seen) {
        boolean hasMoved = !last.equals(Optional.of(rollout.doing("")));
        last = Optional.of(rollout.doing(""));
        // An instance makes two steps: its process starts, and it becomes ready.
        long steps = seen.allInstances()
                .filter(each -> isNew(each) != (rollout.stage() == Stage.ROLLBACK) && hasStarted(each))
                .mapToLong(each -> each.phase() == Phase.READY ? 2 : 1)
                .sum();
        if (hasMoved || steps > mostSteps) {
            progressMillis = seen.millis;
            mostSteps = steps;
        }
        if (hasMoved) {
            healthyMillis = NEVER;
        }
        return switch (rollout.stage()) {
            case COMMANDS -> commands(rollout, seen);
            case CANARY -> failure(seen).orElseGet(() -> canary(rollout, seen));
            case REGIONS -> failure(seen).orElseGet(() -> regions(rollout, seen));
            case ROUTES -> routes(rollout, seen);
            case ROLLBACK -> rollback(rollout, seen);
        };
    }

    private Step commands(Rollout rollout, Observation seen) {
        for (String service : change.withCommand().keySet()) {
            Run run = seen.commands.get(service);
            if (run == null) {
                return new Step.StartCommand(service);
            }
            if (run.state().isActive()) {
                // The changing text shows a waiting client that the rollout is alive.
                long minutes = Duration.ofMillis(seen.millis - progressMillis).toMinutes();
                return waiting(
                        rollout,
                        "running the release command of " + service
                                + (minutes == 0 ? "" : " (" + Formats.count(minutes, "minute") + ")"));
            }
            if (run.state() != Run.State.SUCCEEDED) {
                return new Step.RollBack(
                        "the release command of " + service + " has not succeeded: " + run.message(),
                        service,
                        run.id(service));
            }
        }
        return new Step.Continue(rollout.enter(Stage.CANARY));
    }

    private Optional<Step> failure(Observation seen) {
        for (Map.Entry<String, Service> each : replaced.entrySet()) {
            String service = each.getKey();
            for (String region : each.getValue().regions()) {
                for (InstanceStatus instance : seen.instances(service, region)) {
                    if (isNew(instance)
                            && instance.restarts() >= CRASHES_MAX
                            && !instance.error().isEmpty()) {
                        return Optional.of(new Step.RollBack(
                                service + " keeps failing on " + instance.node() + ": " + instance.error(),
                                service,
                                instance.id()));
                    }
                }
            }
            ErrorRates rates = errors.get(service);
            if (rates != null && rates.verdict() == ErrorRates.Verdict.WORSE) {
                String instance = each.getValue().regions().stream()
                        .flatMap(region -> seen.instances(service, region).stream())
                        .filter(this::isNew)
                        .map(InstanceStatus::id)
                        .findFirst()
                        .orElse("");
                return Optional.of(
                        new Step.RollBack(service + " responds with errors: " + rates.describe(), service, instance));
            }
        }
        return Optional.empty();
    }

    private Step canary(Rollout rollout, Observation seen) {
        for (Map.Entry<String, Service> each : replaced.entrySet()) {
            Optional<String> region = ReleaseChange.canaryRegion(each.getValue(), rollout);
            if (region.isEmpty()) {
                return new Step.RollBack("no region of " + each.getKey() + " has a live node", "", "");
            }
            if (seen.down.contains(region.get())) {
                return new Step.Continue(rollout.skip(region.get()));
            }
            if (seen.instances(each.getKey(), region.get()).stream()
                    .noneMatch(instance -> isNew(instance) && instance.phase() == Phase.READY)) {
                return unhealthy(
                        rollout,
                        seen,
                        each.getKey(),
                        region.get(),
                        (change.stopsFirst(each.getKey()) ? "replacing " : "starting one instance of ") + each.getKey()
                                + " in " + region.get());
            }
        }
        return isWatched(seen, true)
                ? nextRegion(rollout)
                : waiting(rollout, "watching the first instance of " + Formats.list(List.copyOf(replaced.keySet())));
    }

    private Step regions(Rollout rollout, Observation seen) {
        String region = rollout.updated().getLast();
        if (seen.down.contains(region) && !rollout.skipped().contains(region)) {
            return new Step.Continue(rollout.skip(region));
        }
        for (Map.Entry<String, Service> each : changed.entrySet()) {
            Service service = each.getValue();
            if (service.regions().contains(region)
                    && !rollout.skipped().contains(region)
                    && !runsOnly(service, seen, each.getKey(), region)) {
                return unhealthy(rollout, seen, each.getKey(), region, "updating " + each.getKey() + " in " + region);
            }
        }
        boolean isLast = rollout.updated().size() == change.regions().size();
        return isWatched(seen, isLast) ? nextRegion(rollout) : waiting(rollout, "watching the new instances");
    }

    /** Returns whether the region has enough ready instances of this version of the service, and none of another. */
    private static boolean runsOnly(Service version, Observation seen, String service, String region) {
        List<InstanceStatus> instances = seen.instances(service, region);
        long ready =
                instances.stream().filter(each -> each.phase() == Phase.READY).count();
        return seen.pool(service, region).filter(pool -> pool.ready() != null).isPresent()
                && instances.stream()
                        .allMatch(each -> Objects.equals(
                                each.release(), version.process().origin().release()))
                && ready >= Math.max(version.policy().min(), Math.min(1, instances.size()));
    }

    /** @param inFull whether to watch for the services' time, and not only while an error rate is uncertain */
    private boolean isWatched(Observation seen, boolean inFull) {
        healthyMillis = Math.min(healthyMillis, seen.millis);
        progressMillis = seen.millis;
        long watch =
                replaced.values().stream().mapToLong(Service::watchMillis).max().orElse(0);
        boolean isUncertain =
                errors.values().stream().anyMatch(rates -> rates.verdict() == ErrorRates.Verdict.UNCERTAIN);
        return seen.millis - healthyMillis >= (isUncertain ? UNCERTAIN_WATCHES * watch : inFull ? watch : 0);
    }

    private Step unhealthy(Rollout rollout, Observation seen, String service, String region, String activity) {
        healthyMillis = NEVER;
        String reason = seen.pool(service, region)
                .map(pool -> pool.condition().reason())
                .orElse("it has no controller");
        if (isStalled(seen)) {
            return new Step.RollBack(activity + " has made no progress: " + reason, "", "");
        }
        Optional<Condition.State> state =
                seen.pool(service, region).map(pool -> pool.condition().state());
        boolean cannotStart = state.equals(Optional.of(Condition.State.QUOTA_EXCEEDED))
                || state.equals(Optional.of(Condition.State.UNAVAILABLE));
        return waiting(rollout, cannotStart ? activity + ", but " + reason : activity);
    }

    /** An instance may need its whole start timeout twice before it counts as failing. */
    private boolean isStalled(Observation seen) {
        long longest = changed.values().stream()
                .map(service -> service.process().spec().timeouts())
                .mapToLong(timeouts -> CRASHES_MAX * timeouts.start().toMillis()
                        + timeouts.drain().toMillis())
                .max()
                .orElse(0);
        boolean isFetching = seen.allInstances().anyMatch(each -> each.phase() == Phase.STARTING && !hasStarted(each));
        return seen.millis - progressMillis
                > longest + STALL_MARGIN.toMillis() + (isFetching ? FETCH_TIMEOUT.toMillis() : 0);
    }

    private Step nextRegion(Rollout rollout) {
        Optional<String> next = change.regions().stream()
                .filter(region -> !rollout.updated().contains(region))
                .findFirst();
        if (next.isPresent()) {
            return new Step.Continue(rollout.update(next.get()));
        }
        boolean routesChange = !change.next()
                .programs()
                .routes()
                .equals(change.old().programs().routes());
        return routesChange ? new Step.Continue(rollout.enter(Stage.ROUTES)) : success(rollout);
    }

    private Step routes(Rollout rollout, Observation seen) {
        if (seen.routesProblem.isEmpty() || change.next().programs().routes().isEmpty()) {
            return success(rollout);
        }
        return seen.millis - progressMillis > ROUTES_TIMEOUT.toMillis()
                ? new Step.RollBack(seen.routesProblem.get(), "", "")
                : waiting(rollout, "updating the routes");
    }

    private static Step success(Rollout rollout) {
        return new Step.End(
                Release.State.SUCCEEDED,
                rollout.skipped().isEmpty()
                        ? ""
                        : "It was not checked in " + Formats.list(rollout.skipped())
                                + ", where no node was alive. Nodes that return get it.");
    }

    /** The release ends only after its release command, so that the next one's cannot overlap with it. */
    private Step rollback(Rollout rollout, Observation seen) {
        if (seen.commands.values().stream().anyMatch(run -> run.state().isActive())) {
            progressMillis = seen.millis;
            return waiting(rollout, "rolling back once the release command has ended");
        }
        boolean isRestored = changed.keySet().stream()
                .allMatch(service -> change.previous(service).stream()
                        .allMatch(old -> old.regions().stream()
                                .allMatch(region ->
                                        seen.down.contains(region) || isRestored(old, seen, service, region))));
        if (!isRestored && !isStalled(seen)) {
            return waiting(rollout, "rolling back");
        }
        return new Step.End(
                Release.State.FAILED,
                rollout.failure()
                        + (isRestored ? "" : "\nThe instances of the previous release have not all become ready."));
    }

    /** The previous release may be failing too. */
    private boolean isRestored(Service old, Observation seen, String service, String region) {
        List<InstanceStatus> instances = seen.instances(service, region);
        return runsOnly(old, seen, service, region)
                || (instances.stream().noneMatch(this::isNew)
                        && instances.stream().anyMatch(each -> !each.error().isEmpty()));
    }

    private static Step waiting(Rollout rollout, String activity) {
        return new Step.Continue(rollout.doing(activity));
    }
}
