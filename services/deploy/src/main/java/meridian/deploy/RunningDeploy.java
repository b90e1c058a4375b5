package meridian.deploy;

import static meridian.server.Refusal.Code.REFUSED;
import static meridian.server.Refusal.Code.UNAVAILABLE;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.function.BiPredicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import meridian.base.Formats;
import meridian.base.NodeId;
import meridian.cluster.Job;
import meridian.cluster.Jobs;
import meridian.cluster.ResourceId;
import meridian.cluster.ResourceType;
import meridian.component.BackupSource;
import meridian.component.ComponentStatus;
import meridian.component.DatabasePrimaries;
import meridian.component.NodeContext;
import meridian.component.Problem;
import meridian.component.ResourceImpact;
import meridian.component.RunningComponent;
import meridian.component.Telemetry;
import meridian.deploy.build.BuildCache;
import meridian.deploy.run.Runner;
import meridian.deploy.spec.Programs;
import meridian.deploy.state.DeployState;
import meridian.deploy.state.Deployment;
import meridian.deploy.state.Release;
import meridian.deploy.state.Run;
import meridian.deploy.state.Runs;
import meridian.node.application.Applications;
import meridian.run.GroupName;
import meridian.run.Origin;
import meridian.run.ProcessRuntime;
import meridian.run.ReleaseInputs;
import meridian.run.ReleaseProcess;
import meridian.run.Volumes;
import meridian.server.Refusal;
import meridian.server.Tasks;

/** Deployment on one node: its background jobs, and what its processes get. Its status and metrics need no login, so they name no application. */
final class RunningDeploy implements RunningComponent, ReleaseInputs {
    private static final Duration ROLLOUT_INTERVAL = Duration.ofMillis(250);
    private static final Duration SCHEDULE_INTERVAL = Duration.ofMillis(500);

    /** A former leader may have written a target or a route late, which such a round corrects. */
    private static final Duration IDLE_INTERVAL = Duration.ofSeconds(30);

    private static final Duration CLEANUP_INTERVAL = Duration.ofMinutes(10);
    private static final Duration MISSED_REPORTED = Duration.ofDays(1);
    private static final int RELEASES_WITH_BUILDS = 10;

    private final NodeContext node;
    private final DeployConfig config;
    private final Parts parts;
    private final DeployState state;
    private final ProcessRuntime runtime;
    private final ReleaseResource releases;
    private final BuildCache cache;
    private final Runner runner;
    private final CompletableFuture<Job> rollouts = new CompletableFuture<>();
    private final CompletableFuture<Job> schedules = new CompletableFuture<>();
    private final CompletableFuture<Job> runs = new CompletableFuture<>();
    private final CompletableFuture<Job> traffic = new CompletableFuture<>();
    private final List<Runnable> unwatch;

    /** The applications whose builds or logs may have been here after the last cleanup. */
    private volatile Set<String> withFiles = Set.of();

    private volatile Details details = new Details(0, 0, 0, 0, 0);

    /** The counts of the whole cluster. */
    record Details(int applications, int deploying, int stopped, int failingJobs, int missedRuns) {}

