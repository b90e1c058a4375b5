package meridian.bench;

import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import meridian.base.Bytes;
import meridian.base.Clock;
import meridian.base.Machine;
import meridian.base.Ticker;
import meridian.bench.process.Cleanup;
import meridian.bench.process.FlightRecorder;
import meridian.bench.process.Folders;
import meridian.bench.process.Profiler;
import meridian.bench.report.Comparison;
import meridian.bench.report.CpuRatios;
import meridian.bench.report.JsonReport;
import meridian.bench.report.MachineFacts;
import meridian.bench.report.Measure;
import meridian.bench.report.Report;

/** One run of a side-by-side benchmark, from its options to its report. */
public final class Benchmark {
    private final String benchmark;
    private final List<Peer> peers;
    private final RunOptions options;
    private final Function<Path, SystemUnderTest> subject;
    private final Path home;
    private final Clock clock;
    private final Ticker ticker;

    /**
     * @param benchmark the name of the benchmark
     * @param peers the systems to compare with; the goals refer to the first
     * @param subject Meridian, with a folder for its command output
     * @param home the source folder, with the launcher
     */
    public Benchmark(
            String benchmark,
            List<Peer> peers,
            RunOptions options,
            Function<Path, SystemUnderTest> subject,
            Path home,
            Clock clock,
            Ticker ticker) {
        this.benchmark = benchmark;
        this.peers = List.copyOf(peers);
        this.options = options;
        this.subject = subject;
        this.home = home;
        this.clock = clock;
        this.ticker = ticker;
    }

    /**
     * Runs it and prints the result.
     *
     * @param suite the measurements of Meridian
     */
    public void run(Suite suite, Progress progress, PrintWriter out) {
        options.check();
        List<Measure> measures = measures(suite);
        String date = Instant.ofEpochMilli(clock.unixMillis())
                .truncatedTo(ChronoUnit.SECONDS)
                .toString();
        Path usual = home.resolve("testing/bench/target/reports").resolve(benchmark + "-" + date.replace(":", ""));
        Path folder = Folders.create(options.reportOr(usual));
        try (Cleanup cleanup = Cleanup.atExit()) {
            Path work = Folders.createTemporary(options.work());
            cleanup.later(() -> Folders.delete(work));
            List<Contender> contenders = contenders(suite, work);
            Map<String, String> versions = versions(contenders);
            Map<String, String> machine = MachineFacts.gather(work, ticker);
            BenchmarkRun race = new BenchmarkRun(plan(measures, work, folder, progress), cleanup, progress, ticker);
            BenchmarkRun.Result result = race.run(contenders);
            Report report = new Report(
                    benchmark,
                    date,
                    options.quick(),
                    machine,
                    settings(suite),
                    suite.arrivals(),
                    facts(versions, result, work),
                    new Comparison(MeridianSystem.NAME, peerNames(), measures, result.samples()));
            publish(report, folder, progress, out);
        }
    }

    private List<String> peerNames() {
        return peers.stream().map(Peer::name).toList();
    }

    private List<Contender> contenders(Suite suite, Path work) {
        List<String> wanted = options.systemsOf(peerNames(), MeridianSystem.NAME);
        List<Contender> contenders = new ArrayList<>();
        peers.stream()
                .filter(peer -> wanted.contains(peer.name()))
                .forEach(peer -> contenders.add(new Contender(peer.installed().get(), peer.suite())));
        if (wanted.contains(MeridianSystem.NAME)) {
            contenders.add(new Contender(subject.apply(work), suite));
        }
        return contenders;
    }

    private static Map<String, String> versions(List<Contender> contenders) {
        Map<String, String> versions = new LinkedHashMap<>();
        contenders.forEach(
                contender -> versions.put(contender.name(), contender.system().version()));
        return versions;
    }

    private Map<String, String> settings(Suite suite) {
        Map<String, String> settings = new LinkedHashMap<>(options.facts(suite.staysUp()));
        settings.putAll(suite.facts());
        return settings;
    }

    private List<Measure> measures(Suite suite) {
        List<Measure> known = suite.measures();
        List<String> wanted =
                options.measuresOf(known.stream().map(Measure::name).toList());
        return known.stream().filter(measure -> wanted.contains(measure.name())).toList();
    }

    private BenchmarkRun.Plan plan(List<Measure> measures, Path work, Path folder, Progress progress) {
        Profiler profiler = options.profile()
                ? new FlightRecorder(Path.of(System.getProperty("java.home")), folder, progress)
                : Profiler.NONE;
        List<String> names = measures.stream().map(Measure::name).toList();
        boolean leaderOnly = options.target() == RunOptions.Target.LEADER;
        return new BenchmarkRun.Plan(
                options.schedule(), Set.copyOf(names), leaderOnly, work, folder.resolve("logs"), profiler);
    }

    /** Local paths mean nothing to readers of the report. */
    private Map<String, Report.SystemFacts> facts(Map<String, String> versions, BenchmarkRun.Result result, Path work) {
        Map<String, Report.SystemFacts> facts = new LinkedHashMap<>();
        versions.forEach((name, version) -> {
            String commandLine = result.commandLines()
                    .getOrDefault(name, "unknown")
                    .replace(work.toString(), "WORK")
                    .replace(home.toString(), "HOME")
                    .replace(System.getProperty("java.home"), "JAVA_HOME");
            facts.put(name, new Report.SystemFacts(version, commandLine));
        });
        return facts;
    }

    private void publish(Report report, Path folder, Progress progress, PrintWriter out) {
        String json = new JsonReport(report).text();
        write(folder.resolve("report.md"), report.markdown(), progress);
        write(folder.resolve("report.json"), json + "\n", progress);
        if (options.record()) {
            write(home.resolve("docs/benchmarks/" + benchmark + ".md"), report.markdown(), progress);
            write(recordedReport(), json + "\n", progress);
            ChartCommand.draw(home);
        }
        out.println(
                switch (options.output()) {
                    case TEXT -> report.text();
                    case JSON -> json;
                });
        out.flush();
        if (options.compareWithRecord()) {
            requireNoRegression(json, progress);
        }
    }

    private Path recordedReport() {
        return home.resolve("docs/benchmarks/data/" + benchmark + ".json");
    }

    private void requireNoRegression(String json, Progress progress) {
        CpuRatios recorded = CpuRatios.ofReport(
                Bytes.wrap(Machine.disk().read(recordedReport())).toUtf8(), MeridianSystem.NAME);
        CpuRatios measured = CpuRatios.ofReport(json, MeridianSystem.NAME);
        measured.byMeasure()
                .forEach((measure, ratio) ->
                        progress.print("%s: %.2f of the peer's operations per CPU second", measure, ratio));
        List<String> regressions = measured.regressionsFrom(recorded);
        if (!regressions.isEmpty()) {
            throw new BenchFailure(String.join("\n", regressions));
        }
    }

    private static void write(Path file, String text, Progress progress) {
        Folders.create(Objects.requireNonNull(file.getParent()));
        try {
            Files.writeString(file, text);
        } catch (IOException e) {
            throw new BenchFailure("Cannot write the report to " + file + ": " + e.getMessage(), e);
        }
        progress.print("report: %s", file);
    }
}
