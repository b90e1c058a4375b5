package meridian.bench.autoscale;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import meridian.autoscale.spec.Target;
import meridian.bench.report.Spread;
import meridian.bench.report.Table;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code bench autoscale}. */
@Command(
        name = "autoscale",
        description = "Simulates the default policy beside Kubernetes' HPA, and measures a real node's reaction times.")
public final class AutoscaleCommand implements Callable<Integer> {
    /** The policy's defaults were chosen with the seeds 1 to 3. */
    private static final int FIRST_SEED = 4;

    private static final int ROUNDS = 3;
    private static final int CAPACITY = 100;
    private static final int TARGET = 70;
    private static final int MAX = 100;

    @Option(
            names = "--start-seconds",
            split = ",",
            paramLabel = "N",
            description = "start times of a simulated instance (default: 3,10,30)")
    private List<Integer> startSeconds = List.of(3, 10, 30);

    @Option(
            names = "--policy",
            paramLabel = "YAML",
            description = "further keys of the target file such as 'forecast: true'")
    private String policy = "";

    @Option(names = "--simulate-only", description = "start no node")
    private boolean simulateOnly;

    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Override
    public Integer call() throws IOException, InterruptedException {
        Table table = new Table(
                "curve",
                "start",
                "late %, HPA",
                "late / HPA",
                "instance-minutes / HPA",
                "/ fixed fleet",
                "changes / HPA");
        for (LoadCurve curve : LoadCurve.values()) {
            for (int seconds : startSeconds) {
                List<double[]> rounds = IntStream.range(FIRST_SEED, FIRST_SEED + ROUNDS)
                        .parallel()
                        .mapToObj(seed -> compare(curve, seconds, seed))
                        .toList();
                table.add(Stream.concat(
                                Stream.of(curve.name().toLowerCase(Locale.ROOT), seconds + " s"),
                                IntStream.range(0, rounds.getFirst().length)
                                        .mapToObj(i -> Spread.format(
                                                "%.2f",
                                                rounds.stream()
                                                        .map(round -> round[i])
                                                        .toList())))
                        .toArray(String[]::new));
            }
        }
        spec.commandLine().getOut().println(table.text());
        if (!simulateOnly) {
            spec.commandLine().getOut().println(ReactionTimes.measure().text());
        }
        return 0;
    }

    /** All see the same arrivals, and have the same target. */
    private double[] compare(LoadCurve curve, int seconds, int seed) {
        Simulation simulation = new Simulation(
                curve.trace(seed),
                CAPACITY,
                Duration.ofMillis(100),
                Duration.ofSeconds(seconds),
                Duration.ofMillis(500));
        Target target = Target.parse(
                "{name: app, max: %d, process: {command: app}, signals: {rate: {service: app, target: %d}}, %s}"
                        .formatted(MAX, TARGET, policy));
        int first = (int) Math.ceil(simulation.trace().points().firstEntry().getValue() / TARGET);
        int peak = (int) Math.ceil(simulation.trace().peak() / TARGET);
        Simulation.Outcome ours = simulation.run(new SimulatedController(simulation, target), first, seed);
        Simulation.Outcome hpa = simulation.run(new HpaModel(TARGET, MAX), first, seed);
        return new double[] {
            100.0 * hpa.late() / hpa.requests(),
            (double) ours.late() / hpa.late(),
            ours.instanceMinutes() / hpa.instanceMinutes(),
            ours.instanceMinutes() / simulation.run(_ -> peak, peak, seed).instanceMinutes(),
            (double) ours.changes() / hpa.changes()
        };
    }
}
