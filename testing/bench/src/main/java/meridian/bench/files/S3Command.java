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
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code bench files}. */
@Command(name = "files", description = "Runs Ceph's radosgw and Meridian in turn, each with three replicas.")
public final class S3Command implements Callable<Integer> {

    @Mixin
    private RunOptions options = new RunOptions();

    @Option(
            names = "--minio",
            description = "compare one node with MinIO instead, under load from wrk; needs up to 100 GB of disk")
    private boolean minio;

    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Override
    public Integer call() {
        System.setProperty("http.maxConnections", "256");
        Path home = EtcdCommand.home();
        S3Suite direct = new S3Suite(0);
        Peer peer = minio
                ? new Peer(MinioSystem.NAME, MinioSystem::installed, new WrkSuite(direct, home))
                : new Peer(CephSystem.NAME, () -> new CephSystem(home), direct);
        new Benchmark(
                        minio ? "files-minio" : "files",
                        List.of(peer),
                        options,
                        work -> minio ? new MeridianSystem(home, work, 1, "") : MeridianSystem.cluster(home, work),
                        home,
                        Machine.clock(),
                        Machine.ticker())
                .run(
                        minio ? new WrkSuite(S3Suite.MERIDIAN, home) : S3Suite.MERIDIAN,
                        new Progress(spec.commandLine().getErr()),
                        spec.commandLine().getOut());
        return 0;
    }
}
