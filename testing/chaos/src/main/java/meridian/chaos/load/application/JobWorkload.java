package meridian.chaos.load.application;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import meridian.base.Machine;
import meridian.chaos.base.Folders;
import meridian.chaos.host.Command;
import meridian.chaos.load.Endpoint;
import meridian.chaos.load.FinalState;
import meridian.chaos.load.Finding;
import meridian.chaos.load.Timeline;
import meridian.chaos.load.WorkloadContext;
import meridian.chaos.load.application.DeployChecker.JobRun;
import meridian.chaos.load.application.DeployChecker.Life;
import meridian.deploy.DeployApi;
import meridian.deploy.state.Run;

/** A job that is due more often than it can run. The busy node is the one on which a run has just started. */
public final class JobWorkload extends ApplicationWorkload {
    private static final Duration INTERVAL = Duration.ofSeconds(4);
    private static final Duration JUST_STARTED = Duration.ofSeconds(8);

    private final Duration begun = stage.timeline().now();
    private final Path reports = Folders.create(folder.resolve("reports"));
    private final Map<String, DeployApi.RunSummary> runs = new ConcurrentHashMap<>();

    public JobWorkload(WorkloadContext stage) {
        super(stage);
        Folders.write(reports.resolve("runs"), "");
    }

    @Override
    public void start() {
        Folders.write(Folders.create(folder.resolve("app")).resolve("report.sh"), DeployChecker.REPORTER);
        Folders.write(folder.resolve("app.yaml"), """
                name: %s
                jobs:
                  sum:
                    build: app
                    command: [sh, report.sh, %2$s/runs, 250]
                    sandbox: {write: [%2$s]}
                    schedule: "@every %3$ds"
                    starting-deadline: 8s
                """.formatted(application, reports, INTERVAL.toSeconds()));
        meridian("apply", folder.resolve("app.yaml").toString());
        stage.endpoints().forEach(node -> repeat(Duration.ofMillis(500), () -> observe(node)));
    }

    /** The cluster keeps only the newest runs. */
    private void observe(Endpoint node) {
        ask(node, DeployApi.RUNS, new DeployApi.RunFilter(application, "sum")).ifPresent(newest -> {
            for (DeployApi.RunSummary run : newest) {
                runs.merge(
                        run.id(),
                        run,
                        (old, now) -> now.state().isActive() && !old.state().isActive() ? old : now);
            }
        });
    }

    private List<Life> lives() {
        return DeployChecker.lives(Folders.read(reports.resolve("runs")));
    }

    private DeployApi.RunSummary awaitRun(Predicate<Long> startedMillis) {
        return await(
                "a run starts",
                () -> lives().stream()
                        .filter(life -> startedMillis.test(life.firstMillis()))
                        .flatMap(life -> Optional.ofNullable(runs.get(life.run())).stream())
                        .filter(run -> run.state() == Run.State.RUNNING)
                        .findFirst());
    }

    @Override
    public Optional<Endpoint> awaitBusyNode() {
        String busy = awaitRun(millis -> Machine.clock().unixMillis() - millis < JUST_STARTED.toMillis())
                .node();
        return stage.endpoints().stream()
                .filter(each -> each.node().name().equals(busy))
                .findFirst();
    }

    @Override
    public void awaitFailover(Endpoint node) {
        long now = Machine.clock().unixMillis();
        awaitRun(millis -> millis > now);
    }

    @Override
    public void stop() {
        awaitFailover(node(0));
        super.stop();
    }

    @Override
    public Count count() {
        return new Count(runs.size(), 0);
    }

    @Override
    public List<Finding> verify(FinalState truth) {
        List<JobRun> history = runs.values().stream()
                .map(run -> new JobRun(run.id(), run.dueMillis(), run.state(), run.message()))
                .toList();
        List<Finding> findings = List.of(
                finding("runs start once, and one at a time", DeployChecker.exclusive(lives())),
                finding("each scheduled time has one run", DeployChecker.schedule(history, lives(), INTERVAL)),
                Finding.of("lost and missed runs are reported", this::requireReports));
        meridian("app delete " + application + " --purge --yes");
        return findings;
    }

    private void requireReports() {
        Set<String> faults = stage.timeline().troubles().stream()
                .filter(fault -> fault.stretch().begin().compareTo(begun) > 0)
                .map(Timeline.FaultPeriod::name)
                .collect(Collectors.toSet());
        Set<Run.State> states =
                runs.values().stream().map(DeployApi.RunSummary::state).collect(Collectors.toSet());
        if (faults.contains("kill-busy")) {
            Finding.require(states.contains(Run.State.LOST), "no run is lost, although its node was killed");
        }
        if (faults.contains("kill-all-long")) {
            Finding.require(states.contains(Run.State.MISSED), "no run is missed, although all nodes were down");
            String advice = new Command(commandLine(node(0), "doctor"), "", TIMEOUT)
                    .attempt()
                    .output();
            Finding.require(advice.contains("were missed"), "doctor does not report them:%n%s", advice);
        }
    }

    @Override
    public void save(Path histories) {
        Folders.write(
                histories.resolve(name() + ".txt"),
                Finding.lines(new TreeMap<>(runs).values()) + Finding.lines(lives()));
    }
}
