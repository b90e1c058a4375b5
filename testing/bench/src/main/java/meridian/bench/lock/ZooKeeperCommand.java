package meridian.bench.lock;

import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.function.DoubleSupplier;
import java.util.function.IntConsumer;
import java.util.stream.Stream;
import meridian.base.Address;
import meridian.base.Machine;
import meridian.bench.BenchFailure;
import meridian.bench.RunningSystem;
import meridian.bench.etcd.EtcdCommand;
import meridian.bench.process.Cleanup;
import meridian.bench.process.Folders;
import meridian.bench.process.LocalCluster;
import meridian.bench.report.Rounds;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code bench zookeeper}. */
@Command(
        name = "zookeeper",
        description = "Measures three nodes and three plain ZooKeeper servers in turn. It needs the usual ports.")
public final class ZooKeeperCommand implements Callable<Integer> {
    private static final List<String> NODES = List.of("127.0.0.1:2181", "127.0.0.1:2191", "127.0.0.1:2201");
    private static final int SESSIONS_PER_SERVER = 2;
    private static final int WARM_UPS = 4;
    private static final byte[] DATA = new byte[100];

    @Option(names = "--window-seconds", paramLabel = "N", description = "of each measurement (default: 3)")
    private int seconds = 3;

    @Spec
    private CommandSpec spec = CommandSpec.create();

    private record Session(ZooKeeper client, String path) {
        static Session open(String server) {
            try {
                ZooKeeper client = new ZooKeeper(server, 40_000, _ -> {});
                return new Session(
                        client,
                        client.create("/bench-", DATA, ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT_SEQUENTIAL));
            } catch (IOException | KeeperException | InterruptedException e) {
                throw new BenchFailure("Failed to connect to " + server, e);
            }
        }

        /** Completes with the number of requests, which follow each other until the deadline. */
        void repeat(boolean write, long deadline, long count, CompletableFuture<Long> done) {
            IntConsumer next = code -> {
                if (code != 0) {
                    done.completeExceptionally(KeeperException.create(KeeperException.Code.get(code)));
                } else if (Machine.ticker().nanos() < deadline) {
                    repeat(write, deadline, count + 1, done);
                } else {
                    done.complete(count);
                }
            };
            if (write) {
                client.setData(path, DATA, -1, (code, _, _, _) -> next.accept(code), null);
            } else {
                client.getData(path, false, (code, _, _, _, _) -> next.accept(code), null);
            }
        }
    }

    @Override
    public Integer call() {
        PrintWriter out = spec.commandLine().getOut();
        try (Cleanup cleanup = Cleanup.atExit()) {
            Path folder = Folders.createTemporary(Path.of(System.getProperty("java.io.tmpdir")));
            cleanup.later(() -> Folders.delete(folder));
            LocalCluster cluster = new LocalCluster(EtcdCommand.home(), folder.resolve("meridian"));
            cleanup.later(() -> cluster.run("down"));
            RunningSystem plain = ZooKeeperSystem.builtWith(EtcdCommand.home()).start(folder);
            cleanup.later(plain::close);
            cluster.run("up");
            out.println(Rounds.compare("first use, s", Map.of("Meridian", () -> firstUse(cluster))));
            cluster.run("status --wait 60");
            List<Session> theirs = open(plain.endpoints().stream().map(Address::toString));
            List<Session> ours = open(NODES.stream());
            for (int depth : List.of(32, 1)) {
                for (boolean write : List.of(true, false)) {
                    Map<String, DoubleSupplier> runs = new LinkedHashMap<>();
                    runs.put("ZooKeeper", () -> throughput(theirs, write, depth));
                    runs.put("Meridian", () -> throughput(ours, write, depth));
                    Rounds.warmUp(depth == 1 ? 1 : WARM_UPS, runs);
                    out.println(Rounds.compare(
                            (write ? "writes/s, " : "reads/s, ") + depth + " in flight per session", runs));
                }
            }
        }
        return 0;
    }

    private static double firstUse(LocalCluster cluster) {
        cluster.run("down");
        cluster.run("up --fresh");
        long start = Machine.ticker().nanos();
        Session session = Session.open(NODES.getFirst());
        double time = (Machine.ticker().nanos() - start) / 1e9;
        try {
            session.client.close();
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
        return time;
    }

    private static List<Session> open(Stream<String> servers) {
        return servers.flatMap(server -> Collections.nCopies(SESSIONS_PER_SERVER, server).stream())
                .map(Session::open)
                .toList();
    }

    private double throughput(List<Session> sessions, boolean write, int depth) {
        long deadline = Machine.ticker().nanos() + Duration.ofSeconds(seconds).toNanos();
        List<CompletableFuture<Long>> chains = new ArrayList<>();
        for (int i = 0; i < depth * sessions.size(); i++) {
            chains.add(new CompletableFuture<>());
            sessions.get(i % sessions.size()).repeat(write, deadline, 0, chains.getLast());
        }
        return chains.stream().mapToLong(CompletableFuture::join).sum() / (double) seconds;
    }
}
