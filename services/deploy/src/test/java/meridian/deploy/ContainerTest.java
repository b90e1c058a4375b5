package meridian.deploy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import meridian.base.Bytes;
import meridian.base.Machine;
import meridian.base.NodeId;
import meridian.deploy.build.Dockerfile;
import meridian.run.ProcessRuntime;
import meridian.run.Streams;
import meridian.testkit.Await;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs an image of BusyBox with Podman. */
@Tag("conformance")
class ContainerTest {
    static String shell(String script) {
        try {
            Process process = new ProcessBuilder("sh", "-c", script)
                    .redirectErrorStream(true)
                    .start();
            return Bytes.wrap(process.getInputStream().readAllBytes()).toUtf8().strip();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static void createImage(Path folder, String version) {
        assertThat(shell("""
                cd %s && mkdir -p bin www && cp "$(command -v busybox)" bin/ && ln -sf busybox bin/sh && printf %s >www/index.html &&
                tar c . | podman import --change 'CMD ["sh", "-c", "echo key $API_KEY; exec busybox httpd -f -p $PORT -h /www"]' - localhost/meridian-test:1
                """.formatted(folder, version))).contains("sha256:");
    }

    @BeforeAll
    static void requirePodman() {
        assumeTrue(
                System.getenv("CI") != null
                        || shell("command -v podman; command -v busybox")
                                        .lines()
                                        .count()
                                == 2,
                "it needs podman and busybox-static");
    }

    @Test
    void the_digest_of_an_image_does_not_select_it_from_another_repository(@TempDir Path image) {
        createImage(image, "theirs");
        String digest = shell("podman image inspect --format {{.Digest}} localhost/meridian-test:1");

        try (AppCluster app = new AppCluster("", "", "eu")) {
            assertThat(app.failToDeploy("", "jobs: {probe: {image: 'localhost/mine@" + digest + "'}}"))
                    .contains("localhost/mine has no image with this digest");
            assertThat(app.deploy("", "jobs: {probe: {image: 'localhost/meridian-test@" + digest + "'}}"))
                    .contains("Release 1 of");
        }
    }

    @Test
    void an_image_keeps_its_port_and_its_volume_must_be_declared(@TempDir Path image) {
        createImage(image, "original");
        assertThat(shell("""
                cd %s && chown -R 1000 www && tar c . | podman import --change 'USER 1000' --change 'EXPOSE 22' --change 'EXPOSE 80' --change 'VOLUME /www' \\
                  --change 'CMD ["sh", "-c", "printf + >>/www/index.html; exec busybox httpd -f -p 80 -h /www"]' - localhost/meridian-test:2
                """.formatted(image))).contains("sha256:");
        String service =
                "services: {web: {image: 'localhost/meridian-test:2', memory: 64MiB, route: /, watch: 0s, stop-timeout: 1s, %s}}";

        try (AppCluster app = new AppCluster("", "", "eu")) {
            assertThat(app.failToDeploy("", service.formatted("")))
                    .contains("has a volume at /www", "volumes: {data: {path: /www", "temporary: [/www]");

            app.deploy("", service.formatted("temporary: [/www]"));
            app.commands.done("app restart shop");
            assertThat(app.get("/")).isEqualTo("original+");

            app.deploy("", service.formatted("volumes: {pages: {path: /www, size: 10MiB}}"));
            app.commands.done("app restart shop");
            assertThat(app.get("/")).isEqualTo("original++");
        }
    }

    @Test
    void the_health_check_of_an_image_runs_in_its_container(@TempDir Path image) {
        createImage(image, "one");
        shell("""
                cd %s && printf '%%s\\n' 'FROM localhost/meridian-test:1' 'HEALTHCHECK CMD ["sh", "-c", "busybox pidof busybox && test $STATE = well"]' >Containerfile &&
                podman build --format docker --tag localhost/meridian-test:3 .
                """.formatted(image));
        String service =
                "services: {web: {image: 'localhost/meridian-test:3', memory: 64MiB, watch: 0s, stop-timeout: 1s, %s}}";
        try (AppCluster app = new AppCluster("", "", "eu")) {
            app.deploy("", service.formatted("env: {STATE: well}"));
            assertThat(app.failToDeploy("", service.formatted("env: {STATE: ill}, start-timeout: 5s")))
                    .contains("its health command has exited with code 1");
            app.deploy("", service.formatted("env: {STATE: ill}, health-command: none"));
        }
    }

    @Test
    void a_container_gets_files_from_its_folder_and_from_secrets(@TempDir Path keys, @TempDir Path image) {
        createImage(image, "one");
        String service = """
                services:
                  web:
                    image: localhost/meridian-test:1
                    memory: 64MiB
                    route: /
                    watch: 0s
                    stop-timeout: 1s
                    files: {/www/index.html: page.html, /www/more: pages}
                    secret-files: {/www/key: KEY}
                """;
        try (AppCluster app = new AppCluster("", "deploy: {" + AppCluster.keyIn(keys) + "}", "eu")) {
            app.commands.pipe("two\nlines", "secret", "set", "KEY", "--app", "shop");
            app.write("pages/sub/a", "in a folder");
            app.write("page.html", "first");
            app.deploy("", service);
            app.write("page.html", "second");
            app.deploy("", service);

            assertThat(List.of(app.get("/"), app.get("/more/sub/a"), app.get("/key")))
                    .containsExactly("second", "in a folder", "two\nlines");
            assertThat(app.commands.fails("app run shop web -- busybox touch /www/more/b"))
                    .contains("Read-only");
            app.commands.done("app rollback shop");
            assertThat(app.get("/")).isEqualTo("first");
        }
    }

    @Test
    void a_dockerfile_is_built_and_only_its_new_layers_are_uploaded(@TempDir Path image) {
        createImage(image, "base");
        String builtImages = "podman images --format {{.Repository}} | grep -c meridian-built";
        String before = shell(builtImages);
        String service = """
                services:
                  web:
                    build:
                      context: site
                      args: {VERSION: %s, FOLDER: }
                    files: {/www/note: note}
                    memory: 64MiB
                    route: /
                    watch: 0s
                    stop-timeout: 1s
                """;
        try (AppCluster app = new AppCluster("", "", "eu")) {
            app.write("note", "beside it");
            Machine.disk()
                    .replace(app.write("site/large", ""), Machine.randomness().nextBytes(12 << 20));
            app.write("site/Dockerfile", """
                    FROM localhost/meridian-test:1
                    COPY large /
                    ARG VERSION
                    ARG FOLDER=www
                    COPY Dockerfile /$FOLDER/$VERSION
                    EXPOSE 8080
                    """);
            app.deploy("", service.formatted("one"));

            assertThat(app.deploy("", service.formatted("two"))).containsPattern("of which [0-9.]+ KiB were new");
            assertThat(app.get("/two")).contains("COPY large");
            assertThat(app.get("/note")).isEqualTo("beside it");
            assertThat(app.commands.pipe("echo $PORT; busybox cat /proc/1/cmdline", "app", "exec", "shop", "web"))
                    .contains("8080", "httpd");
            assertThat(app.commands.pipe("abc", "app", "run", "shop", "web", "-i", "--", "busybox", "rev"))
                    .contains("cba");
            assertThat(app.deploy("", service.formatted("two"))).doesNotContain("Release 3");

            Streams streams =
                    app.cluster.node(0).services().use(ProcessRuntime.class).streams();
            String stream = streams.exec(
                    new Streams.Target(
                            "shop",
                            new NodeId("n1"),
                            app.instances("web").getFirst().id()),
                    List.of("busybox", "env", "-i", "/bin/busybox", "sleep", "613"));
            streams.write("shop", stream, new Streams.Chunk(0, Bytes.utf8("p"), false));
            Await.until(
                    "the command runs",
                    () -> !shell("pgrep -f '^/bin/busybox sleep 613'").isEmpty());
            streams.close("shop", stream);
            Await.until("the command has ended with its stream", () -> !hasProcess("busybox sleep 613"));

            app.commands.done("app rollback shop");
            assertThat(app.get("/one")).contains("COPY large");

            app.commands.done("app delete shop --purge --yes");
            Await.await("the node has deleted its images", () -> shell(builtImages), before::equals);
        }
    }

    @Test
    void an_uploaded_image_that_expands_beyond_the_quota_is_not_loaded(@TempDir Path saved, @TempDir Path image) {
        createImage(image, "one");
        shell("""
                cd %s && truncate --size 8G zeros && tar --sparse --format posix -cf layer.tar zeros && rm zeros &&
                printf '{"architecture": "amd64", "os": "linux", "rootfs": {"type": "layers", "diff_ids": ["sha256:%%s"]}}' $(sha256sum <layer.tar | cut -c -64) >config &&
                echo '[{"Config": "config", "Layers": ["layer.tar"]}]' >manifest.json
                """.formatted(saved));
        try (AppCluster app = new AppCluster("", "", "eu")) {
            var _ = Dockerfile.convert(saved, app.cluster.home().resolve("image"), Machine.disk());
            app.deploy("", "jobs: {upload: {image: 'localhost/meridian-test:1', files: {/image: image}}}");
            String hash = app.commands.done("export shop").replaceFirst("(?s).*(sha256:\\w{64})/00.*", "$1");
            app.deploy("", "quota: {builds: 100MiB}", "jobs: {bomb: {build: 'image:" + hash + "'}}");

            assertThat(app.commands.fails("app run shop bomb")).contains("its image takes more than 100 MiB");
        }
    }

    @Test
    void an_image_gets_the_variables_of_a_protocol_only_if_its_file_has_a_use_for_them(@TempDir Path image) {
        createImage(image, "one");
        String jobs = "jobs: {plain: {%1$s}, asking: {%1$s, env: {URL: $(AWS_ENDPOINT_URL)}}}"
                .formatted("image: 'localhost/meridian-test:1', memory: 32MiB, command: [busybox, env]");
        try (AppCluster app = new AppCluster("", "", "eu")) {
            app.deploy("", jobs);
            assertThat(app.commands.done("app run shop plain")).doesNotContain("AWS_");
            assertThat(app.commands.done("app run shop asking")).contains("AWS_ACCESS_KEY_ID");

            app.deploy("", jobs, "buckets: {shop-files: }");
            assertThat(app.commands.done("app run shop plain")).contains("AWS_ACCESS_KEY_ID");
        }
    }

    @Test
    void the_entrypoint_and_the_user_of_an_image_can_be_replaced(@TempDir Path image) {
        createImage(image, "one");
        shell("cd %s && chmod 755 . && tar c . | podman import - localhost/meridian-test:4".formatted(image));
        try (AppCluster app = new AppCluster("", "", "eu")) {
            app.deploy("", """
                    jobs:
                      probe:
                        image: localhost/meridian-test:4
                        memory: 64MiB
                        user: "1000:50"
                        entrypoint: [busybox, env]
                        env: {discovery.type: single}
                    """);

            assertThat(app.commands.done("app run shop probe")).contains("discovery.type=single");
            assertThat(app.commands.done("app run shop probe -- busybox id")).contains("uid=1000", "gid=50");
        }
    }

    @Test
    void a_container_that_fills_its_file_system_is_killed(@TempDir Path image) {
        createImage(image, "one");

        try (AppCluster app = new AppCluster("", "", "eu")) {
            app.deploy(
                    "",
                    "quota: {temporary-files: 32MiB, memory: 1GiB}",
                    "jobs: {fill: {image: 'localhost/meridian-test:1', timeout: 1m, command: 'for i in 1 2 3 4 5 6; do busybox dd if=/dev/zero of=/$i bs=1M count=20; done; busybox sleep 600'}}");

            assertThat(app.commands.fails("app run shop fill")).contains("quota.temporary-files");
        }
    }

    @Test
    void an_image_is_pinned_runs_within_its_limit_and_leaves_no_container(@TempDir Path keys, @TempDir Path image) {
        String[] sections = {
            "services: {web: {image: 'localhost/meridian-test:1', secrets: [API_KEY], memory: 64MiB, route: /, watch: 0s, stop-timeout: 1s}}",
            "jobs: {probe: {image: 'localhost/meridian-test:1', memory: 32MiB, stop-timeout: 1s, env: {CONTAINERS_CONF: /absent}}}"
        };
        try (AppCluster app = new AppCluster("", "deploy: {" + AppCluster.keyIn(keys) + "}", "eu")) {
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
            Await.until("the run has ended", () -> !hasProcess("busybox sleep 600"));
            assertThat(hasProcess("busybox httpd")).isTrue();
        }
        Await.until("the containers have ended", () -> !hasProcess("busybox httpd"));
    }

    static boolean hasProcess(String command) {
        return ProcessHandle.allProcesses()
                .anyMatch(each -> each.info().commandLine().orElse("").contains(command));
    }
}
