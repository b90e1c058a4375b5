package meridian.bench.sql;

import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.function.DoubleSupplier;
import java.util.stream.Stream;
import meridian.base.Address;
import meridian.bench.process.Binaries;
import meridian.bench.process.ChildProcess;
import meridian.bench.process.Cleanup;
import meridian.bench.process.Folders;
import meridian.bench.process.FreePorts;
import meridian.bench.report.Rounds;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code bench sql}. */
@Command(
        name = "sql",
        description =
                "Measures PostgreSQL's proxy and failover, in turn with HAProxy and Patroni. It needs the usual ports.")
public final class SqlCommand implements Callable<Integer> {

    @Option(names = "--window-seconds", paramLabel = "N", description = "of each run of pgbench (default: 4)")
    private int seconds = 4;

    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Override
    public Integer call() {
        try (Cleanup cleanup = Cleanup.atExit()) {
            Path folder = Folders.createTemporary(Path.of(System.getProperty("java.io.tmpdir")));
            cleanup.later(() -> Folders.delete(folder));
            MeridianDatabase ours = new MeridianDatabase(folder, cleanup);
            compare("create, s", Map.of("Meridian", () -> {
                double time = ours.create("trial");
                ours.delete("trial");
                return time;
            }));
            ours.create("bench");
            Patroni peer = new Patroni(folder, cleanup);
            throughput(paths(ours, peer, folder, cleanup));
            compare(
                    "switchover, s",
                    new TreeMap<>(Map.of(
                            "Meridian",
                            () -> ours.outage(ours::switchOver),
                            "Patroni",
                            () -> peer.outage(peer::switchOver))));
            compare(
                    "kill, s",
                    new TreeMap<>(Map.of(
                            "Meridian",
                            () -> ours.outage(ours::killPrimary),
                            "Patroni",
                            () -> peer.outage(peer::killPrimary))));
        }
        return 0;
    }

    /** All but the last lead to the same server. */
    private static SequencedMap<String, String> paths(
            MeridianDatabase ours, Patroni peer, Path folder, Cleanup cleanup) {
        List<Address> proxies = FreePorts.find(2);
        Path config = Folders.write(folder.resolve("haproxy.cfg"), """
                defaults
                  mode tcp
                  timeout connect 5s
                  timeout client 1h
                  timeout server 1h
                listen meridian
                  bind %s
                  server primary unix@%s/.s.PGSQL.5432
                listen patroni
                  bind %s
                  server primary %s
                """.formatted(
                        proxies.getFirst(), ours.socketFolder(), proxies.getLast(), peer.primaryAddress()));
        cleanup.later(ChildProcess.start(
                List.of(Binaries.installed("haproxy", "haproxy").toString(), "-f", config.toString()),
                _ -> true,
                Map.of(),
                folder.resolve("haproxy.log"))::close);
        SequencedMap<String, String> paths = new LinkedHashMap<>();
        paths.put(
                "direct, Unix socket",
                "postgresql://meridian:" + ours.socketPassword() + "@/bench?host=" + ours.socketFolder());
        paths.put(
                "the primary's node",
                "postgresql://meridian@127.0.0.1:" + MeridianDatabase.port(ours.primary()) + "/bench");
        paths.put("HAProxy", "postgresql://meridian:" + ours.socketPassword() + "@" + proxies.getFirst() + "/bench");
        paths.put(
                "another node",
                "postgresql://meridian@127.0.0.1:" + MeridianDatabase.port(ours.primary() + 1) + "/bench");
        paths.put("Patroni behind HAProxy", "postgresql://meridian@" + proxies.getLast() + "/postgres");
        return paths;
    }

    private void throughput(SequencedMap<String, String> paths) {
        Stream.of(paths.firstEntry(), paths.lastEntry())
                .forEach(path -> DatabaseCluster.run("pgbench", "--initialize", "--scale=10", path.getValue()));
        for (String script : List.of("select-only", "tpcb-like")) {
            Map<String, DoubleSupplier> runs = new LinkedHashMap<>();
            paths.forEach((name, url) -> runs.put(
                    name,
                    () -> Double.parseDouble(DatabaseCluster.find(
                            "^tps = (\\S+)",
                            DatabaseCluster.run(
                                    "pgbench", "--client=8", "--builtin=" + script, "--time=" + seconds, url)))));
            Rounds.warmUp(2, runs);
            compare(script + ", transactions/s", runs);
        }
    }

    private void compare(String title, Map<String, DoubleSupplier> runs) {
        spec.commandLine().getOut().println(Rounds.compare(title, runs));
    }
}
