package meridian.time.command;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import meridian.base.Address;
import meridian.base.Machine;
import meridian.command.BaseCommand;
import meridian.command.Durations;
import meridian.command.ExitCode;
import meridian.command.Failure;
import meridian.command.Output;
import meridian.server.Json;
import meridian.time.TimeConfig;
import meridian.time.ntp.NtpQuery;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        description = "Queries NTP servers for the offset of this machine's clock, without setting it.",
        footer = {
            "",
            "The offset is the true time minus the machine's: +2 s means that this clock is two seconds behind. Its error is",
            "within the bound. Several servers are queried together, and the majority result is printed last.",
            "",
            "Exits with 0 if at least one server responded and a majority agrees, else with 1.",
            "",
            "Examples:",
            "  meridian time query 127.0.0.1:11123",
            "  meridian time query a.example.org b.example.org c.example.org --output json"
        })
final class TimeQueryCommand extends BaseCommand implements Callable<Integer> {
    private static final int SAMPLES_MAX = 100;
    private static final long MILLIS_MAX = 60_000;

    @Parameters(arity = "1..*", paramLabel = "HOST[:PORT]", description = "The servers; on port 123 by default.")
    private List<String> servers = List.of();

    @Option(
            names = "--samples",
            paramLabel = "N",
            description = "Samples per server, half a second apart (default: ${DEFAULT-VALUE}).",
            defaultValue = "4")
    private int samples;

    @Option(
            names = "--timeout",
            paramLabel = "MILLIS",
            description = "Timeout for a response (default: ${DEFAULT-VALUE}).",
            defaultValue = "1000")
    private long timeout;

    @Mixin
    private final Output output = new Output(screen);

    @Override
    public Integer call() throws InterruptedException {
        checkRange("--samples", samples, SAMPLES_MAX);
        checkRange("--timeout", timeout, MILLIS_MAX);
        List<Address> addresses =
                servers.stream().map(TimeQueryCommand::address).toList();
        try (NtpQuery query =
                new NtpQuery(Machine.clock(), Machine.ticker(), Machine.randomness(), Duration.ofMillis(timeout))) {
            NtpQuery.Report report = query.request(addresses, samples);
            show(report);
            return report.verdict().isPresent() ? ExitCode.OK : ExitCode.FAILED;
        }
    }

    private static void checkRange(String option, long value, long max) {
        if (value < 1 || value > max) {
            throw new Failure(option + " " + value + " is not between 1 and " + max + ".");
        }
    }

    private static Address address(String text) {
        try {
            return Address.parse(text, TimeConfig.NTP_PORT);
        } catch (IllegalArgumentException e) {
            throw new Failure("'" + text + "' is not a server: give HOST or HOST:PORT.");
        }
    }

    private void show(NtpQuery.Report report) {
        output.print(() -> json(report), () -> {
            screen.table(rows(report.results()));
            screen.print(conclusion(report));
        });
    }

    static List<List<String>> rows(List<NtpQuery.Result> results) {
        List<List<String>> rows = new ArrayList<>();
        rows.add(List.of("SERVER", "STRATUM", "REFERENCE", "OFFSET", "BOUND", "DELAY", "RESPONSES", "STAMPS", ""));
        for (NtpQuery.Result result : results) {
            rows.add(List.of(
                    result.server().toString(),
                    Integer.toString(result.stratum()),
                    result.reference(),
                    result.offset().map(Durations::signed).orElse("-"),
                    result.bound().map(Durations::of).orElse("-"),
                    result.delay().map(Durations::of).orElse("-"),
                    Integer.toString(result.responses()),
                    result.kernelStamps() ? "kernel" : "own",
                    result.failure()));
        }
        return rows;
    }

    static String conclusion(NtpQuery.Report report) {
        return report.verdict()
                .map(verdict -> "This clock is off by " + Durations.signed(verdict.offset()) + " ± "
                        + Durations.of(verdict.bound()) + " (" + verdict.agreeing() + " of " + verdict.requested()
                        + (verdict.requested() == 1 ? " server)" : " servers)"))
                .orElse(
                        report.results().stream()
                                        .allMatch(result -> result.offset().isEmpty())
                                ? "No server provided the time."
                                : "No majority of the servers agrees.");
    }

    static ObjectNode json(NtpQuery.Report report) {
        ObjectNode root = Json.object();
        root.putArray("servers")
                .addAll(report.results().stream().map(TimeQueryCommand::json).toList());
        root.set("verdict", report.verdict().map(TimeQueryCommand::json).orElse(null));
        return root;
    }

    private static ObjectNode json(NtpQuery.Result result) {
        return Json.object()
                .put("server", result.server().toString())
                .put("stratum", result.stratum())
                .put("reference", result.reference())
                .put("leap", result.leap())
                .put("offsetSeconds", seconds(result.offset()))
                .put("boundSeconds", seconds(result.bound()))
                .put("delaySeconds", seconds(result.delay()))
                .put("answers", result.responses())
                .put("kernelStamps", result.kernelStamps())
                .put("error", result.failure());
    }

    private static ObjectNode json(NtpQuery.Verdict verdict) {
        return Json.object()
                .put("offsetSeconds", Durations.seconds(verdict.offset()))
                .put("boundSeconds", Durations.seconds(verdict.bound()))
                .put("agreeing", verdict.agreeing())
                .put("asked", verdict.requested());
    }

    private static @Nullable Double seconds(Optional<Duration> time) {
        return time.map(Durations::seconds).orElse(null);
    }
}
