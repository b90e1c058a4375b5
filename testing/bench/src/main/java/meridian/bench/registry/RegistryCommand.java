package meridian.bench.registry;

import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import meridian.base.Bytes;
import meridian.base.Machine;
import meridian.bench.BenchFailure;
import meridian.bench.etcd.EtcdCommand;
import meridian.bench.process.Binaries;
import meridian.bench.process.ChildProcess;
import meridian.bench.process.Cleanup;
import meridian.bench.process.Cores;
import meridian.bench.process.Folders;
import meridian.bench.report.Spread;
import meridian.bench.report.Table;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/** {@code bench registry}. */
@Command(name = "registry", description = "Runs the service registry and Consul in turn on one core.")
public final class RegistryCommand implements Callable<Integer> {
    private static final int ROUNDS = 3;
    private static final int WARM_UP_SECONDS = 40;
    private static final int WINDOW_SECONDS = 5;
    private static final int INSTANCES = 10_000;

    /** As many as Consul puts into a DNS response without EDNS. */
    private static final int PER_SERVICE = 3;

    private static final int QUERIED_SERVICES = 1000;
    private static final int WATCHERS = 1000;
    private static final int WARM_UP_CHANGES = 10;
    private static final int CONCURRENT_WRITES = 50;

    @Spec
    private CommandSpec spec = CommandSpec.create();

    private final Table table = new Table("", "meridian (min – max)", "consul (min – max)", "meridian / consul");

    @Override
    public Integer call() {
        Cores.leaveOneToTheServer();
        try (Cleanup cleanup = Cleanup.atExit()) {
            Path folder = Folders.createTemporary(Path.of(System.getProperty("java.io.tmpdir")));
            cleanup.later(() -> Folders.delete(folder));
            RegistryServer consul = RegistryServer.consul(folder);
            cleanup.later(consul.process()::close);
            RegistryServer meridian = RegistryServer.meridian(EtcdCommand.home(), folder);
            cleanup.later(meridian.process()::close);
            measure(meridian, consul, folder);
        }
        spec.commandLine().getOut().println(table.text());
        return 0;
    }

    private void measure(RegistryServer meridian, RegistryServer consul, Path folder) {
        Stream.of(meridian, consul).forEach(RegistryServer::awaitReady);
        compare("MiB added by 10,000 instances", 1, meridian, consul, RegistryCommand::load);
        Path names = Folders.write(
                folder.resolve("names"),
                IntStream.range(0, QUERIED_SERVICES)
                        .mapToObj("s%d.service.consul A\n"::formatted)
                        .collect(Collectors.joining()));
        dns(meridian, names, WARM_UP_SECONDS);
        compare("DNS answers per second", ROUNDS, meridian, consul, server -> dns(server, names, WINDOW_SECONDS));
        Path script = Folders.write(
                folder.resolve("health.lua"),
                "request = function() return wrk.format(nil, wrk.path .. math.random(0, %d) .. '?passing&stale') end"
                        .formatted(QUERIED_SERVICES - 1));
        health(meridian, script, WARM_UP_SECONDS);
        compare(
                "health queries per second",
                ROUNDS,
                meridian,
                consul,
                server -> health(server, script, WINDOW_SECONDS));
        IntStream.range(0, WARM_UP_CHANGES).forEach(_ -> fanOut(meridian));
        compare("ms from a write to 1,000 blocking queries", ROUNDS, meridian, consul, RegistryCommand::fanOut);
        compare("MiB resident at the end", 1, meridian, consul, RegistryServer::residentMebibytes);
    }

    private void compare(
            String what,
            int rounds,
            RegistryServer meridian,
            RegistryServer consul,
            Function<RegistryServer, Double> measure) {
        List<List<Double>> pairs = Stream.generate(() -> List.of(measure.apply(meridian), measure.apply(consul)))
                .limit(rounds)
                .toList();
        table.add(
                what,
                Spread.format("%.0f", pairs.stream().map(List::getFirst).toList()),
                Spread.format("%.0f", pairs.stream().map(List::getLast).toList()),
                Spread.format(
                        "%.2f",
                        pairs.stream()
                                .map(pair -> pair.getFirst() / pair.getLast())
                                .toList()));
    }

    private static double load(RegistryServer server) {
        double before = server.residentMebibytes();
        for (int first = 0; first < INSTANCES; first += CONCURRENT_WRITES) {
            IntStream.range(first, first + CONCURRENT_WRITES)
                    .mapToObj(number -> server.register("s" + number / PER_SERVICE, number, "blue"))
                    .toList()
                    .forEach(CompletableFuture::join);
        }
        return server.residentMebibytes() - before;
    }

    private static double dns(RegistryServer server, Path names, int seconds) {
        return rate(
                "NOERROR \\d+ \\(100.00%\\).*Queries per second: +([\\d.]+)",
                "dnsperf", "-s" + server.dns().host(), "-p" + server.dns().port(), "-d" + names, "-l" + seconds);
    }

    private static double health(RegistryServer server, Path script, int seconds) {
        return rate(
                "read\nRequests/sec: +([\\d.]+)",
                "wrk",
                "-t1",
                "-c50",
                "-d" + seconds,
                "-s" + script,
                server.url("health/service/s"));
    }

    /** @param pattern matches only a report without errors */
    private static double rate(String pattern, String tool, String... arguments) {
        List<String> command = Stream.concat(
                        Stream.of(Binaries.installed(tool, tool).toString()), Stream.of(arguments))
                .toList();
        String report = ChildProcess.output(command, Duration.ofMinutes(2)).collect(Collectors.joining("\n"));
        return Pattern.compile(pattern, Pattern.DOTALL)
                .matcher(report)
                .results()
                .map(found -> Double.parseDouble(found.group(1)))
                .findFirst()
                .orElseThrow(() -> new BenchFailure("Requests have failed:\n" + report));
    }

    /** From sending the write until the last client has read the new tag. */
    private static double fanOut(RegistryServer server) {
        String index = server.send("GET", "health/service/s0", "")
                .join()
                .headers()
                .firstValue("X-Consul-Index")
                .orElseThrow();
        List<Socket> watchers = new ArrayList<>();
        try {
            while (watchers.size() < WATCHERS) {
                watchers.add(new Socket(
                        InetAddress.getLoopbackAddress(), server.http().port()));
                watchers.getLast().setSoTimeout(10_000);
                watchers.getLast()
                        .getOutputStream()
                        .write(Bytes.utf8("GET /v1/health/service/s0?stale&index=" + index
                                        + " HTTP/1.1\r\nHost: localhost\r\n\r\n")
                                .array());
            }
            server.process().requireAliveFor(Duration.ofSeconds(2));
            long start = Machine.ticker().nanos();
            server.register("s0", 0, "after" + index);
            for (Socket watcher : watchers) {
                if (!Bytes.wrap(watcher.getInputStream().readNBytes(1024))
                        .toUtf8()
                        .contains("after" + index)) {
                    throw new BenchFailure(server.name() + " ended a blocking query without the change.");
                }
            }
            double millis = Machine.ticker().since(start).toNanos() / 1e6;
            for (Socket watcher : watchers) {
                watcher.close();
            }
            return millis;
        } catch (IOException e) {
            throw new BenchFailure("A blocking query has failed: " + e.getMessage(), e);
        }
    }
}
