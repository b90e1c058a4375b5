package meridian.deploy;

import static meridian.testkit.Await.await;
import static meridian.testkit.Await.until;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import meridian.base.Machine;
import meridian.run.InstanceStatus;
import meridian.run.Volumes;
import meridian.terminal.Terminal;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("node")
class VolumeTest {
    private static final String READ = "/read?path=/data/note";

    @BeforeAll
    static void requireTools() {
        AppCluster.requireIsolation();
    }

    private static String service(String size, String more) {
        return "services: {web: {%s, route: /, stop-timeout: 1s, volumes: {data: {path: /data, size: %s}}, %s}}"
                .formatted(AppCluster.PEER, size, more);
    }

    private static String backupsIn(Path folder) {
        return "backup: {every: 0s, to: {url: '" + folder + "'}}";
    }

    private static void write(AppCluster app, String text) {
        assertThat(app.get("/write?path=/data/note&text=" + text)).isEqualTo("ok");
    }

    private static InstanceStatus awaitInstance(AppCluster app) {
        return await("the instance is ready", () -> app.instances("web"), all -> all.size() == 1)
                .getFirst();
    }

    /** Returns the folders of volumes on a node. */
    private static List<Path> copies(AppCluster app, int node) {
        File[] folders = app.cluster
                .dataFolder(node)
                .resolve(Volumes.FOLDER)
                .toFile()
                .listFiles((_, name) -> name.contains("@"));
        return folders == null
                ? List.of()
                : Stream.of(folders).map(File::toPath).toList();
    }

    private static int indexOf(AppCluster app, String node) {
        return app.cluster.runningNodes().stream()
                .filter(each -> app.cluster.node(each).locality().id().equals(node))
                .findFirst()
                .orElseThrow();
    }

    @Test
    void a_volume_outlasts_releases_a_restart_and_its_service_until_it_is_deleted() {
        try (AppCluster app = new AppCluster("", "", "eu")) {
            assertThat(app.deploy("one", service("10MiB", ""))).contains("Volume \"data\": If n1 fails, web is down");
            write(app, "kept");

            app.deploy("two", service("10MiB", ""));
            assertThat(app.get(READ)).isEqualTo("ok kept");

            app.cluster.restart(0);
            awaitInstance(app);
            assertThat(app.get(READ)).isEqualTo("ok kept");
            assertThat(app.commands.done("app show shop")).containsPattern("data +web +n1 ");

            assertThat(app.commands.done("app delete shop --keep-data --yes")).contains("Kept the volumes");
            app.deploy("two", service("10MiB", ""));
            assertThat(app.get(READ)).isEqualTo("ok kept");

            app.commands.done("app volume delete shop data --yes");
            until(
                    "it has an empty one",
                    () -> copies(app, 0).size() == 2 && app.instances("web").size() == 1);
            assertThat(app.commands.run("doctor")).doesNotContain("set aside");
            app.commands.done("app volume undelete shop data");
            await("ok kept", () -> app.get(READ));

            app.commands.done("app delete shop --yes");
            app.commands.done("app undelete shop");
            assertThat(app.get(READ)).isEqualTo("ok kept");

            app.commands.done("app volume delete shop data --yes");
            app.commands.done("app delete shop --purge --yes");
            until("its files are deleted", () -> copies(app, 0).isEmpty());
        }
    }

