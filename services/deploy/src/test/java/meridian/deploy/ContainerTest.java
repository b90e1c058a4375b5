package meridian.deploy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import meridian.base.Bytes;
import meridian.testkit.Await;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs an image of BusyBox with Podman. */
@Tag("conformance")
class ContainerTest {
    /** Some kernels allow root neither Podman's default limits nor systemd's cgroups. */
    private static final String OPTIONS =
            "container-options: [--ulimit=nofile=4096:4096, --ulimit=nproc=4096:4096, --cgroup-manager=cgroupfs]";

    private static String shell(String script) throws IOException {
        Process process =
                new ProcessBuilder("sh", "-c", script).redirectErrorStream(true).start();
        return Bytes.wrap(process.getInputStream().readAllBytes()).toUtf8().strip();
    }

    private static void createImage(Path folder, String version) throws IOException {
        assertThat(shell("""
                cd %s && mkdir -p bin www && cp "$(command -v busybox)" bin/ && ln -sf busybox bin/sh && printf %s >www/index.html &&
                tar c . | podman import --change 'CMD ["sh", "-c", "echo key $API_KEY; exec busybox httpd -f -p $PORT -h /www"]' - localhost/meridian-test:1
                """.formatted(folder, version))).contains("sha256:");
    }

    @BeforeAll
    static void requirePodman() throws IOException {
        assumeTrue(
                System.getenv("CI") != null
                        || shell("command -v podman; command -v busybox")
                                        .lines()
                                        .count()
                                == 2,
                "it needs podman and busybox-static");
    }

    @Test
    void the_digest_of_an_image_does_not_select_it_from_another_repository(@TempDir Path image) throws IOException {
        createImage(image, "theirs");
        String digest = shell("podman image inspect --format {{.Digest}} localhost/meridian-test:1");

        try (AppCluster app = new AppCluster(OPTIONS, "", "eu")) {
            assertThat(app.failToDeploy("", "jobs: {probe: {image: 'localhost/mine@" + digest + "'}}"))
                    .contains("localhost/mine has no image with this digest");
            assertThat(app.deploy("", "jobs: {probe: {image: 'localhost/meridian-test@" + digest + "'}}"))
                    .contains("Release 1 of");
        }
    }

    @Test
    void a_container_that_fills_its_file_system_is_killed(@TempDir Path image) throws IOException {
        createImage(image, "one");

        try (AppCluster app = new AppCluster(OPTIONS, "", "eu")) {
            app.deploy(
                    "",
                    "quota: {temporary-files: 32MiB, memory: 1GiB}",
                    "jobs: {fill: {image: 'localhost/meridian-test:1', timeout: 1m, command: 'for i in 1 2 3 4 5 6; do busybox dd if=/dev/zero of=/$i bs=1M count=20; done; busybox sleep 600'}}");

            assertThat(app.commands.fails("app run shop fill")).contains("quota.temporary-files");
        }
    }

    @Test
    void an_image_is_pinned_runs_within_its_limit_and_leaves_no_container(@TempDir Path keys, @TempDir Path image)
            throws IOException {
        String[] sections = {
            "services: {web: {image: 'localhost/meridian-test:1', secrets: [API_KEY], memory: 64MiB, route: /, watch: 0s, stop-timeout: 1s}}",
            "jobs: {probe: {image: 'localhost/meridian-test:1', memory: 32MiB, stop-timeout: 1s, env: {CONTAINERS_CONF: /absent}}}"
        };
        try (AppCluster app = new AppCluster(OPTIONS, "deploy: {" + AppCluster.keyIn(keys) + "}", "eu")) {
            app.commands.pipe("secret-marker", "secret", "set", "API_KEY", "--app", "shop");
            createImage(image, "one");
            app.deploy("", sections);
            assertThat(app.get("/")).isEqualTo("one");
            assertThat(app.commands.done("app logs shop")).contains("key ***");

            createImage(image, "two");
            assertThat(app.deploy("", sections)).contains("Release 2 of");
            assertThat(app.get("/")).isEqualTo("two");
            app.commands.done("app rollback shop");
            assertThat(app.get("/")).isEqualTo("one");

            assertThat(app.commands.done("app run shop probe -- busybox env"))
                    .contains("CONTAINERS_CONF=/absent", "ETCD");
            assertThat(app.commands.exitCode(
                            "app run shop probe -- busybox dd if=/dev/zero of=/dev/null bs=200M count=1"))
                    .isEqualTo(137);
            assertThat(app.commands.fails("app run shop probe --stop-after 2s -- busybox sleep 600"))
                    .contains("timed-out");
            assertThat(shell("podman ps --format {{.Names}}")).doesNotContain("probe");
        }
        Await.until("the containers are removed", () -> {
            try {
                return !shell("podman ps --all --format {{.Names}}").contains("meridian-shop");
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        });
    }
}
