package meridian.bench.cache;

import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.function.Function;
import java.util.stream.Stream;
import meridian.base.Machine;
import meridian.bench.BenchFailure;
import meridian.bench.Benchmark;
import meridian.bench.MeridianSystem;
import meridian.bench.Peer;
import meridian.bench.Progress;
import meridian.bench.RunOptions;
import meridian.bench.SystemUnderTest;
import meridian.bench.cache.CacheSuite.Kind;
import meridian.bench.etcd.EtcdCommand;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code bench cache}: the cache of one node next to Valkey. */
@Command(name = "cache", description = "Runs the cache of one node and valkey-server in turn.")
public final class CacheCommand implements Callable<Integer> {
    /** Where the launcher puts the cache's port. */
    private static final int BEHIND_CLIENTS = 7;

    @Mixin
    private RunOptions options = new RunOptions();

    @Option(names = "--large", description = "Measures latency with 4 GiB of entries. Needs 14 GiB of memory.")
    private boolean large;

    @Option(names = "--replicas", description = "Measures three nodes next to one, and a failover.")
    private boolean replicas;

    @Option(
            names = "--everysec",
            description = "Measures writes with an append-only file that is fsynced every second.")
    private boolean everysec;

    @Option(names = "--shards", description = "The number of shards of the one node (default: 1).")
    private int shards = 1;

    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Override
    public Integer call() {
        Path home = EtcdCommand.home();
        if (Stream.of(large, replicas, everysec, shards != 1)
                        .filter(chosen -> chosen)
                        .count()
                > 1) {
            throw new BenchFailure("--large, --replicas, --everysec and --shards are separate benchmarks: choose one.");
        } else if (large) {
            run(
                    "cache-large",
                    Kind.LARGE,
                    valkey(Kind.LARGE),
                    work -> new MeridianSystem(home, work, 1, "cache: {memory: 5GiB}\n", "--heap=7g"));
        } else if (everysec) {
            run(
                    "cache-everysec",
                    Kind.EVERYSEC,
                    valkey(Kind.EVERYSEC),
                    work -> new MeridianSystem(home, work, 1, "cache: {persistence: everysec}\n"));
        } else if (replicas) {
            Peer alone = new Peer(
                    "alone",
                    () -> new MeridianSystem(home, home.resolve("target"), 1, "").called("alone"),
                    suite(BEHIND_CLIENTS, Kind.ALONE));
            run("cache-replicas", Kind.REPLICATED, alone, work -> new MeridianSystem(home, work, 3, ""));
        } else {
            run(
                    shards == 1 ? "cache" : "cache-shards",
                    Kind.SMALL,
                    valkey(Kind.SMALL),
                    work -> new MeridianSystem(home, work, 1, "cache: {shards: " + shards + "}\n"));
        }
        return 0;
    }

    private Peer valkey(Kind kind) {
        return new Peer(ValkeySystem.NAME, () -> ValkeySystem.installed(kind == Kind.EVERYSEC), suite(0, kind));
    }

    private CacheSuite suite(int offset, Kind kind) {
        return new CacheSuite(new RedisProtocol(offset, Machine.ticker()), kind, shards);
    }

    private void run(String name, Kind kind, Peer peer, Function<Path, SystemUnderTest> meridian) {
        new Benchmark(name, List.of(peer), options, meridian, EtcdCommand.home(), Machine.clock(), Machine.ticker())
                .run(
                        suite(BEHIND_CLIENTS, kind),
                        new Progress(spec.commandLine().getErr()),
                        spec.commandLine().getOut());
    }
}
