package meridian.bench.sql;

import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import meridian.base.Address;
import meridian.bench.BenchFailure;
import meridian.bench.process.Binaries;
import meridian.bench.process.ChildProcess;
import meridian.bench.process.Cleanup;
import meridian.bench.process.Folders;
import meridian.bench.process.FreePorts;

/** Patroni at its defaults, which replicate asynchronously, on one etcd. */
final class Patroni extends DatabaseCluster {
    private static final int MEMBERS = 3;

    private final Path folder;
    private final Cleanup cleanup;
    private final List<Address> ports = FreePorts.find(2 * MEMBERS + 2);
    private final Map<Integer, ChildProcess> members = new HashMap<>();
    private final boolean root = run("id", "-u").equals("0");

    Patroni(Path parent, Cleanup cleanup) {
        this.folder = Folders.create(parent.resolve("patroni"));
        this.cleanup = cleanup;
        String etcd = "http://" + ports.getLast();
        if (root) {
            run("chown", "postgres", parent, folder);
        }
        start(
                "etcd",
                Binaries.installed("etcd", "etcd-server"),
                "--data-dir",
                folder.resolve("etcd"),
                "--listen-client-urls",
                etcd,
                "--advertise-client-urls",
                etcd,
                "--listen-peer-urls",
                "http://" + ports.get(2 * MEMBERS));
        for (int member = 0; member < MEMBERS; member++) {
            Folders.write(config(member), """
                    scope: bench
                    name: p%d
                    restapi: {listen: "%s", connect_address: "%2$s"}
                    etcd3: {hosts: "%s"}
                    bootstrap: {dcs: {postgresql: {use_pg_rewind: true}}, initdb: [{encoding: UTF8}, data-checksums]}
                    postgresql:
                      listen: "%s"
                      connect_address: "%4$s"
                      data_dir: %s/p%1$d
                      pgpass: %5$s/p%1$d.pgpass
                      bin_dir: %s
                      authentication: {superuser: {username: meridian}, replication: {username: replicator}}
                      pg_hba: [host all all 127.0.0.1/32 trust, host replication all 127.0.0.1/32 trust]
                      parameters: {unix_socket_directories: "%5$s"}
                    """.formatted(
                            member,
                            ports.get(MEMBERS + member),
                            ports.getLast(),
                            ports.get(member),
                            folder,
                            run("pg_config", "--bindir")));
        }
        recover();
    }

    private Path config(int member) {
        return folder.resolve("p" + member + ".yaml");
    }

    private ChildProcess start(String name, Object... command) {
        Stream<String> user = Stream.of(
                        "setpriv", "--reuid=postgres", "--regid=postgres", "--init-groups", "env", "--chdir=/")
                .filter(_ -> root);
        ChildProcess process = ChildProcess.start(
                Stream.concat(user, Stream.of(command).map(Object::toString)).toList(),
                "PATH"::equals,
                Map.of(),
                folder.resolve(name + ".log"));
        cleanup.later(process::close);
        return process;
    }

    private String list() {
        return run("patronictl", "-c", config(0), "list", "--format", "tsv");
    }

    private int primary() {
        return Integer.parseInt(find("\tp(\\d)\t.*\tLeader", list()));
    }

    Address primaryAddress() {
        return ports.get(primary());
    }

    @Override
    String jdbcUrl() {
        return "jdbc:postgresql://%s,%s,%s/postgres".formatted(ports.get(0), ports.get(1), ports.get(2));
    }

    @Override
    void recover() {
        members.values().removeIf(member -> ProcessHandle.of(member.id()).isEmpty());
        IntStream.range(0, MEMBERS)
                .forEach(number -> members.computeIfAbsent(
                        number, _ -> start("p" + number, Binaries.installed("patroni", "patroni"), config(number))));
        for (long seconds = 0; seconds < TIMEOUT.toSeconds(); seconds += MEMBERS) {
            members.values().forEach(member -> member.requireAliveFor(Duration.ofSeconds(1)));
            if (list().lines()
                            .filter(line ->
                                    line.matches(".*\t(Leader\trunning.*|Replica\t(running|streaming)\t\\d+\t0)"))
                            .count()
                    == MEMBERS) {
                return;
            }
        }
        throw new BenchFailure("Patroni did not recover: " + list());
    }

    @Override
    void switchOver() {
        run("patronictl", "-c", config(0), "switchover", "--force");
    }

    @Override
    long primaryPid() {
        return Objects.requireNonNull(members.get(primary())).id();
    }

    /** Patroni detaches the server. */
    @Override
    Stream<ProcessHandle> servers(ProcessHandle manager) {
        ProcessHandle server = ProcessHandle.of(
                        Long.parseLong(run("head", "-n1", folder.resolve("p" + primary() + "/postmaster.pid"))))
                .orElseThrow();
        return Stream.concat(Stream.of(server), server.descendants());
    }
}
