package meridian.bench.lock;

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
import meridian.bench.etcd.Access;
import meridian.bench.etcd.EtcdCommand;
import meridian.bench.etcd.EtcdProtocol;
import meridian.bench.etcd.EtcdSystem;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/** {@code bench locks}: Meridian's locks and elections next to etcd's, and to the locks of ZooKeeper. */
@Command(
        name = "locks",
        description = "Runs etcd, ZooKeeper and Meridian in turn, three nodes each, with clients that lock and unlock.")
public final class LocksCommand implements Callable<Integer> {
    @Mixin
    private RunOptions options = new RunOptions();

    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Override
    public Integer call() {
        Ticker ticker = Machine.ticker();
        Path home = EtcdCommand.home();
        LockSuite locks =
                new LockSuite(new EtcdProtocol(Access.OPEN, ticker), new JetcdLibrary(JetcdLibrary.Kind.LOCK), ticker);
        Suite suite = new ElectionSuite(locks, new JetcdLibrary(JetcdLibrary.Kind.ELECTION));
        Suite curator = new LockSuite(new ZooKeeperProtocol(ticker), new CuratorLibrary(), ticker);
        List<Peer> peers = List.of(
                new Peer(EtcdSystem.NAME, EtcdSystem::installed, suite),
                new Peer(ZooKeeperSystem.NAME, () -> ZooKeeperSystem.builtWith(home), curator));
        new Benchmark(
                        "locks",
                        peers,
                        options,
                        work -> MeridianSystem.cluster(home, work),
                        home,
                        Machine.clock(),
                        ticker)
                .run(
                        suite,
                        new Progress(spec.commandLine().getErr()),
                        spec.commandLine().getOut());
        return 0;
    }
}
