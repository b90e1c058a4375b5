package meridian.deploy.rollout;

import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import meridian.autoscale.ScaleApi;
import meridian.autoscale.ServiceTargets;
import meridian.cluster.JsonRow;
import meridian.cluster.Rpc;
import meridian.component.NodeContext;
import meridian.component.ServiceRoutes;
import meridian.deploy.spec.Job;
import meridian.deploy.spec.Service;
import meridian.deploy.state.DeployState;
import meridian.deploy.state.Deployment;
import meridian.deploy.state.FailedProcess;
import meridian.deploy.state.Release;
import meridian.deploy.state.Rollout;
import meridian.deploy.state.Run;
import meridian.deploy.state.Runs;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes the targets and the routes match the deployments, and advances their rollouts. It runs on the leader and stores each step, so a
 * rollout needs neither its client nor any one node.
 */
public final class Rollouts {
    private static final Logger LOG = LoggerFactory.getLogger(Rollouts.class);
    private static final Duration TIMEOUT = Duration.ofSeconds(2);

    private final NodeContext node;
    private final DeployState state;
    private final ServiceTargets targets;
    private final Instances instances;
    private final Duration lease;
    private final Rpc<Boolean, String> routeProblems;
    private final Map<String, RolloutPlan> plans = new HashMap<>();
    private long plansTerm;

    /** @param lease of release commands */
    public Rollouts(NodeContext node, DeployState state, ServiceTargets targets, Instances instances, Duration lease) {
        this.node = node;
        this.state = state;
        this.targets = targets;
        this.instances = instances;
        this.lease = lease;
        this.routeProblems = node.cluster()
                .rpc(Rpc.Spec.of("deploy-routes-problem", Boolean.class, String.class), _ -> {
                    node.state().catchUp();
                    return node.services()
                            .find(ServiceRoutes.class)
                            .flatMap(ServiceRoutes::problem)
                            .orElse("");
                });
    }

    /** Returns the routes that the gateways should have, by application. */
    public Map<String, List<ServiceRoutes.Route>> routes() {
        Map<String, List<ServiceRoutes.Route>> routes = new TreeMap<>();
        state.deployments().forEach((application, deployment) -> {
            Rollout rollout = deployment.rollout();
            // A route changes last, so that it never leads to a service that is not ready.
            int release = rollout != null && rollout.stage() == Rollout.Stage.ROUTES
                    ? deployment.newest()
                    : deployment.current();
            routes.put(
                    application,
                    qualify(
                            application,
                            state.release(application, release).programs().routes()));
        });
        return routes;
    }

    /** Returns an application's routes with the hosts under which the gateways serve them. */
    public List<ServiceRoutes.Route> qualify(String application, List<ServiceRoutes.Route> routes) {
        Optional<ServiceRoutes> gateway = node.services().find(ServiceRoutes.class);
        return gateway.isEmpty()
                ? routes
                : routes.stream()
                        .map(route -> gateway.get().qualify(application, route))
                        .toList();
    }

    public void storeRoutes() {
        node.services()
                .find(ServiceRoutes.class)
                .ifPresent(gateway -> gateway.replace(
                        routes().values().stream().flatMap(List::stream).toList()));
    }

    /** Does one round for one application. Only one thread may call it. */
    public void advance(String application, Deployment deployment, long term) {
        if (term != plansTerm) {
            plans.clear();
            plansTerm = term;
        }
        Rollout rollout = deployment.rollout();
        if (rollout == null) {
            plans.remove(application);
            Optional<Release> current = deployment.current() == 0
                    ? Optional.of(Release.NONE)
                    : state.find(application, deployment.current());
            current.ifPresent(release -> targets.replace(
                    application, deployment.token(), ReleaseChange.targets(application, release.programs())));
            return;
        }
        ReleaseChange change = new ReleaseChange(
                application,
                state.release(application, deployment.current()),
                state.release(application, deployment.newest()));
        RolloutPlan plan = plans.compute(
                application,
                (_, known) -> known != null && known.change().equals(change) ? known : new RolloutPlan(change));
        targets.replace(application, deployment.token(), change.targets(rollout));
        switch (plan.next(rollout, observe(plan, rollout))) {
            case RolloutPlan.Step.Continue(Rollout next) -> {
                if (!next.equals(rollout)) {
                    state.replace(application, deployment, _ -> deployment.with(next));
                }
            }
            case RolloutPlan.Step.StartCommand(String service) -> startCommand(change, deployment, service);
            case RolloutPlan.Step.RollBack(String reason, String service, String process) -> {
                LOG.warn("Rolling back release {} of {}: {}", deployment.newest(), application, reason);
                FailedProcess failed = process.isEmpty() ? null : new FailedProcess(service, process);
                state.replace(application, deployment, _ -> deployment.with(rollout.fail(reason, failed)));
            }
            case RolloutPlan.Step.End(Release.State outcome, String message) -> {
                state.replace(
                        application, deployment, txn -> state.end(txn, application, deployment, outcome, message));
                LOG.info("Release {} of {} has {}", deployment.newest(), application, outcome.label());
            }
        }
    }

    private RolloutPlan.Observation observe(RolloutPlan plan, Rollout rollout) {
        ReleaseChange change = plan.change();
        Map<String, Map<String, ScaleApi.Live>> pools =
                instances.observe(change.application(), change.changed().keySet());
        instances.count(pools, plan::record);
        Map<String, Run> commands = new HashMap<>();
        state.runsOf(change.application())
                .forEach((service, runs) -> commandOf(runs, change).ifPresent(run -> commands.put(service, run)));
        Set<String> down = new HashSet<>();
        Stream.of(change.old(), change.next())
                .flatMap(release -> release.programs().services().values().stream())
                .forEach(service -> down.addAll(service.regions()));
        node.cluster().members().stream()
                .filter(member -> !node.cluster().isDown(member))
                .forEach(member -> down.remove(member.site().region()));
        return new RolloutPlan.Observation(
                TimeUnit.NANOSECONDS.toMillis(node.environment().ticker().nanos()),
                pools,
                commands,
                down,
                rollout.stage() == Rollout.Stage.ROUTES ? routesProblem() : Optional.empty());
    }

    private Optional<String> routesProblem() {
        storeRoutes();
        return routeProblems.callAll(true, TIMEOUT).join().entrySet().stream()
                .filter(each -> !each.getValue().isEmpty())
                .map(each -> "the gateway on " + each.getKey() + " does not serve its routes: " + each.getValue())
                .findFirst();
    }

    private static Optional<Run> commandOf(Runs runs, ReleaseChange change) {
        return runs.runs().stream()
                .filter(run -> run.trigger() == Run.Trigger.RELEASE
                        && run.release() == change.next().number())
                .findFirst();
    }

    /** The transaction checks the deployment too, so no command starts after its release has been rolled back. */
    private void startCommand(ReleaseChange change, Deployment deployment, String name) {
        Service service =
                Objects.requireNonNull(change.next().programs().services().get(name));
        Run.Limits limits =
                new Run.Limits(Job.STARTING_DEADLINE.toMillis(), service.beforeTimeoutMillis(), lease.toMillis());
        Run run = Run.pending(
                Run.Trigger.RELEASE,
                change.next().number(),
                service.before(),
                limits,
                node.environment().clock().unixMillis());
        JsonRow<Runs> row = state.runs(change.application(), name);
        state.replace(change.application(), deployment, txn -> {
            Runs runs = row.get(txn).orElse(Runs.NONE);
            if (commandOf(runs, change).isEmpty()) {
                row.put(txn, runs.add(run));
            }
            return deployment;
        });
    }
}
