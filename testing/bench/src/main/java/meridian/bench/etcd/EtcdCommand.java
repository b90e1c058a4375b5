package meridian.bench.etcd;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import meridian.base.Machine;
import meridian.base.Ticker;
import meridian.bench.BenchFailure;
import meridian.bench.Benchmark;
import meridian.bench.MeridianSystem;
import meridian.bench.Peer;
import meridian.bench.Progress;
import meridian.bench.RunOptions;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code bench etcd}: Meridian next to etcd, under the same clients of the etcd API. */
@Command(name = "etcd", description = "Runs etcd and Meridian in turn, three nodes each, under the same load.")
public final class EtcdCommand implements Callable<Integer> {
    @Mixin
    private RunOptions options = new RunOptions();

    @Mixin
    private KeyOptions keys = new KeyOptions();

    @Option(names = "--access", description = "enable access control; clients send a token")
    private boolean controlled;

    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Override
    public Integer call() {
        Progress progress = new Progress(spec.commandLine().getErr());
        Ticker ticker = Machine.ticker();
        KeySpace space = keys.space(options.quick());
        Access access = controlled ? Access.CONTROLLED : Access.OPEN;
        EtcdSuite suite = new EtcdSuite(new EtcdProtocol(access, ticker), space, access, progress, ticker);
        List<Peer> peers = List.of(new Peer(EtcdSystem.NAME, EtcdSystem::installed, suite));
        Path home = home();
        new Benchmark(
                        controlled ? "etcd-access" : "etcd",
                        peers,
                        options,
                        work -> MeridianSystem.cluster(home, work),
                        home,
                        Machine.clock(),
                        ticker)
                .run(suite, progress, spec.commandLine().getOut());
        return 0;
    }

    public static Path home() {
        return Optional.ofNullable(System.getProperty("meridian.home"))
                .map(Path::of)
                .orElseThrow(() -> new BenchFailure("Start the benchmarks by ./meridian bench."));
    }
}
