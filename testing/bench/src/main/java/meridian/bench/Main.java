package meridian.bench;

import io.netty.util.internal.logging.InternalLoggerFactory;
import io.netty.util.internal.logging.JdkLoggerFactory;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import meridian.bench.autoscale.AutoscaleCommand;
import meridian.bench.cache.CacheCommand;
import meridian.bench.edge.CdnCommand;
import meridian.bench.edge.EdgeCommand;
import meridian.bench.encryption.EncryptionCommand;
import meridian.bench.etcd.EtcdCommand;
import meridian.bench.etcd.LoadCommand;
import meridian.bench.files.S3Command;
import meridian.bench.flow.FlowCommand;
import meridian.bench.kafka.LogCommand;
import meridian.bench.lock.LocksCommand;
import meridian.bench.lock.ZooKeeperCommand;
import meridian.bench.messaging.MessagingCommand;
import meridian.bench.mixed.IdleCommand;
import meridian.bench.mixed.MixedCommand;
import meridian.bench.query.QueryCommand;
import meridian.bench.regions.RegionsCommand;
import meridian.bench.regions.ShardsCommand;
import meridian.bench.registry.RegistryCommand;
import meridian.bench.sql.SqlCommand;
import meridian.bench.time.BoundCommand;
import meridian.bench.time.ClockCommand;
import meridian.bench.time.TimeCommand;
import meridian.bench.volume.VolumeCommand;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.OptionSpec;

/** The benchmarks behind {@code ./meridian bench}. */
@Command(
        name = "meridian bench",
        description = "Benchmarks Meridian against its peers on this machine.",
        subcommands = {
            EtcdCommand.class,
            LocksCommand.class,
            LogCommand.class,
            CacheCommand.class,
            RegionsCommand.class,
            ShardsCommand.class,
            S3Command.class,
            EncryptionCommand.class,
            TimeCommand.class,
            ClockCommand.class,
            BoundCommand.class,
            EdgeCommand.class,
            CdnCommand.class,
            RegistryCommand.class,
            FlowCommand.class,
            QueryCommand.class,
            MessagingCommand.class,
            SqlCommand.class,
            ZooKeeperCommand.class,
            AutoscaleCommand.class,
            IdleCommand.class,
            VolumeCommand.class,
            MixedCommand.class,
            ChartCommand.class,
            LoadCommand.class
        })
public final class Main {
    private Main() {}

    public static void main(String... arguments) {
        // Netty would prefer SLF4J, which is on the class path without a backend.
        InternalLoggerFactory.setDefaultFactory(JdkLoggerFactory.INSTANCE);
        System.exit(run(arguments));
    }

    private static int run(String... arguments) {
        PrintWriter out = new PrintWriter(System.out, true, StandardCharsets.UTF_8);
        PrintWriter err = new PrintWriter(System.err, true, StandardCharsets.UTF_8);
        CommandLine commands = new CommandLine(new Main());
        explainItself(commands);
        commands.getSubcommands().values().forEach(Main::explainItself);
        return commands.setOut(out)
                .setErr(err)
                .setCaseInsensitiveEnumValuesAllowed(true)
                .setExecutionExceptionHandler((failure, command, _) -> explain(failure, command.getErr()))
                .execute(arguments);
    }

    private static void explainItself(CommandLine command) {
        command.getCommandSpec()
                .addOption(OptionSpec.builder("-h", "--help")
                        .usageHelp(true)
                        .description("show this help")
                        .build());
    }

    /** An expected failure explains itself; any other is a bug. */
    private static int explain(Exception failure, PrintWriter err) throws Exception {
        if (failure instanceof BenchFailure) {
            err.println(failure.getMessage());
            return CommandLine.ExitCode.SOFTWARE;
        }
        throw failure;
    }
}
