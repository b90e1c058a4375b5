package meridian.bench.regions;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.stream.IntStream;
import meridian.base.Address;
import meridian.base.Machine;
import meridian.bench.Benchmark;
import meridian.bench.MeridianSystem;
import meridian.bench.Peer;
import meridian.bench.Progress;
import meridian.bench.RunOptions;
import meridian.bench.RunningSystem;
import meridian.bench.Suite;
import meridian.bench.SystemUnderTest;
import meridian.bench.etcd.EtcdCommand;
import meridian.bench.etcd.EtcdSystem;
import meridian.bench.process.FreePorts;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code bench regions}: the cost of latency, and of losing the leader's region. */
@Command(
        name = "regions",
        description = "Runs etcd and Meridian in turn, in three regions that are 80, 150 and 220 ms apart.")
public final class RegionsCommand implements Callable<Integer> {
    private static final int NODES = LongLinks.REGIONS.size();

    @Mixin
    private RunOptions options = new RunOptions();

    @Option(names = "--paxos", description = "Measures a Paxos space, next to a Raft space and etcd.")
    private boolean paxos;

    @Option(
            names = "--one-region",
            description = "Measures the throughput of a Paxos space next to a Raft space, without simulated latency.")
    private boolean oneRegion;

    @Option(
            names = "--read-leases",
            description = "Measures linearizable reads in the home region, with and without read leases.")
    private boolean readLeases;

    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Override
    public Integer call() {
        Path home = EtcdCommand.home();
        if (readLeases) {
            RegionsSuite regions = new RegionsSuite("raft", Machine.ticker());
            run(
                    "read-leases",
                    List.of(otherSpace("no-leases", new ReadLeasesSuite(regions, false), home)),
                    new ReadLeasesSuite(regions, true),
                    home);
            return 0;
        }
        List<Address> ports = FreePorts.find(3 * NODES);
        try (LongLinks links = new LongLinks(ports.subList(2 * NODES, 3 * NODES))) {
            IntStream.range(0, NODES).forEach(i -> links.open(i, ports.get(NODES + i)));
            List<Peer> peers = new ArrayList<>();
            if (paxos || oneRegion) {
                peers.add(otherSpace("raft-space", suite("raft"), home));
            }
            if (!oneRegion) {
                peers.add(new Peer(EtcdSystem.NAME, () -> new DistantEtcd(EtcdSystem.installed(), ports), suite("")));
            }
            run(name(), peers, suite(paxos || oneRegion ? "paxos" : "raft"), home);
        }
        return 0;
    }

    private void run(String name, List<Peer> peers, Suite suite, Path home) {
        new Benchmark(name, peers, options, work -> meridian(home, work), home, Machine.clock(), Machine.ticker())
                .run(
                        suite,
                        new Progress(spec.commandLine().getErr()),
                        spec.commandLine().getOut());
    }

    private Peer otherSpace(String name, Suite suite, Path home) {
        return new Peer(name, () -> meridian(home, home.resolve("target")).called(name), suite);
    }

    private String name() {
        if (oneRegion) {
            return "paxos-one-region";
        }
        return paxos ? "paxos" : "regions";
    }

    private Suite suite(String kind) {
        RegionsSuite regions = new RegionsSuite(kind, Machine.ticker());
        return paxos || oneRegion ? new PaxosSuite(regions, oneRegion) : regions;
    }

    private MeridianSystem meridian(Path home, Path work) {
        return oneRegion
                ? MeridianSystem.cluster(home, work)
                : new MeridianSystem(
                        home,
                        work,
                        NODES,
                        "",
                        "--regions=" + String.join(",", LongLinks.REGIONS),
                        "--round-trips=" + LongLinks.ROUND_TRIPS);
    }

    /** @param ports those for clients, those for peers, and those of their proxies */
    private record DistantEtcd(EtcdSystem etcd, List<Address> ports) implements SystemUnderTest {
        @Override
        public String name() {
            return etcd.name();
        }

        @Override
        public boolean onJvm() {
            return false;
        }

        @Override
        public String version() {
            return etcd.version();
        }

        @Override
        public RunningSystem start(Path folder) {
            return etcd.start(
                    folder,
                    ports.subList(0, NODES),
                    ports.subList(NODES, 2 * NODES),
                    ports.subList(2 * NODES, 3 * NODES));
        }
    }
}
