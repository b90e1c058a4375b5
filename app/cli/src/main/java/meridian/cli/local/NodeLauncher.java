package meridian.cli.local;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import meridian.base.Address;
import meridian.base.Disk;
import meridian.base.Machine;
import meridian.base.Ticker;
import meridian.command.Failure;
import meridian.command.PasswordSource;
import meridian.command.Text;
import meridian.server.PortOwner;

/** Starts nodes as processes that outlive this one, and waits until they serve. */
public final class NodeLauncher {
    private static final Duration READY_MAX = Duration.ofSeconds(90);
    private static final Duration HEALTH_MAX = Duration.ofSeconds(3);
    private static final int PAUSE_MILLIS = 20;
    private static final int LOG_END_BYTES = 64 << 10;
    private static final Path SETSID = Path.of("/usr/bin/setsid");

    private final Installation installation;
    private final Disk disk;
    private final Ticker ticker = Machine.ticker();

    NodeLauncher(Installation installation, Disk disk) {
        this.installation = installation;
        this.disk = disk;
    }

    /** Returns when all nodes serve linearizable reads; throws {@link Failure} if one fails to start. */
    void start(List<LocalNode> nodes, List<String> javaOptions) {
        refusePortsInUse(nodes);
        // The command's own options come last, and so override those of the environment.
        List<String> options = Stream.concat(
                        Machine.variable("MERIDIAN_JAVA_OPTIONS").stream()
                                .flatMap(words -> Stream.of(words.split("\\s+")))
                                .filter(word -> !word.isEmpty()),
                        javaOptions.stream())
                .toList();
        List<Started> started =
                nodes.stream().map(node -> launch(node, options)).toList();
        awaitReady(started);
    }

    static void refusePortsInUse(List<LocalNode> nodes) {
        List<String> problems = portsInUse(nodes);
        if (!problems.isEmpty()) {
            throw new Failure(String.join("\n", problems) + "\nOther ports for a new cluster: --base-port PORT");
        }
    }

    /** One message for each node port that cannot be bound. */
    public static List<String> portsInUse(List<LocalNode> nodes) {
        List<String> problems = new ArrayList<>();
        for (LocalNode node : nodes) {
            inspect("client.listen", node.config().client().listen(), problems);
            inspect("peer.listen", node.config().peer().port().listen(), problems);
            inspect("metrics.listen", node.config().metrics().listen(), problems);
        }
        return problems;
    }

    private static void inspect(String setting, Address address, List<String> problems) {
        try (ServerSocket socket = new ServerSocket()) {
            // As servers do, so that a port with connections in TIME_WAIT can be bound.
            socket.setReuseAddress(true);
            socket.bind(new InetSocketAddress(address.host(), address.port()));
        } catch (IOException e) {
            problems.add(PortOwner.refusal(setting, address, e));
        }
    }

    private Started launch(LocalNode node, List<String> javaOptions) {
        // It holds messages, objects and the audit log, and other users of this machine may be able to enter its
        // parent.
        Path data = node.config().node().data();
        disk.createPrivateFolder(data);
        List<String> command = new ArrayList<>();
        // In a session of its own, so that closing the terminal or Ctrl-C in it does not reach the node.
        if (Files.isExecutable(SETSID)) {
            command.add(SETSID.toString());
        }
        command.addAll(installation.node(javaOptions, node.file()));
        try {
            ProcessBuilder builder = new ProcessBuilder(command)
                    .directory(node.output().resolveSibling("").toFile())
                    .redirectInput(new java.io.File("/dev/null"))
                    .redirectErrorStream(true)
                    .redirectOutput(node.output().toFile());
            // A node does not need them, and they would be readable in its process environment.
            builder.environment().keySet().removeAll(PasswordSource.VARIABLES);
            Process process = builder.start();
            return new Started(node, process);
        } catch (IOException e) {
            throw new Failure("Cannot start " + node.id() + ": " + e.getMessage(), e);
        }
    }

    private void awaitReady(List<Started> all) {
        long begin = ticker.nanos();
        List<Started> waiting = new ArrayList<>(all);
        while (!waiting.isEmpty()) {
            all.forEach(this::refuseEnded);
            waiting.removeIf(each -> each.node().isHealthy(HEALTH_MAX));
            if (!waiting.isEmpty() && ticker.since(begin).compareTo(READY_MAX) > 0) {
                throw new Failure(waiting.getFirst().node().id() + " runs but is not ready after "
                        + READY_MAX.toSeconds() + " s; its log: "
                        + waiting.getFirst().node().config().node().data().resolve("node.log"));
            }
            pause(waiting);
        }
    }

    /** Waits briefly, or until the node exits. */
    private static void pause(List<Started> waiting) {
        if (!waiting.isEmpty()) {
            try {
                waiting.getFirst().process().waitFor(PAUSE_MILLIS, TimeUnit.MILLISECONDS);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new Failure("Interrupted; the nodes continue to start.", e);
            }
        }
    }

    private void refuseEnded(Started started) {
        if (!started.process().isAlive()) {
            // The JVM announces options from the environment, which explains nothing.
            String output = new String(disk.read(started.node().output()), StandardCharsets.UTF_8)
                    .replaceAll("(?m)^(NOTE: )?Picked up \\w+_OPTIONS: .*", "")
                    .strip();
            throw new Failure(
                    started.node().id() + " did not start:\n" + (output.isEmpty() ? silence(started) : output));
        }
    }

    /** A node that was killed or has a full disk prints nothing; its log may show the preceding events. */
    private String silence(Started started) {
        Path log = started.node().config().node().data().resolve("node.log");
        return "it exited with code " + started.process().exitValue()
                + " and no output. It may have been killed, or its disk may be full. "
                + lastError(log).map(line -> "Last log line: " + line).orElse("Its log: " + log);
    }

    private Optional<String> lastError(Path log) {
        if (!disk.exists(log)) {
            return Optional.empty();
        }
        byte[] end = disk.read(log, Math.max(0, disk.size(log) - LOG_END_BYTES), LOG_END_BYTES);
        return new String(end, StandardCharsets.UTF_8)
                .lines()
                .filter(line -> line.contains(" ERROR ") || line.contains(" WARN "))
                .reduce((_, last) -> Text.printable(last));
    }

    private record Started(LocalNode node, Process process) {}
}
