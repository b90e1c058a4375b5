package meridian.bench.sql;

import java.nio.file.Path;
import meridian.base.Bytes;
import meridian.base.Machine;
import meridian.bench.etcd.EtcdCommand;
import meridian.bench.process.Cleanup;
import meridian.bench.process.Folders;
import meridian.bench.process.LocalCluster;

/** Three local nodes on the usual ports, with the database "bench". */
final class MeridianDatabase extends DatabaseCluster {
    private final Path data;

    MeridianDatabase(Path folder, Cleanup cleanup) {
        this.data = folder.resolve("meridian");
        cleanup.later(() -> meridian("down"));
        meridian("up");
    }

    private String meridian(String line) {
        return new LocalCluster(EtcdCommand.home(), data).run(line);
    }

    /** Returns the seconds until the first query is answered. */
    double create(String name) {
        long start = Machine.ticker().nanos();
        run("psql", find("^(postgresql:.*)", meridian("sql create " + name)), "-c", "CREATE TABLE first ()");
        return (Machine.ticker().nanos() - start) / 1e9;
    }

    void delete(String name) {
        meridian("sql delete --yes " + name);
        meridian("sql purge --yes " + name);
    }

    /** From 0. */
    int primary() {
        return Integer.parseInt(find("^n(\\d) .* primary$", meridian("sql show bench"))) - 1;
    }

    static int port(int node) {
        return 5432 + 10 * (node % 3);
    }

    Path socketFolder() {
        Path replicas = data.resolve("n" + (primary() + 1)).resolve("postgres");
        return replicas.resolve(find("^(bench-\\w+)$", String.join("\n", Folders.names(replicas))));
    }

    /** Returns the password that a connection needs if it does not go through a node. */
    String socketPassword() {
        return find(
                ":(\\w+)$",
                Bytes.wrap(Machine.disk().read(socketFolder().resolve("passfile")))
                        .toUtf8());
    }

    @Override
    String jdbcUrl() {
        return "jdbc:postgresql://127.0.0.1:%d,127.0.0.1:%d,127.0.0.1:%d/bench".formatted(port(0), port(1), port(2));
    }

    @Override
    void recover() {
        meridian("up");
        meridian("status --wait 120");
    }

    @Override
    void switchOver() {
        meridian("sql switchover bench");
    }

    @Override
    long primaryPid() {
        return Long.parseLong(find("^n" + (primary() + 1) + " +\\S+ +\\S+ +(\\d+)", meridian("up")));
    }
}
