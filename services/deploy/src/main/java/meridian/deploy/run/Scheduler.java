package meridian.deploy.run;

import static meridian.server.Refusal.Code.INVALID;
import static meridian.server.Refusal.Code.NOT_FOUND;
import static meridian.server.Refusal.Code.REFUSED;

import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import meridian.base.NodeId;
import meridian.base.Spelling;
import meridian.base.Ticker;
import meridian.cluster.ClusterMember;
import meridian.component.NodeContext;
import meridian.deploy.spec.Job;
import meridian.deploy.spec.Programs;
import meridian.deploy.state.DeployState;
import meridian.deploy.state.Deployment;
import meridian.deploy.state.Release;
import meridian.deploy.state.Run;
import meridian.deploy.state.Runs;
import meridian.run.ProcessRuntime;
import meridian.run.ProcessSpec;
import meridian.server.Refusal;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Applies {@link RunPlan} on the leader, and creates the runs that users request. */
public final class Scheduler {
    private static final Logger LOG = LoggerFactory.getLogger(Scheduler.class);
    private static final Duration ONE_OFF_TIMEOUT = Duration.ofHours(1);

    private final NodeContext node;
    private final DeployState state;
    private final RunCommands commands;
    private final ProcessRuntime runtime;
    private final Duration lease;

    /** When this node first saw each unreachable run. The time of day could jump, and so shorten the wait. */
    private final Map<List<?>, Long> unreachable = new ConcurrentHashMap<>();

    public Scheduler(
            NodeContext node, DeployState state, RunCommands commands, ProcessRuntime runtime, Duration lease) {
        this.node = node;
        this.state = state;
        this.commands = commands;
        this.runtime = runtime;
        this.lease = lease;
    }

    private RunPlan plan(String application, String name, Release current) {
        return new RunPlan(
                Optional.ofNullable(current.programs().jobs().get(name)),
                current.number(),
                node.environment().clock().unixMillis(),
                lease,
                new Nodes(application, name));
    }

    /** Does one round for an application. Returns whether it has a schedule or an active run, and so needs further rounds. */
    public boolean advance(String application, Deployment deployment) {
        Release current = state.release(application, deployment.current());
        Map<String, Runs> all = new TreeMap<>(state.runsOf(application));
        current.programs().jobs().keySet().forEach(job -> all.putIfAbsent(job, Runs.NONE));
        boolean isBusy = false;
        for (Map.Entry<String, Runs> each : all.entrySet()) {
            Runs before = each.getValue();
            Runs after = plan(application, each.getKey(), current).next(before);
            if (!after.equals(before)
                    && state.changeRuns(application, each.getKey(), found -> found.equals(before) ? after : found)
                            .equals(after)) {
                after.runs().stream()
                        .filter(run -> run.state().isFailure() && !before.runs().contains(run))
                        .forEach(run -> LOG.warn(
                                "Run {} of {} was {}: {}",
                                run.id(each.getKey()),
                                application,
                                run.state().label(),
                                run.message()));
            }
            isBusy |= !after.schedule().isEmpty()
                    || !after.active().isEmpty()
                    || !after.equals(before)
                    || mayRetry(current, each.getKey());
        }
        if (all.values().stream().allMatch(runs -> runs.active().isEmpty())) {
            unreachable.keySet().removeIf(key -> key.getFirst().equals(application));
        }
        return isBusy;
    }

    private static boolean mayRetry(Release current, String name) {
        return Optional.ofNullable(current.programs().jobs().get(name))
                .filter(job -> job.retries() > 0)
                .isPresent();
    }

    /**
     * Creates a run of a job, or of a command in the environment of a job or a service.
     *
     * @param command empty for the job's own
     */
    public Run request(
            String application, String name, List<String> command, boolean hasInput, Optional<Duration> timeout) {
        Release current = state.current(application);
        Refusal.unless(
                current.programs().processes().containsKey(name),
                NOT_FOUND,
                Spelling.unknown(
                        "job or service", name, current.programs().processes().keySet()));

        RunPlan plan = plan(application, name, current);
        Refusal.unless(
                plan.job().isPresent() || !command.isEmpty(),
                INVALID,
                name + " is a service: add the command to run, after --.");
        Run.Limits limits = new Run.Limits(
                plan.job().map(Job::startingDeadlineMillis).orElse(Job.STARTING_DEADLINE.toMillis()),
                timeout.map(Duration::toMillis)
                        .or(() -> plan.job().map(Job::timeoutMillis))
                        .orElse(ONE_OFF_TIMEOUT.toMillis()),
                lease.toMillis());
        List<String> stored = commands.store(application, ProcessSpec.words(command));
        Run run = Run.pending(Run.Trigger.USER, current.number(), stored, limits, plan.millis());
        return state.changeRuns(application, name, runs -> {
                    Runs next = plan.admit(runs, hasInput ? run.withInput() : run);
                    Run added = next.runs().getLast();
                    Refusal.unless(
                            added.state() == Run.State.PENDING,
                            REFUSED,
                            name + " was not started: " + added.message() + ".");
                    return next;
                })
                .runs()
                .getLast();
    }

    private final class Nodes implements RunPlan.Nodes {
        private final String application;
        private final String name;

        Nodes(String application, String name) {
            this.application = application;
            this.name = name;
        }

        /** Prefers the first of its regions, and there the node with the most room. */
        @Override
        public List<String> candidates(Run run) {
            Programs programs = state.release(application, run.release()).programs();
            List<String> regions = programs.regionsOf(name);
            List<ClusterMember> members = node.cluster().members().stream()
                    .filter(member -> member.isAlive()
                            && !member.draining()
                            && regions.contains(member.site().region()))
                    .toList();
            Map<NodeId, Integer> slots = Optional.ofNullable(
                            programs.processes().get(name))
                    .map(process -> runtime.freeSlots(
                            members.stream().map(ClusterMember::node).toList(), process))
                    .orElse(Map.of());
            return members.stream()
                    .filter(member -> slots.getOrDefault(member.node(), 0) > 0)
                    .sorted(Comparator.<ClusterMember>comparingInt(
                                    member -> regions.indexOf(member.site().region()))
                            .thenComparingInt(member -> -slots.getOrDefault(member.node(), 0)))
                    .map(member -> member.node().name())
                    .toList();
        }

        @Override
        public boolean isDown(String member) {
            return node.cluster().members().stream()
                    .noneMatch(each ->
                            each.node().name().equals(member) && !node.cluster().isDown(each));
        }

        /** No confirmation succeeds once the run is stored as unreachable, which it was before this node saw it so. */
        @Override
        public boolean hasExpired(Run run) {
            Ticker ticker = node.environment().ticker();
            long since = unreachable.computeIfAbsent(List.of(application, name, run), _ -> ticker.nanos());
            return ticker.since(since)
                            .compareTo(runtime.timeToEnd(
                                    Duration.ofMillis(run.limits().leaseMillis())))
                    > 0;
        }
    }
}