    RunningDeploy(DeployConfig config, NodeContext node) {
        this.node = node;
        this.config = config;
        this.parts = Parts.of(node, config);
        this.state = parts.state();
        this.runtime = parts.runtime();
        this.releases = new ReleaseResource(parts);
        this.cache = new BuildCache(node, parts.builds(), runtime.onThisNode());
        this.runner = new Runner(node, state, parts.commands(), runtime, () -> runs.thenAccept(Job::trigger));
        node.services().offer(ReleaseInputs.class, this);
        UsageReader usage = new UsageReader(parts);
        new DeployOperations(parts, releases, usage).register();

        Jobs jobs = node.jobs();
        rollouts.complete(jobs.onLeader("rollouts", IDLE_INTERVAL, this::rollOut));
        schedules.complete(jobs.onLeader("schedules", IDLE_INTERVAL, _ -> schedule()));
        runs.complete(jobs.every("runs", Jobs.UNTIL_TRIGGERED, runner::reconcile));
        traffic.complete(jobs.every(
                "traffic",
                TrafficHistory.INTERVAL,
                () -> traffic.join().setInterval(usage.sample() ? TrafficHistory.INTERVAL : Jobs.UNTIL_TRIGGERED)));
        Job local = jobs.every("local-files", IDLE_INTERVAL, this::keepLocalFiles);
        node.residencies().onChange(local::trigger);
        node.access().onChange(rollouts.join()::trigger);
        Job count = jobs.every("count", CLEANUP_INTERVAL, this::count);
        jobs.onLeader("cleanup", Collections.min(List.of(CLEANUP_INTERVAL, config.buildRetention())), _ -> cleanUp());
        CompletableFuture<Runnable> primaries = node.services()
                .await(DatabasePrimaries.class)
                .thenApply(found -> found.watch(rollouts.join()::trigger));
        this.unwatch = List.of(
                () -> primaries.thenAccept(Runnable::run),
                node.state()
                        .watch(
                                DeployState.DEPLOYMENTS,
                                () -> Stream.of(rollouts.join(), schedules.join(), traffic.join(), local, count)
                                        .forEach(Job::trigger)),
                node.state()
                        .watch(
                                DeployState.RUNS,
                                () -> Stream.of(schedules.join(), runs.join(), count)
                                        .forEach(Job::trigger)));
        node.metrics()
                .observe(() -> details)
                .gauge("meridian.deploy.rollouts", "Rollouts in progress in the cluster", Details::deploying)
                .gauge(
                        "meridian.deploy.jobs.failing",
                        "Jobs in the cluster whose last run has not succeeded",
                        Details::failingJobs)
                .gauge(
                        "meridian.deploy.runs.missed",
                        "Missed runs of the last day in the cluster's history of runs",
                        Details::missedRuns);
    }

    /** Returns whether the work has returned true for any application. One application's failure does not hold up the others. */
    private boolean forEachStarted(BiPredicate<String, Deployment> work) {
        boolean any = false;
        List<RuntimeException> failures = new ArrayList<>();
        for (Map.Entry<String, Deployment> each : state.deployments().entrySet()) {
            try {
                any |= state.isStarted(each.getKey()) && work.test(each.getKey(), each.getValue());
            } catch (RuntimeException e) {
                failures.add(e);
            }
        }
        if (!failures.isEmpty()) {
            throw failures.getFirst();
        }
        return any;
    }

    private void rollOut(long term) {
        boolean isBusy = forEachStarted((application, deployment) -> {
            boolean isReplacingTokens = parts.credentials()
                    .advance(
                            application,
                            deployment,
                            () -> state.release(application, deployment.current())
                                    .programs(),
                            () -> releases.restartForCredentials(application, deployment));
            parts.rollouts().advance(application, deployment, term);
            releases.releaseSecrets(application, deployment);
            releases.followPrimaries(application, deployment);
            return deployment.rollout() != null || isReplacingTokens;
        });
        parts.rollouts().storeRoutes();
        rollouts.join().setInterval(isBusy ? ROLLOUT_INTERVAL : IDLE_INTERVAL);
    }

    private void schedule() {
        boolean isBusy = forEachStarted(parts.scheduler()::advance);
        schedules.join().setInterval(isBusy ? SCHEDULE_INTERVAL : IDLE_INTERVAL);
    }

    private void cleanUp() {
        if (node.restore().isPending()) {
            return;
        }
        state.deployments().forEach((application, deployment) -> {
            state.prune(application, deployment);
            parts.secrets().prune(application);
            parts.commands().prune(application);
        });
        parts.builds()
                .expire(
                        node.environment().clock().unixMillis()
                                - config.buildRetention().toMillis(),
                        application -> Release.buildsOf(Stream.concat(
                                        state.inUse(application).stream(),
                                        state.releases(application).stream()
                                                .filter(each -> each.state() == Release.State.SUCCEEDED)
                                                .limit(RELEASES_WITH_BUILDS))
                                .toList()));
    }

