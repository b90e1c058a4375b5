package meridian.bench.mixed;

import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.function.DoubleSupplier;
import java.util.stream.Stream;
import meridian.base.Address;
import meridian.base.Machine;
import meridian.bench.ClientWorkload;
import meridian.bench.Progress;
import meridian.bench.Traffic;
import meridian.bench.etcd.Access;
import meridian.bench.etcd.KeySpace;
import meridian.bench.etcd.KeyValueWorkload;
import meridian.bench.process.Cleanup;
import meridian.bench.report.Goal;
import meridian.bench.report.Measure;
import meridian.bench.report.Rounds;
import meridian.bench.report.Window;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code bench mixed}. */
@Command(name = "mixed", description = "Measures the store's latency alone and beside load on Kafka, the cache and S3.")
public final class MixedCommand implements Callable<Integer> {
    private static final List<String> BACKGROUND = List.of("produce-100-bytes", "put-4k-32");
    private static final Duration SETTLE = Duration.ofSeconds(2);
    private static final Duration WINDOW = Duration.ofSeconds(8);
    private static final ClientWorkload PUTS = new KeyValueWorkload(
            new Measure("puts-8-clients", Measure.Quantity.OPERATIONS_PER_SECOND, new Goal.None()),
            KeyValueWorkload.Kind.PUT,
            8,
            new KeySpace(100_000, 256),
            Access.OPEN);

    @Option(
            names = "--warmup-seconds",
            defaultValue = "120",
            description = "of all loads at once (default: ${DEFAULT-VALUE})")
    private int warmupSeconds;

    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Override
    public Integer call() {
        List<ClientWorkload> background = new ArrayList<>(List.of(new CacheSets()));
        MixedCluster.SUITES.stream()
                .flatMap(suite -> suite.workloads().stream())
                .filter(each -> BACKGROUND.contains(each.measure().name()))
                .forEach(each -> background.add((ClientWorkload) each));
        try (Cleanup cleanup = Cleanup.atExit()) {
            List<Address> nodes = MixedCluster.start(cleanup).nodes().endpoints();
            run(nodes, PUTS, background, Duration.ofSeconds(warmupSeconds));
            List<RateLimited> maxima = background.stream()
                    .map(each -> new RateLimited(
                            each, run(nodes, each, List.of(), WINDOW).operationsPerSecond()))
                    .toList();
            Map<String, DoubleSupplier> runs = new LinkedHashMap<>();
            runs.put("alone", () -> p99(nodes, List.of(), 1));
            runs.put("each at a sixth of its maximum", () -> p99(nodes, maxima, 6));
            runs.put("each at half of its maximum", () -> p99(nodes, maxima, 2));
            spec.commandLine().getOut().println(Rounds.compare("p99 of a put in ms", runs));
        }
        return 0;
    }

    private double p99(List<Address> nodes, List<RateLimited> maxima, int divisor) {
        List<ClientWorkload> background = maxima.stream()
                .<ClientWorkload>map(each -> new RateLimited(each.original(), each.rate() / divisor))
                .toList();
        return run(nodes, PUTS, background, WINDOW).millisAt(99);
    }

    /** Prints the rate that each workload has reached. */
    private Window run(List<Address> nodes, ClientWorkload measured, List<ClientWorkload> background, Duration length) {
        try (Cleanup stop = new Cleanup()) {

            Map<String, Traffic> all = new LinkedHashMap<>();
            for (ClientWorkload workload :
                    Stream.concat(background.stream(), Stream.of(measured)).toList()) {
                Traffic traffic = workload.begin(nodes, Machine.ticker());
                stop.later(traffic::close);
                all.put(workload.measure().name(), traffic);
            }
            Traffic any = all.values().iterator().next();
            any.run(SETTLE);
            all.values().forEach(Traffic::openWindow);
            any.run(length);
            List<Window> windows =
                    all.values().stream().map(Traffic::closeWindow).toList();
            new Progress(spec.commandLine().getErr())
                    .print(
                            "%s per second: %s; errors: %s",
                            all.keySet(),
                            windows.stream()
                                    .map(each -> Math.round(each.operationsPerSecond()))
                                    .toList(),
                            windows.stream()
                                    .flatMap(each -> each.errors().entrySet().stream())
                                    .toList());
            return windows.getLast();
        }
    }
}
