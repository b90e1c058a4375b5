package meridian.bench.mixed;

import java.nio.file.Path;
import java.util.List;
import meridian.base.Address;
import meridian.base.Machine;
import meridian.bench.FirstWrite;
import meridian.bench.MeridianSystem;
import meridian.bench.RunningSystem;
import meridian.bench.Suite;
import meridian.bench.etcd.EtcdCommand;
import meridian.bench.files.S3Suite;
import meridian.bench.kafka.LogCommand;
import meridian.bench.process.Cleanup;
import meridian.bench.process.Folders;

/** Three nodes on which Kafka, the cache and files have had a write. */
record MixedCluster(RunningSystem nodes, Path data) {
    static final List<Suite> SUITES = List.of(LogCommand.meridianSuite(), S3Suite.MERIDIAN);

    static MixedCluster start(Cleanup cleanup) {
        Path work = Folders.createTemporary(Path.of(System.getProperty("java.io.tmpdir")));
        cleanup.later(() -> Folders.delete(work));
        RunningSystem nodes = MeridianSystem.cluster(EtcdCommand.home(), work).start(work);
        cleanup.later(nodes::close);
        SUITES.forEach(suite -> suite.protocol().awaitFirstWrite(nodes));
        Address first = nodes.endpoints().getFirst();
        FirstWrite.await(nodes, first, () -> CacheSets.writeOnce(first), Machine.ticker());
        return new MixedCluster(nodes, work.resolve("data"));
    }
}