    @Test
    void what_cannot_work_with_a_volume_is_refused() {
        try (AppCluster app = new AppCluster("", "", "eu", "us")) {
            app.enableAccessControl();
            app.deploy("", service("10MiB", "regions: [eu]"));

            assertThat(app.commands.done(app.asRoot("region list")))
                    .contains("volume shop.data", "its only copy is on n1");
            assertThat(app.failToDeploy("", service("10MiB", "regions: [eu, us]")))
                    .contains("can have only one region");
            assertThat(app.failToDeploy("", service("10MiB", "regions: [us]"))).contains("the volume data is in eu");
            assertThat(app.failToDeploy("", service("10MiB", "regions: [eu], instances: {max: 2}")))
                    .contains("only one instance");
            assertThat(app.failToDeploy("", service("10MiB", "regions: [eu], update-order: start-first")))
                    .contains("must stop first");
            assertThat(app.failToDeploy("", service("10MiB", "regions: [eu]").replace("web:", "site:")))
                    .contains("web has the volume data: first apply a file in which no service has it");
            assertThat(app.failToDeploy(
                            "", service("10MiB", "regions: [eu]").replace("/data", "/proc/self/root/oldroot")))
                    .contains("is in a folder of the system");
            assertThat(app.commands.fails(app.asRoot("member remove n1")))
                    .contains("No other node of its region can take the volume shop.data");

            Terminal deployer = new Terminal(app.cluster.components());
            deployer.set(
                    "MERIDIAN_TOKEN",
                    app.commands.done(app.asRoot("app token shop")).strip());
            deployer.execute(
                    app.cluster.home(),
                    "apply",
                    app.file(service("1TiB", "regions: [eu]")).toString());
            assertThat(deployer.err()).contains("enlarging the volume data requires the root role");
            deployer.clear();
            deployer.execute(
                    app.cluster.home(),
                    "apply",
                    app.file(service("10MiB", "regions: [eu]").replace("/data", "/other"))
                            .toString());
            assertThat(deployer.err()).contains("the volume data requires the root role");
            assertThat(deployer.execute(app.cluster.home(), "app", "volume", "delete", "shop", "data", "--yes"))
                    .isNotZero();
        }
    }

    @Test
    @Tag("long")
    void a_volume_stays_in_the_residency_of_its_application(@TempDir Path backups) {
        try (AppCluster app = new AppCluster("", backupsIn(backups), "eu", "us")) {
            app.deploy("", "home: eu", "survive: none", "residency: [eu]", service("10MiB", ""));

            assertThat(app.commands.fails("app volume move shop data n2")).contains("in the application's residency");
            app.commands.run("backup now");
            assertThat(app.commands.run("backup show " + backups) + app.commands.err())
                    .containsPattern("shop.data.*no usable destination in its residency");
        }
    }

    @Test
    @Tag("long")
    void an_instance_is_stopped_at_the_size_of_its_volume() {
        try (AppCluster app = new AppCluster("", "", "eu")) {
            app.deploy("", service("10MiB", ""));

            app.get("/fill?path=/data/large&bytes=40000000");

            app.commands.until("app logs shop", "exceeded the size of the volume data");
            app.commands.until("app logs shop", "its files exceed the size of the volume data: raise that");
            assertThat(app.commands.done("app logs shop")).containsOnlyOnce("-- started");
            app.deploy("", service("100MiB", ""));
            assertThat(app.get("/list?path=/data")).isEqualTo("ok large");
        }
    }

    /** Their names take more memory than sort uses without a temporary file. */
    @Test
    @Tag("long")
    void a_volume_with_many_files_is_in_the_backup(@TempDir Path backups) {
        try (AppCluster app = new AppCluster("", backupsIn(backups), "eu")) {
            app.deploy("", service("1GiB", "health: tcp"));
            assertThat(app.get("/many?path=/data/many&count=50000")).isEqualTo("ok");

            app.commands.done("backup now");

            assertThat(app.commands.done("backup show " + backups))
                    .contains("shop.data")
                    .doesNotContain("NOT INCLUDED");
        }
    }

