package meridian.bench.regions;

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
import meridian.bench.etcd.EtcdCommand;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code bench shards}: the cost of shards, of transactions across them, and of a split. */
@Command(name = "shards", description = "Runs a sharded and an unsharded space in turn, on three nodes.")
public final class ShardsCommand implements Callable<Integer> {
    private static final String PEER = "unsharded";

    @Mixin
    private RunOptions options = new RunOptions();

    @Option(names = "--shards", description = "The number of shards, at least 2 (default: 3).")
    private int shards = 3;

    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Override
    public Integer call() {
        Ticker ticker = Machine.ticker();
        Path home = EtcdCommand.home();
        RegionsSuite base = new RegionsSuite("raft", ticker);
        Peer peer = new Peer(
                PEER,
                () -> MeridianSystem.cluster(home, home.resolve("target")).called(PEER),
                new ShardsSuite(base, shards, false));
        new Benchmark(
                        "shards",
                        List.of(peer),
                        options,
                        work -> MeridianSystem.cluster(home, work),
                        home,
                        Machine.clock(),
                        ticker)
                .run(
                        new ShardsSuite(base, shards, true),
                        new Progress(spec.commandLine().getErr()),
                        spec.commandLine().getOut());
        return 0;
    }
}