    /** Fetches the builds of this region before its turn in a rollout, and deletes the builds and the logs that nothing needs. */
    private void keepLocalFiles() throws InterruptedException {
        Map<String, Deployment> deployments = state.deployments();
        Set<String> active = applicationsWithProcesses().collect(Collectors.toSet());
        deployments.keySet().stream().filter(this::isAllowedHere).forEach(active::add);
        Set<BuildCache.Key> wanted = new HashSet<>();
        Set<GroupName> logs = new HashSet<>();
        deployments.forEach((application, deployment) -> {
            if (!isAllowedHere(application)) {
                return;
            }
            state.namesWithLogs(application).forEach(name -> logs.add(new GroupName(application, name)));
            for (int number : deployment.live()) {
                Programs programs = state.release(application, number).programs();
                programs.processes().forEach((name, process) -> {
                    if (programs.possibleRegionsOf(name)
                            .contains(node.cluster().self().region())) {
                        BuildCache.Key.of(process.origin()).ifPresent(wanted::add);
                    }
                });
            }
        });
        if (runtime.onThisNode().isEnabled()) {
            wanted.stream().filter(key -> state.isStarted(key.application())).forEach(cache::fetch);
        }
        Supplier<Set<BuildCache.Key>> used = () -> Stream.concat(
                        wanted.stream(), originsHere().flatMap(origin -> BuildCache.Key.of(origin).stream()))
                .collect(Collectors.toSet());
        cache.retain(used);
        runtime.retainBuiltImages(() -> used.get().stream()
                .map(key -> Origin.builtImage(key.application(), key.hash()))
                .collect(Collectors.toSet()));
        // A release that began since the first read may have logs already.
        runtime.logs()
                .delete(log -> log.application() != null
                        && !logs.contains(log)
                        && state.deployments().equals(deployments));
        withFiles = active;
    }

    private boolean isAllowedHere(String application) {
        return node.residencies().allowsHere(ResourceType.APPLICATION.id(application));
    }

    /** A release from before the residency may name this region. */
    private void requireAllowedHere(Origin origin) {
        Refusal.unless(
                isAllowedHere(origin.application()), REFUSED, "this region is not in the application's residency");
    }

    private Stream<String> applicationsWithProcesses() {
        return originsHere().map(Origin::application);
    }

    private Stream<Origin> originsHere() {
        return runtime.onThisNode().processes().stream()
                .flatMap(each -> each instanceof ReleaseProcess process ? Stream.of(process.origin()) : Stream.empty());
    }

    @Override
    public Path buildsFolder() {
        return cache.folder();
    }

    @Override
    public Duration volumeLease() {
        // A service with data should outlast an outage of the cluster that ends a run.
        return config.runLease().multipliedBy(4);
    }

    @Override
    public Optional<BackupSource> backupSource() {
        return Optional.of(parts.volumes());
    }

    @Override
    public List<ResourceImpact> regionImpact() {
        return parts.volumes().impacts();
    }

    @Override
    public List<String> startedBefore(long unixMillis) {
        return state.deployments().keySet().stream()
                .filter(state::isStarted)
                .filter(application -> state.current(application).programs().services().values().stream()
                        .anyMatch(service -> state.release(
                                                application,
                                                service.process().origin().release())
                                        .millis()
                                < unixMillis))
                .map(application -> "application \"" + application + "\"")
                .toList();
    }

    @Override
    public List<String> lossesWhenAlone() {
        String self = node.cluster().self().node().name();
        return runtime.volumes().all().stream()
                .filter(volume -> !volume.node().isEmpty() && !volume.node().equals(self))
                .map(volume -> "Volume \"" + volume.name() + "\", which is on " + volume.node()
                        + ". Restore it from a backup.")
                .toList();
    }

    @Override
    public List<String> continueAlone() {
        List<String> pending = new ArrayList<>();
        state.deployments().forEach((application, deployment) -> {
            if (state.isStarted(application) && !releases.moveHere(application, deployment)) {
                pending.add("the release of \"" + application + "\"");
            }
        });
        return pending;
    }

    @Override
    public void requireRemovable(NodeId member) {
        runtime.volumes().requireRemovable(member);
    }

    @Override
    public Collection<ResourceId> storedResources() {
        return Stream.of(
                        withFiles.stream(),
                        runtime.volumes().copiesHere().stream()
                                .map(copy -> copy.name().application()),
                        applicationsWithProcesses(),
                        node.residencies().table().restricted(ResourceType.APPLICATION).stream()
                                .filter(parts.secrets()::areOnAllNodes))
                .flatMap(names -> names)
                .map(ResourceType.APPLICATION::id)
                .toList();
    }

