package meridian.bench.encryption;

import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.Callable;
import meridian.base.Encryption;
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
import meridian.bench.etcd.EtcdSuite;
import meridian.bench.etcd.KeyOptions;
import meridian.bench.files.S3Suite;
import meridian.bench.process.Folders;
import meridian.bench.process.LocalCluster;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/** {@code bench encryption}. */
@Command(name = "encryption", description = "Runs three nodes without and with encryption at rest in turn.")
public final class EncryptionCommand implements Callable<Integer> {
    private static final String PEER = "unencrypted";

    @Mixin
    private RunOptions options = new RunOptions();

    @Mixin
    private KeyOptions keys = new KeyOptions();

    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Override
    public Integer call() {
        Path home = EtcdCommand.home();
        Ticker ticker = Machine.ticker();
        Progress progress = new Progress(spec.commandLine().getErr());
        Suite suite = new EncryptionSuite(
                new EtcdSuite(
                        new EtcdProtocol(Access.OPEN, ticker),
                        keys.space(options.quick()),
                        Access.OPEN,
                        progress,
                        ticker),
                S3Suite.MERIDIAN);
        Peer peer = new Peer(
                PEER, () -> MeridianSystem.cluster(home, home.resolve("target")).called(PEER), suite);
        new Benchmark(
                        "encryption",
                        List.of(peer),
                        options,
                        work -> encrypted(home, work),
                        home,
                        Machine.clock(),
                        ticker)
                .run(suite, progress, spec.commandLine().getOut());
        return 0;
    }

    private static MeridianSystem encrypted(Path home, Path work) {
        Path key = Folders.write(
                work.resolve("master.key"),
                HexFormat.of().formatHex(Machine.randomness().nextBytes(Encryption.KEY_BYTES)));
        String settings = "encryption: {key-file: %s, keyring: %s}".formatted(key, work.resolve("keyring"));
        new LocalCluster(home, work)
                .run("encryption init --config " + Folders.write(work.resolve("encryption.yaml"), settings));
        return MeridianSystem.cluster(home, work, settings);
    }
}