    @Test
    @Tag("long")
    void a_backup_has_one_instant_of_a_volume_in_use_and_a_restored_cluster_gets_it(@TempDir Path backups) {
        try (AppCluster app = new AppCluster("", backupsIn(backups), "eu")) {
            app.deploy("", service("100MiB", ""));
            app.get("/fill?path=/data/middle&bytes=30000000");
            String hash = app.get("/hash?path=/data/middle");
            app.get("/count?path=/data");
            app.commands.done("backup now");
            long first = sizeOf(backups);
            app.commands.done("backup now");
            assertThat(sizeOf(backups) - first).isLessThan(first / 4);
            assertThat(app.commands.fails("backup restore-item volume shop.data"))
                    .contains("overwrites nothing");

            app.get("/write?path=/data/later&text=1");
            app.commands.done("app volume detach shop data");
            app.commands.until("app show shop", "is degraded.*has no files");
            app.commands.done("backup restore-item volume shop.data");

            awaitInstance(app);
            requireOneInstant(app, hash);
            app.commands.until("doctor", "n1 has set aside 1 volume");
            app.commands.done("app volume prune shop --yes");
            until("the old files are deleted", () -> !app.commands.run("doctor").contains("set aside"));

            app.cluster.stop();
            Machine.disk().delete(app.cluster.dataFolder(0));
            String newest =
                    app.commands.done("backup list " + backups).lines().toList().getLast();
            app.commands.done(
                    "backup restore " + backups + " --name " + newest + " --config " + app.cluster.configFile(0));
            app.cluster.start();
            app.commands.until("app show shop", "data +web +n1");
            app.commands.done("app restart shop");
            requireOneInstant(app, hash);
        }
    }

    private static long sizeOf(Path folder) {
        return Machine.disk().walk(folder).stream()
                .mapToLong(Machine.disk()::size)
                .sum();
    }

    private static void requireOneInstant(AppCluster app, String hash) {
        List<String> files = List.of(app.get("/list?path=/data").split(" "));
        assertThat(files).hasSize(4).startsWith("ok", "a", "middle");
        long written = Long.parseLong(app.get("/read?path=/data/a").substring("ok ".length()));
        assertThat(Long.parseLong(files.getLast().substring(1))).isBetween(written - 1, written);
        assertThat(app.get("/hash?path=/data/middle")).isEqualTo(hash);
    }

    @Test
    @Tag("long")
    void a_volume_moves_on_request_and_when_its_member_is_removed() {
        try (AppCluster app = new AppCluster("", "", "eu", "eu", "eu", "eu")) {
            app.deploy("", service("100MiB", ""));
            app.get("/fill?path=/data/large&bytes=20000000");
            String hash = app.get("/hash?path=/data/large");
            String target = awaitInstance(app).node().equals("n4") ? "n3" : "n4";

            app.commands.done("app volume move shop data " + target);
            app.commands.until("app show shop", target + " +1 +ready");
            assertThat(app.get("/hash?path=/data/large")).isEqualTo(hash);
            until(
                    "the old copy is deleted",
                    () -> app.cluster.runningNodes().stream()
                                    .mapToInt(node -> copies(app, node).size())
                                    .sum()
                            == 1);

            int leaving = indexOf(app, target);
            app.cluster.remove(leaving, () -> app.commands.done("member remove " + target));

            assertThat(awaitInstance(app).node()).isNotEqualTo(target);
            assertThat(app.get("/hash?path=/data/large")).isEqualTo(hash);
            assertThat(copies(app, leaving)).isEmpty();
        }
    }

    @Test
    @Tag("long")
    void an_instance_that_is_cut_off_has_ended_before_its_volume_is_restored_elsewhere(@TempDir Path backups) {
        try (AppCluster app = new AppCluster("", "deploy: {run-lease: 5s}\n" + backupsIn(backups), "eu", "eu", "eu")) {
            app.deploy("", service("10MiB", ""));
            app.commands.done("app volume move shop data n3");
            app.commands.until("app show shop", "n3 +1 +ready");
            write(app, "saved");
            app.commands.done("backup now");
            write(app, "later");
            ProcessHandle old = ProcessHandle.of(awaitInstance(app).pid()).orElseThrow();

            app.cluster.cut(2);
            app.commands.until("app show shop", "its volume data is on n3, which is down");
            assertThat(app.instances("web")).isEmpty();
            assertThat(old.isAlive()).isTrue();
            app.commands.done("backup restore-item volume shop.data");

            assertThat(old.isAlive()).isFalse();
            assertThat(awaitInstance(app).node()).isNotEqualTo("n3");
            assertThat(app.get(READ)).isEqualTo("ok saved");

            app.cluster.heal(2);
            app.commands.until("doctor", "n3 has set aside 1 volume");
            assertThat(copies(app, 2).getFirst().resolve("note")).hasContent("later");
            assertThat(app.get(READ)).isEqualTo("ok saved");
        }
    }
}
