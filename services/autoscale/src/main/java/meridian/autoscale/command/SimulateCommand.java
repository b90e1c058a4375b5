package meridian.autoscale.command;

import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;
import meridian.autoscale.policy.Policy;
import meridian.autoscale.policy.Reading;
import meridian.autoscale.policy.Signal;
import meridian.autoscale.simulation.Picture;
import meridian.autoscale.simulation.SimulatedController;
import meridian.autoscale.simulation.Simulation;
import meridian.autoscale.simulation.Trace;
import meridian.autoscale.spec.Target;
import meridian.base.Amount;
import meridian.base.Bytes;
import meridian.command.BaseCommand;
import meridian.command.Failure;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        description = "Replays a load curve against a target's policy, and draws the result. It needs no cluster.",
        footer = {
            "",
            "The trace has lines of TIME,LOAD: seconds or an ISO 8601 time, and requests or messages per second. Seconds from 0",
            "begin on a Monday at midnight, UTC.",
            "",
            "Examples:",
            "  meridian scale simulate shop.yaml --trace load.csv",
            "  meridian scale simulate shop.yaml --trace load.csv --capacity 80 --start-time 45s"
        })
final class SimulateCommand extends BaseCommand implements Runnable {
    private static final double UTILIZATION = 0.7;

    @Parameters(paramLabel = "FILE", description = "The target file.")
    private Path file = Path.of("");

    @Option(names = "--trace", required = true, paramLabel = "FILE", description = "The load curve, as CSV.")
    private Path traceFile = Path.of("");

    @Option(
            names = "--capacity",
            paramLabel = "N",
            description =
                    "Requests per second that one instance can serve (default: such that a rate or concurrency target is 70 percent of it).")
    private @Nullable Double capacity;

    @Option(
            names = "--service-time",
            paramLabel = "TIME",
            converter = Time.class,
            description = "The latency without waiting (default: 100ms).")
    private Duration serviceTime = Duration.ofMillis(100);

    @Option(
            names = "--start-time",
            paramLabel = "TIME",
            converter = Time.class,
            description = "Until a new instance serves (default: 10s).")
    private Duration startTime = Duration.ofSeconds(10);

    @Option(
            names = "--latency-target",
            paramLabel = "TIME",
            converter = Time.class,
            description = "Slower requests are counted (default: 500ms).")
    private Duration latencyTarget = Duration.ofMillis(500);

    @Option(names = "--svg", paramLabel = "FILE", description = "Where to write the picture (default: NAME.svg).")
    private @Nullable Path picture;

    static final class Time implements CommandLine.ITypeConverter<Duration> {
        @Override
        public Duration convert(String text) {
            return Amount.duration(text);
        }
    }

    @Override
    public void run() {
        Target target = parse(file, Target::parse);
        Trace trace = parse(traceFile, Trace::parse);
        Policy policy = target.policy();
        Simulation simulation = new Simulation(trace, capacity(policy), serviceTime, startTime, latencyTarget);
        int first = sizeFor(trace.points().firstEntry().getValue(), simulation, policy);
        int peak = sizeFor(trace.peak(), simulation, policy);
        Simulation.Outcome scaled = simulation.run(new SimulatedController(simulation, target), first, 1);
        screen.table(
                "FLEET REQUESTS OVER-TARGET INSTANCE-MINUTES CHANGES",
                Stream.of(row("autoscaled", scaled), row("fixed at " + peak, simulation.run(_ -> peak, peak, 1))));

        Path path = Objects.requireNonNullElse(picture, Path.of(target.name() + ".svg"));
        String title = target.name() + ": " + Math.round(scaled.instanceMinutes()) + " instance-minutes, "
                + late(scaled) + " of the requests over " + latencyTarget.toMillis() + " ms";
        try {
            disk.replace(
                    path.toAbsolutePath(),
                    Bytes.utf8(Picture.of(title, simulation, scaled)).array());
        } catch (UncheckedIOException e) {
            throw new Failure("Failed to write " + path + ".", e);
        }
        screen.print("Wrote " + path + ".");
    }

    private static int sizeFor(double load, Simulation simulation, Policy policy) {
        return Math.clamp(
                (long) Math.ceil(load / simulation.capacity() / UTILIZATION - 1e-6), policy.min(), policy.max());
    }

    private double capacity(Policy policy) {
        return Optional.ofNullable(capacity)
                .or(() -> policy.signals().stream()
                        .filter(each -> each.type() == Signal.Type.RATE || each.type() == Signal.Type.CONCURRENCY)
                        .map(each -> each.target()
                                / UTILIZATION
                                * (each.type() == Signal.Type.RATE ? 1 : 1e3 / serviceTime.toMillis()))
                        .findFirst())
                .filter(value -> value > 0 && Double.isFinite(value))
                .orElseThrow(() -> new Failure(
                        "Set --capacity to the requests or messages per second that one instance can serve."));
    }

    private static List<?> row(String name, Simulation.Outcome outcome) {
        return List.of(
                name, outcome.requests(), late(outcome), Math.round(outcome.instanceMinutes()), outcome.changes());
    }

    private static String late(Simulation.Outcome outcome) {
        return Reading.format(100.0 * outcome.late() / Math.max(1, outcome.requests())) + " %";
    }

    private <T> T parse(Path path, Function<String, T> parser) {
        try {
            return parser.apply(Bytes.wrap(disk.read(path)).toUtf8());
        } catch (UncheckedIOException e) {
            throw new Failure("Failed to read " + path + ".", e);
        } catch (IllegalArgumentException e) {
            throw new Failure(path + " is invalid:\n" + e.getMessage(), e);
        }
    }
}
