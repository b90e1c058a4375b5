package meridian.chaos;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import meridian.base.Machine;
import meridian.chaos.Experiment.Setting;
import meridian.chaos.base.ChaosFailure;
import meridian.chaos.base.Folders;
import meridian.chaos.fault.Fault;
import meridian.chaos.fault.FaultMenu;
import meridian.chaos.load.Finding;
import meridian.chaos.load.Timeline;
import meridian.chaos.load.WholeSpace;
import meridian.chaos.load.WorkloadKind;
import meridian.chaos.report.Incident;
import meridian.chaos.report.ReportFolder;
import meridian.chaos.report.Summary;
import meridian.testkit.Await;
import meridian.testkit.SeededRandomness;

/** A chaos run: the rounds of its phases, and its report. */
final class ChaosRun {
    private static final Path REPORTS = Path.of("testing", "chaos", "target", "reports");

    private final Experiment experiment;
    private final List<Phase> phases;
    private final FaultMenu menu;

    private final ReportFolder report;
    private final Consumer<String> out;
    private final Summary summary = new Summary();
    private final List<Finding> findings = new ArrayList<>();
    private int rounds;

    /** @param out gets the run's description, each fault, and the result */
    ChaosRun(Experiment experiment, List<Phase> phases, FaultMenu menu, Path report, Consumer<String> out) {
        this.experiment = experiment;
        this.phases = List.copyOf(phases);
        this.menu = menu;
        this.report = new ReportFolder(report);
        this.out = out;
    }

    /** The default report folder. The report of an earlier run with the same seed is removed. */
    static Path defaultReport(String name, long seed) {
        Path folder = Product.installed().home().resolve(REPORTS).resolve(name + "-" + Long.toHexString(seed));
        Folders.delete(folder);
        return folder;
    }

    /** Throws unless every checker passed in every round. */
    void run() {
        head().forEach(out);
        try {
            experiment.run(this::torment);
        } catch (ChaosFailure | Await.TimedOut failure) {
            throw new ChaosFailure(failure.getMessage() + "\nReport: " + report.path(), failure);
        }
    }

    private List<String> head() {
        List<String> lines = new ArrayList<>(List.of(
                "seed: " + experiment.seed(), "to replay: " + experiment.replay(), "nodes: " + experiment.nodes()));
        phases.forEach(phase -> lines.add("workloads: "
                + phase.workloads().stream().map(WorkloadKind::word).collect(Collectors.joining(", "))));
        menu.describe().lines().forEach(lines::add);
        for (Fault fault : menu.chosen()) {
            phases.stream()
                    .flatMap(phase -> phase.excluded().apply(fault).stream())
                    .forEach(kind -> lines.add("not in rounds with " + fault + ": " + kind.word()));
        }
        return lines;
    }

    private void torment(Setting setting) {
        Timeline timeline = new Timeline(Machine.ticker());
        try {
            setting.cluster().start();
            if (experiment.profile().secure()) {
                AccessControl.turnOn(setting.cluster().endpoints().getFirst());
            }
            rounds(setting, timeline);
            Finding.requireGood(findings);
        } finally {
            report.summarize(head(), summary, timeline);
            collect(setting.cluster());
            out.accept(summary.text());
            out.accept("Report: " + report.path());
        }
    }

    private void rounds(Setting setting, Timeline timeline) {
        SeededRandomness draws = setting.randomness().fork();
        for (Phase phase : phases) {
            if (rounds > 0) {
                WholeSpace.deleteAll(setting.cluster().endpoints().getFirst());
            }
            int number = 1;
            Optional<List<Fault>> faults = phase.schedule().next(number, Duration.ZERO, draws);
            while (faults.isPresent()) {
                round(setting, timeline, phase.workloadsUnder(faults.get()), faults.get());
                faults = phase.schedule().next(++number, timeline.now(), draws);
            }
        }
    }

    private void round(Setting setting, Timeline timeline, List<WorkloadKind> workloads, List<Fault> faults) {
        Profile profile = experiment.profile();
        Round.Plan plan = Round.Plan.of("round" + ++rounds, workloads, faults).slowedDown(profile.slowdown());
        Round round = new Round(setting.cluster(), plan, timeline, setting.randomness(), this::note);
        Round.Report result =
                round.run(profile.runsToEnd() ? report.historiesOf(plan.name()) : report.clearHistories());
        note(plan, result, timeline);
        findings.addAll(result.findings());
        if (!profile.runsToEnd() || !result.hasRecovered()) {
            Finding.requireGood(findings);
        }
        round.compact();
    }

    private void note(Round.Plan plan, Round.Report result, Timeline timeline) {
        String problems = Finding.problems(result.findings());
        String verdict = "%s of %s under %s ended at %d s: %s"
                .formatted(
                        plan.name(),
                        plan.workloads().keySet(),
                        plan.faults(),
                        timeline.now().toSeconds(),
                        problems.isEmpty() ? "no violation" : problems);
        summary.add(result.counts(), result.findings());
        report.addVerdict(verdict);
        report.summarize(head(), summary, timeline);
        out.accept(verdict);
    }

    private void note(Incident incident) {
        summary.add(incident);
        report.add(incident);
        out.accept(incident.toString());
    }

    /** A failure here must not hide the original one: a disk may still be broken. */
    private void collect(ProcessCluster cluster) {
        for (NodeProcess node : cluster.nodes()) {
            try {
                cluster.metrics(node).ifPresent(metrics -> report.keepMetrics(node.id(), metrics));
                report.keepLogs(node.id(), Folders.find(node.place().folder(), ChaosRun::isWorthKeeping));
            } catch (ChaosFailure failure) {
                out.accept("The report lacks logs of " + node.id() + ": " + failure.getMessage());
            }
        }
    }

    /** RocksDB has numbered files with the same extension as logs. */
    private static boolean isWorthKeeping(Path file) {
        return String.valueOf(file.getFileName()).matches("[a-z].*\\.(log|yaml|jsonl)");
    }

    Summary summary() {
        return summary;
    }
}
