package meridian.bench.kafka;

import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import meridian.base.Machine;
import meridian.base.Ticker;
import meridian.bench.Benchmark;
import meridian.bench.MeridianSystem;
import meridian.bench.Peer;
import meridian.bench.Progress;
import meridian.bench.RunOptions;
import meridian.bench.Suite;
import meridian.bench.etcd.EtcdCommand;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/** {@code bench log}: Kafka within Meridian's nodes next to Kafka in processes of its own. */
@Command(
        name = "log",
        description = "Runs Kafka by itself and in Meridian's nodes in turn, three brokers each, from the same jars.")
public final class LogCommand implements Callable<Integer> {
    private static final int NODES = 3;

    /** Where the launcher puts Kafka's port. */
    private static final int BEHIND_CLIENTS = 3;

    @Mixin
    private RunOptions options = new RunOptions();

    @Spec
    private CommandSpec spec = CommandSpec.create();

    public static Suite meridianSuite() {
        return new LogSuite(new Kafka(BEHIND_CLIENTS, Machine.ticker()), true);
    }

    @Override
    public Integer call() {
        Ticker ticker = Machine.ticker();
        Path home = EtcdCommand.home();

        Peer kafka = new Peer(KafkaSystem.NAME, KafkaSystem::new, new LogSuite(new Kafka(0, ticker), false));
        new Benchmark(
                        "log",
                        List.of(kafka),
                        options,
                        work -> new MeridianSystem(home, work, NODES, "kafka: {startup: always}\n"),
                        home,
                        Machine.clock(),
                        ticker)
                .run(
                        meridianSuite(),
                        new Progress(spec.commandLine().getErr()),
                        spec.commandLine().getOut());
        return 0;
    }
}
