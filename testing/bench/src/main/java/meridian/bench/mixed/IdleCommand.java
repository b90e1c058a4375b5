package meridian.bench.mixed;

import java.io.PrintWriter;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import meridian.base.Machine;
import meridian.bench.etcd.EtcdCommand;
import meridian.bench.process.Cleanup;
import meridian.bench.process.LocalCluster;
import meridian.bench.process.ThreadUsage;
import meridian.bench.report.Spread;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code bench idle}. */
@Command(
        name = "idle",
        description =
                "Measures the CPU time of three idle nodes with Kafka, the cache and files in use, and the time of `kv get`.")
public final class IdleCommand implements Callable<Integer> {
    private static final Duration WINDOW = Duration.ofMinutes(1);
    private static final int COMMANDS = 21;

    @Option(names = "--minutes", defaultValue = "15", description = "number of windows (default: ${DEFAULT-VALUE})")
    private int minutes;

    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Override
    public Integer call() throws InterruptedException {
        PrintWriter out = spec.commandLine().getOut();
        try (Cleanup cleanup = Cleanup.atExit()) {
            MixedCluster cluster = MixedCluster.start(cleanup);
            List<Long> nodes = cluster.nodes().processIds();
            List<Long> brokers = cluster.nodes().allProcessIds().stream()
                    .filter(id -> !nodes.contains(id))
                    .toList();
            for (int minute = 1; minute <= minutes; minute++) {
                ThreadUsage nodesBefore = ThreadUsage.of(nodes);
                ThreadUsage brokersBefore = ThreadUsage.of(brokers);
                Thread.sleep(WINDOW);
                out.println("minute " + minute);
                out.println("  nodes:   " + describe(ThreadUsage.of(nodes).since(nodesBefore)));
                out.println("  brokers: " + describe(ThreadUsage.of(brokers).since(brokersBefore)));
            }
            LocalCluster commands = new LocalCluster(EtcdCommand.home(), cluster.data());
            commands.run("kv put key value");
            out.println("kv get, seconds: "
                    + Spread.format(
                            "%.2f",
                            Stream.generate(() -> secondsOfGet(commands))
                                    .limit(COMMANDS)
                                    .toList()));
        }
        return 0;
    }

    private static String describe(ThreadUsage usage) {
        return String.format(
                Locale.ROOT,
                "%.1f %% of a core, %d context switches/s; %s",
                100.0 * usage.nanos() / WINDOW.toNanos(),
                usage.runs() / WINDOW.toSeconds(),
                usage.shares());
    }

    private static double secondsOfGet(LocalCluster commands) {
        long begin = Machine.ticker().nanos();
        commands.run("kv get key");
        return Machine.ticker().since(begin).toNanos() / 1e9;
    }
}
