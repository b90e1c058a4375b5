package meridian.bench;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import meridian.base.Address;
import meridian.base.Ticker;
import meridian.bench.process.ProcessUsage;
import meridian.bench.process.Profiler;
import meridian.bench.process.ThreadUsage;
import meridian.bench.report.LoadResults;
import meridian.bench.report.Measure;
import meridian.bench.report.Sample;
import meridian.bench.report.Window;

/** One system's turn in one round: the running system is filled and warmed up if necessary, and measured. */
final class SystemRound {
    private final BenchmarkRun.Plan plan;
    private final Contender contender;
    private final RunningSystem running;
    private final int round;
    private final boolean warm;
    private final Progress progress;
    private final Ticker ticker;

    /** @param warm whether the same processes had a turn before */
    SystemRound(
            BenchmarkRun.Plan plan,
            Contender contender,
            RunningSystem running,
            int round,
            boolean warm,
            Progress progress,
            Ticker ticker) {
        this.plan = plan;
        this.contender = contender;
        this.running = running;
        this.round = round;
        this.warm = warm;
        this.progress = progress;
        this.ticker = ticker;
    }

    /** One sample for each selected workload and drill. */
    List<Sample> measure() {
        Optional<Drill> drill = contender.suite().drill().filter(wanted -> isWanted(wanted.measure()));
        List<Sample> samples = new ArrayList<>();
        drill.filter(first -> first.comesFirst() && !warm).map(this::sample).ifPresent(samples::add);
        samples.addAll(underLoad());
        drill.filter(last -> !last.comesFirst()).map(this::sample).ifPresent(samples::add);
        return samples;
    }

    private boolean isWanted(Measure measure) {
        return plan.only().contains(measure.name());
    }

    private List<Workload> wanted(List<Workload> workloads) {
        return workloads.stream()
                .filter(workload -> isWanted(workload.measure()))
                .toList();
    }

    private List<Sample> underLoad() {
        List<Workload> workloads = wanted(contender.suite().workloads());
        List<Sample> samples = new ArrayList<>();
        Duration warmUp = warm ? Duration.ZERO : plan.schedule().warmup();
        if (!warm && contender.suite() instanceof ColdStartSuite suite) {
            Duration first = Collections.min(List.of(warmUp, ColdStartSuite.FIRST_LOAD_LENGTH));
            samples.addAll(cold(suite, workloads, first));
            warmUp = warmUp.minus(first);
        } else if (!warm && !workloads.isEmpty()) {
            contender.suite().fill(running.endpoints());
        }
        if (!workloads.isEmpty() && warmUp.isPositive()) {
            warmUp(workloads, contender.system().onJvm() ? warmUp : Schedule.nativeWarmup(warmUp), _ -> {});
        }
        workloads.forEach(workload -> samples.add(sample(workload)));
        return samples;
    }

    private List<Sample> cold(ColdStartSuite suite, List<Workload> workloads, Duration firstLoad) {
        List<Workload> cold = wanted(suite.coldWorkloads());
        List<Workload> all = workloads.isEmpty() ? cold : workloads;
        List<Sample> samples = new ArrayList<>();
        if (!all.isEmpty() || isWanted(ColdStartSuite.FILL)) {
            samples.add(sample(ColdStartSuite.FILL, () -> suite.measureFill(running)));
        }
        if (!all.isEmpty() && firstLoad.isPositive()) {
            samples.add(sample(ColdStartSuite.FIRST_LOAD, () -> {
                List<Window> windows = new ArrayList<>();
                warmUp(all, firstLoad, traffic -> windows.add(traffic.closeWindow()));
                return Window.merge(windows, firstLoad);
            }));
        }
        cold.forEach(workload -> samples.add(sample(workload)));
        return samples;
    }

    private Sample sample(Workload workload) {
        return reported(workload.measure(), sample(workload.measure(), measure(workload, targets(), leader())));
    }

    /** For load that this process generates. */
    private Sample sample(Measure measure, Supplier<Window> load) {
        Meter meter = new Meter(List.of(ProcessHandle.current().pid()));
        Window window = load.get();
        return reported(measure, sample(measure, meter.finish(() -> window)));
    }

    /** Measures what the system and the load generator use from now on. */
    private final class Meter {
        private final List<Long> servers = running.allProcessIds();
        private final ThreadUsage threadsBefore = ThreadUsage.of(servers);
        private final ProcessUsage serversBefore = ProcessUsage.of(servers);
        private final List<Long> generator;
        private final ProcessUsage generatorBefore;

        Meter(List<Long> generator) {
            this.generator = generator;
            this.generatorBefore = ProcessUsage.of(generator);
        }

        /** @param closeWindow may stop the generator */
        LoadResults finish(Supplier<Window> closeWindow) {
            ProcessUsage used = ProcessUsage.of(servers).since(serversBefore);
            ProcessUsage load = ProcessUsage.of(generator).since(generatorBefore);
            return LoadResults.of(
                    closeWindow.get(), used, ThreadUsage.of(servers).since(threadsBefore), load);
        }
    }

    private List<Address> targets() {
        return plan.leaderOnly() ? List.of(leader()) : running.endpoints();
    }

    private Address leader() {
        return contender.suite().protocol().leader(running.endpoints());
    }

    private Sample reported(Measure measure, Sample sample) {
        progress.print("  %s", sample.text(measure.quantity()));
        return sample;
    }

    /** The leader is looked up again, as it may have changed under load. */
    private Sample sample(Drill drill) {
        Measure measure = drill.measure();
        double value = drill.run(running, leader());
        return reported(measure, new Sample(measure.name(), contender.name(), round, value, Optional.empty()));
    }

    /** All workloads at once, so that the JIT compiler meets everything that will be measured. */
    private void warmUp(List<Workload> workloads, Duration length, Consumer<Traffic> atEnd) {
        progress.print("  warming up for %d s", length.toSeconds());
        List<Address> targets = targets();
        List<Traffic> all = new ArrayList<>();
        try {
            workloads.forEach(workload -> all.add(workload.begin(targets, ticker)));
            all.getFirst().run(length);
            all.forEach(atEnd);
        } finally {
            all.forEach(Traffic::close);
        }
    }

    private LoadResults measure(Workload workload, List<Address> targets, Address leader) {
        try (Traffic traffic = workload.begin(targets, ticker)) {
            traffic.run(plan.schedule().settle());
            try (Profiler.Recording _ = profile(workload, leader)) {
                traffic.openWindow();
                Meter meter = new Meter(traffic.processIds());
                traffic.run(plan.schedule().window());
                return meter.finish(traffic::closeWindow);
            }
        }
    }

    private Profiler.Recording profile(Workload workload, Address leader) {
        if (!contender.system().onJvm()) {
            return Profiler.NOTHING;
        }
        long process = running.processIds().get(running.endpoints().indexOf(leader));
        return plan.profiler()
                .record(
                        process,
                        contender.name() + "-" + round + "-"
                                + workload.measure().name());
    }

    private Sample sample(Measure measure, LoadResults metrics) {
        double value = switch (measure.quantity()) {
            case OPERATIONS_PER_SECOND -> metrics.operationsPerSecond();
            case MEDIAN_MILLIS -> metrics.p50Millis();
            case TAIL_MILLIS -> metrics.p999Millis();
            case CPU_MICROS -> metrics.serverMicrosPerOperation();
            case SECONDS, KILOBYTES ->
                throw new IllegalArgumentException(measure.name() + " is not measured under load");
        };
        return new Sample(measure.name(), contender.name(), round, value, Optional.of(metrics));
    }
}
