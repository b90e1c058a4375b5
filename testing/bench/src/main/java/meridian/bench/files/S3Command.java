package meridian.bench.files;

import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import meridian.base.Machine;
import meridian.bench.Benchmark;
import meridian.bench.MeridianSystem;
import meridian.bench.Peer;
import meridian.bench.Progress;
import meridian.bench.RunOptions;
import meridian.bench.etcd.EtcdCommand;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/** {@code bench files}. */
@Command(name = "files", description = "Runs Ceph's radosgw and Meridian in turn, each with three replicas.")
public final class S3Command implements Callable<Integer> {

    @Mixin
    private RunOptions options = new RunOptions();

    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Override
    public Integer call() {
        System.setProperty("http.maxConnections", "256");
        Path home = EtcdCommand.home();
        new Benchmark(
                        "files",
                        List.of(new Peer(CephSystem.NAME, () -> new CephSystem(home), new S3Suite(0))),
                        options,
                        work -> MeridianSystem.cluster(home, work),
                        home,
                        Machine.clock(),
                        Machine.ticker())
                .run(
                        S3Suite.MERIDIAN,
                        new Progress(spec.commandLine().getErr()),
                        spec.commandLine().getOut());
        return 0;
    }
}
