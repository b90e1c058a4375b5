package meridian.bench.messaging;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import meridian.base.Address;
import meridian.bench.etcd.EtcdCommand;
import meridian.bench.process.Binaries;
import meridian.bench.process.ChildProcess;
import meridian.bench.process.Cleanup;
import meridian.bench.process.Cores;
import meridian.bench.process.Folders;
import meridian.bench.process.FreePorts;
import meridian.bench.process.ProcessMemory;
import meridian.bench.report.Spread;
import meridian.bench.report.Table;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code bench messaging}. */
@Command(name = "messaging", description = "Measures a node and nats-server in turn, each on one core.")
public final class MessagingCommand implements Callable<Integer> {
    private static final int ROUNDS = 3;
    private static final int IDLE_CONNECTIONS = 10_000;

    @Option(names = "--window-seconds", paramLabel = "N", description = "of each measurement (default: 3)")
    private int seconds = 3;

    @Spec
    private CommandSpec spec = CommandSpec.create();

    private record Server(ChildProcess process, Address address) {
        double measure(Measurement measurement) throws IOException {
            try (NatsLoad load = new NatsLoad(address)) {
                return measurement.take(load);
            }
        }

        double mebibytes() {
            return ProcessMemory.bytes(List.of(process.id())) / (double) (1 << 20);
        }
    }

    private interface Measurement {
        double take(NatsLoad load) throws IOException;
    }

    @Override
    public Integer call() throws IOException {
        Cores.leaveOneToTheServer();
        try (Cleanup cleanup = Cleanup.atExit()) {
            Path folder = Folders.createTemporary(Path.of(System.getProperty("java.io.tmpdir")));
            cleanup.later(() -> Folders.delete(folder));
            List<Address> ports = FreePorts.findPattern(List.of(0, 1, 2, 3, 4, 5));
            Path config = Folders.write(
                    folder.resolve("node.yaml"),
                    """
                    node: {id: n1, data: meridian}
                    client: {listen: "%s"}
                    peer: {listen: "%s"}
                    metrics: {listen: "%s"}
                    messaging: {listen: "%s"}
                    """.formatted(ports.toArray())
                            + Stream.of("kafka", "cache", "files", "registry", "flow", "zookeeper")
                                    .map(each -> each + ": {startup: never}\n")
                                    .collect(Collectors.joining()));
            Server ours = start(
                    cleanup,
                    folder,
                    ports.get(3),
                    EtcdCommand.home().resolve("meridian"),
                    "up",
                    "--foreground",
                    "--config",
                    config);
            Server peer = start(
                    cleanup,
                    folder,
                    ports.get(5),
                    Binaries.installed("nats-server", "nats-server"),
                    "-a",
                    ports.get(5).host(),
                    "-p",
                    ports.get(5).port());
            ours.process.requireAliveFor(Duration.ofSeconds(8));
            String idle = "MiB without and with 10,000 idle connections: Meridian " + idleMemory(ours)
                    + ", nats-server " + idleMemory(peer);
            spec.commandLine().getOut().println(compare(ours, peer).text() + "\n" + idle);
        }
        return 0;
    }

    private static Server start(Cleanup cleanup, Path folder, Address address, Object... command) {
        ChildProcess process = ChildProcess.start(
                Cores.ofServer(Stream.of(command).map(Object::toString).toList()),
                _ -> true,
                Map.of(),
                folder.resolve(address.port() + ".log"));
        cleanup.later(process::close);
        return new Server(process, address);
    }

    private static String idleMemory(Server server) throws IOException {
        return Math.round(server.mebibytes()) + " and "
                + Math.round(server.measure(load -> {
                    for (int i = 0; i < IDLE_CONNECTIONS; i++) {
                        load.connect("idle." + i);
                    }
                    return server.mebibytes();
                }));
    }

    private Table compare(Server ours, Server peer) throws IOException {
        Duration window = Duration.ofSeconds(seconds);
        Map<String, Measurement> measurements = new LinkedHashMap<>();
        for (int size : List.of(16, 1024)) {
            List.of(1, 10)
                    .forEach(fanOut -> measurements.put(
                            size + " B, 1 to " + fanOut + ", million/s",
                            load -> load.throughput(size, fanOut, 1, window) / 1e6));
        }
        measurements.put("16 B, 1,000 subjects, million/s", load -> load.throughput(16, 1, 1000, window) / 1e6);
        measurements.put("request-reply, median µs", load -> load.roundTrip(window));
        for (Measurement warmUp : measurements.values()) {
            ours.measure(warmUp);
            peer.measure(warmUp);
        }
        Table table = new Table("", "Meridian", "nats-server", "ratio");
        for (Map.Entry<String, Measurement> each : measurements.entrySet()) {
            List<Double> own = new ArrayList<>();
            List<Double> theirs = new ArrayList<>();
            List<Double> ratios = new ArrayList<>();
            for (int round = 0; round < ROUNDS; round++) {
                own.add(ours.measure(each.getValue()));
                theirs.add(peer.measure(each.getValue()));
                ratios.add(own.getLast() / theirs.getLast());
            }
            table.add(
                    each.getKey(),
                    Spread.format("%.2f", own),
                    Spread.format("%.2f", theirs),
                    Spread.format("%.2f", ratios));
        }
        return table;
    }
}
