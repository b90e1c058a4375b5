package meridian.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import meridian.base.Machine;
import meridian.component.Buckets;
import meridian.testkit.Await;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

@Tag("node")
@Tag("long")
@EnabledOnOs(OS.LINUX)
class RestoreTest {
    @Test
    void an_application_survives_a_restore_with_its_build_and_its_secret_which_is_in_no_file(
            @TempDir Path keys, @TempDir Path backups) {
        String settings = "deploy: {" + AppCluster.keyIn(keys) + "}\nbackup: {every: 0s, to: {url: '" + backups + "'}}";
        try (AppCluster app = new AppCluster("", settings, "eu")) {
            app.commands.pipe("secret-marker", "secret", "set", "API_KEY", "--app", "shop");
            app.deploy("one", AppCluster.web("secrets: [API_KEY]"));
            app.commands.done("backup now");
            app.cluster.stop();
            assertThat(app.cluster.filesContaining("secret-marker")).isEmpty();
        }
        assertThat(Machine.disk().walk(backups))
                .isNotEmpty()
                .noneMatch(file -> contentOf(file).contains("secret-marker"));

        try (AppCluster app = new AppCluster("", settings, "eu")) {
            app.cluster.stop();
            Machine.disk().delete(app.cluster.dataFolder(0));
            String newest =
                    app.commands.done("backup list " + backups).lines().toList().getLast();
            app.commands.done(
                    "backup restore " + backups + " --name " + newest + " --config " + app.cluster.configFile(0));
            app.cluster.start();
            app.commands.until("app show shop", "is stopped, at release 1");

            app.commands.done("app restart shop");

            assertThat(app.get("/")).isEqualTo("one");
            assertThat(app.get("/env/API_KEY")).isEqualTo("secret-marker");
        }
    }

    private static String contentOf(Path file) {
        return new String(Machine.disk().read(file), StandardCharsets.ISO_8859_1);
    }

    @Test
    void a_build_that_no_release_has_expires() {
        try (AppCluster app = new AppCluster("", "deploy: {build-retention: 5s}", "eu")) {
            app.deploy("one", AppCluster.web(""));
            app.failToDeploy("crash", AppCluster.web(""));
            Buckets buckets = app.cluster.node(0).services().use(Buckets.class);

            Await.await(
                    1,
                    () -> buckets.list(Buckets.SYSTEM, Buckets.SYSTEM_BUILDS, "", 10)
                            .size());

            assertThat(app.commands.done("app restart shop")).contains("is healthy");
        }
    }
}