    private void count() {
        Map<String, Deployment> deployments = state.deployments();
        node.services()
                .find(Telemetry.class)
                .ifPresent(telemetry -> telemetry.setReleases(deployments.entrySet().stream()
                        .collect(Collectors.toMap(
                                Map.Entry::getKey, each -> each.getValue().current()))));
        long since = node.environment().clock().unixMillis() - MISSED_REPORTED.toMillis();
        int stopped = 0;
        List<Runs> ofJobs = new ArrayList<>();
        for (String application : deployments.keySet()) {
            Programs programs = state.current(application).programs();
            stopped += programs.hasNone() || state.isStarted(application) ? 0 : 1;
            programs.jobs()
                    .keySet()
                    .forEach(job -> state.runs(application, job).get().ifPresent(ofJobs::add));
        }
        details = new Details(
                deployments.size(),
                (int) deployments.values().stream()
                        .filter(each -> each.rollout() != null)
                        .count(),
                stopped,
                (int) ofJobs.stream().filter(Runs::hasLastFailed).count(),
                (int) ofJobs.stream()
                        .flatMap(each -> each.runs().stream())
                        .filter(run -> run.state() == Run.State.MISSED && run.changedMillis() > since)
                        .count());
    }

    @Override
    public Path folder(Origin origin) throws InterruptedException {
        requireAllowedHere(origin);
        Optional<BuildCache.Key> build = BuildCache.Key.of(origin);
        try {
            return build.isEmpty()
                    ? config.directory()
                    : cache.fetch(build.get()).get();
        } catch (ExecutionException e) {
            throw Refusal.wrapping(e, UNAVAILABLE, "failed to fetch its build: " + Tasks.messageOf(e));
        }
    }

    @Override
    public Map<String, String> secrets(Origin origin) {
        requireAllowedHere(origin);
        return parts.secrets().values(origin);
    }

    @Override
    public boolean declares(String application, ResourceType type) {
        return Applications.resourcesOf(node, application).stream().anyMatch(id -> id.is(type));
    }

    @Override
    public boolean isRetired(String application, String token) {
        return parts.credentials().isRetired(application, token);
    }

    /** A failing application is a problem but not a state: one user's mistake must not block a rolling restart. */
    @Override
    public Optional<ComponentStatus> status() {
        Details now = details;
        ComponentStatus status = now.applications == 0
                ? new ComponentStatus(ComponentStatus.State.IDLE, "no applications")
                : new ComponentStatus(
                        ComponentStatus.State.READY,
                        Formats.count(now.applications, "application") + ", " + Formats.count(runner.running(), "run")
                                + " here");
        List<Problem> problems = new ArrayList<>();
        if (now.stopped > 0) {
            problems.add(Problem.warning(
                    Formats.count(now.stopped, "restored application") + " not started",
                    "`meridian app restart` starts one."));
        }
        if (now.failingJobs > 0) {
            problems.add(Problem.warning(
                    "The last run of " + Formats.count(now.failingJobs, "job") + " has not succeeded",
                    "`meridian app runs` shows why."));
        }
        if (now.missedRuns > 0) {
            problems.add(Problem.warning(
                    "Runs of jobs were missed within the last day", "`meridian app runs` shows which."));
        }
        for (Problem problem : problems) {
            status = status.with(problem.with("meridian app list", "Shows each application's state."));
        }
        List<Path> setAside = runtime.volumes().copiesHere().stream()
                .filter(Volumes.Copy::isSetAside)
                .map(Volumes.Copy::folder)
                .toList();
        if (!setAside.isEmpty()) {
            // The status needs no login, so it names no application.
            status = status.with(Problem.warning(
                    node.cluster().self().node() + " has set aside " + Formats.count(setAside.size(), "volume"),
                    "A restore has taken their place. They are in "
                            + setAside.getFirst().getParent()
                            + ". Take what you need, and delete them with `meridian app volume prune`."));
        }
        Optional<String> gap = runtime.onThisNode().isolationGap();
        if (gap.isPresent() && now.applications > 0) {
            status = status.with(Problem.advice(
                    "Applications are not isolated from each other: " + gap.get(),
                    "They share the machine's network and process table, so one can pass another's login. Images do not run."
                            + " Remove the cause, and restart the node."));
        }
        return Optional.of(status.withDetails(now));
    }

    @Override
    public List<String> pendingHandover(NodeId member) {
        int left = member.equals(node.cluster().self().node()) ? runner.running() : 0;
        List<String> tasks = new ArrayList<>(runtime.volumes().pendingHandover(member));
        if (left > 0) {
            tasks.add(Formats.count(left, "run") + " of applications to finish");
        }
        return tasks;
    }

    @Override
    public void close() {
        unwatch.forEach(Runnable::run);
        cache.close();
    }
}
