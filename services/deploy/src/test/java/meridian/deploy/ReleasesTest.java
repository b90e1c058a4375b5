package meridian.deploy;

import static meridian.deploy.AppCluster.web;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import meridian.base.Bytes;
import meridian.base.Machine;
import meridian.cluster.SystemState;
import meridian.component.Buckets;
import meridian.component.NodeContext;
import meridian.run.InstanceStatus;
import meridian.server.HttpCall;
import meridian.terminal.ClusterCommands;
import meridian.testcluster.Http;
import meridian.testkit.Await;
import meridian.testkit.FreePorts;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

@Tag("node")
@EnabledOnOs(OS.LINUX)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ReleasesTest {
    @AutoClose
    private final AppCluster app;

    private final ClusterCommands commands;

    ReleasesTest(@TempDir Path keys) {
        this.app = new AppCluster("", "deploy: {run-lease: 20s, " + AppCluster.keyIn(keys) + "}", "eu");
        this.commands = app.commands;
    }

    @AfterEach
    void deleteApplication() {
        commands.run("app delete shop --purge --yes");
    }

    @Test
    void a_release_and_a_rollback_replace_the_instance_without_a_failed_request() {
        assertThat(app.deploy("one", web(""))).contains("Release 1 of \"shop\" is healthy.", "http://127.0.0.1:");
        assertThat(app.deploy("one", web(""))).doesNotContain("Uploaded", "Release");
        assertThat(commands.pipe(commands.done("export shop"), "diff", "-")).isEmpty();

        List<String> responses = app.underLoad(() -> {
            assertThat(app.deploy("two", web(""))).contains("Uploaded web (", "Release 2 of");
            assertThat(app.get("/")).isEqualTo("two");
            assertThat(commands.done("app rollback shop")).contains("Release 3 of");
        });

        assertThat(responses).containsOnly("200 one", "200 two");
        assertThat(app.get("/env/RELEASE")).isEqualTo("3");
        assertThat(commands.done("app releases shop")).containsPattern("3 .* rollback to 1 +succeeded +sha256:");
        assertThat(commands.done("app release shop 2"))
                .contains("- services.web.build: sha256:", "+ services.web.build: sha256:");
    }

    @Test
    void a_release_that_crashes_fails_with_its_output_and_the_old_instance_is_untouched() {
        app.deploy("one", web(""));
        long pid = app.instances("web").getFirst().pid();

        List<String> responses = app.underLoad(() -> assertThat(app.failToDeploy("crash", web("")))
                .contains(
                        "Release 2 of \"shop\" has failed, and was rolled back",
                        "exited with code 7",
                        "starting crash"));

        assertThat(responses).containsOnly("200 one");
        assertThat(app.instances("web")).map(InstanceStatus::pid).containsExactly(pid);
        assertThat(commands.done("diff " + app.file(web("")))).contains("+ services.web.build");
    }

    @Test
    void a_service_that_stops_first_can_keep_a_fixed_port_and_loses_no_request_in_a_release_or_a_rollback() {
        // It needs more than half of the quota, so no second instance would fit either.
        String alone = web("update-order: stop-first, memory: 300MiB, env: {FIXED_PORT: %1$d}, sandbox: {ports: [%1$d]}"
                .formatted(FreePorts.take(1)));
        app.deploy("one", alone);

        List<String> responses = app.underLoad(() -> {
            assertThat(app.deploy("two", alone)).contains("Release 2 of \"shop\" is healthy.");
            assertThat(app.failToDeploy("crash", alone)).contains("was rolled back");
            assertThat(app.get("/")).isEqualTo("two");
        });

        assertThat(responses).containsOnly("200 one", "200 two");
        assertThat(commands.done("app logs shop")).doesNotContain("EADDRINUSE");
    }

    @Test
    void a_release_that_responds_with_errors_is_rolled_back() {
        String watched = web("").replace("watch: 0s", "watch: 2s");
        app.deploy("one", web(""));

        app.underLoad(() -> assertThat(app.failToDeploy("errors", watched)).contains("web responds with errors"));

        Await.await("one", () -> app.get("/"));
        assertThat(app.instances("web")).map(InstanceStatus::release).containsExactly(1);
    }

    @Test
    void the_release_command_runs_before_the_service_and_only_if_that_changes() {
        String worker = "services: {web: {" + AppCluster.SERVER
                + ", before: 'grep -v bad version'}, worker: {command: [sleep, 600], health: none, watch: 0s}}";
        app.deploy("one", worker);
        long pid = app.instances("worker").getFirst().pid();
        assertThat(commands.done("app logs shop web")).containsSubsequence("web-1 one", "starting one");

        assertThat(app.failToDeploy("bad", worker))
                .contains("the release command of web has not succeeded: its process exited with code 1");
        assertThat(app.deploy("one", worker, "buckets: {invoices: }")).contains("Release 3 of");

        assertThat(app.runs())
                .map(run -> run.release() + " " + run.state().label())
                .containsExactly("2 failed", "1 succeeded");
        assertThat(commands.done("app logs shop")).doesNotContain("starting bad");
        assertThat(app.instances("worker")).map(InstanceStatus::pid).containsExactly(pid);
    }

    @Test
    void a_changed_secret_restarts_its_users_and_a_bad_one_is_rolled_back() {
        String sections = "services: {web: {" + AppCluster.SERVER + ", route: /, secrets: [API_KEY]}, other: {"
                + AppCluster.SERVER + "}}";
        assertThat(app.failToDeploy("one", sections)).contains("secret API_KEY is not set");
        commands.pipe("first-marker\n", "secret", "set", "API_KEY", "--app", "shop");
        app.deploy("one", sections);
        assertThat(app.get("/env/API_KEY")).isEqualTo("first-marker");

        assertThat(commands.pipe("second-marker", "secret", "set", "API_KEY", "--app", "shop"))
                .contains("Release 2 of");
        commands.pipe("rejected-key", "secret", "set", "API_KEY", "--app", "shop", "--no-wait");
        commands.until("app releases shop", "3 .* secrets +failed");

        assertThat(app.get("/env/API_KEY")).isEqualTo("second-marker");
        assertThat(app.instances("other")).map(InstanceStatus::release).containsExactly(1);
        assertThat(commands.done("app logs shop")).contains("starting one with ***", "starting one with undefined");
        assertThat(commands.fails("secret delete API_KEY --app shop")).contains("is in use");
        assertThat(app.cluster.filesContaining("-marker")).isEmpty();
    }

    @Test
    void a_wrong_file_and_what_does_not_fit_are_refused_with_the_reason() {
        assertThat(app.failToDeploy(
                        "one",
                        "services:",
                        "  web:",
                        "    build: web",
                        "    route: a b",
                        "jobs:",
                        "  sum: {command: [a], schedule: often}"))
                .contains("line 5: services.web", "is not a host", "command is missing", "line 7: jobs.sum");
        assertThat(app.failToDeploy("one", web("memory: 2GiB")))
                .contains("shop.web does not fit in eu: no node has 2.0 GiB", "memory-max");
        assertThat(app.failToDeploy("one", web("memory: 600MiB")))
                .contains("the further instance that a rollout starts");
        assertThat(app.failToDeploy("one", "services: {web: {build: absent, command: [a]}}"))
                .contains("absent does not exist");
        assertThat(commands.done("app list")).doesNotContain("shop");
    }

    @Test
    void an_instance_that_registers_itself_is_listed_once_and_removed_with_its_process() throws IOException {
        app.deploy("one", web(""));
        int registry = app.cluster.port(0, "registry");
        String body = "{\"Name\": \"shop-web\", \"ID\": \"own\", \"Port\": "
                + app.instances("web").getFirst().port() + "}";
        assertThat(new HttpCall(
                                "PUT",
                                "http://127.0.0.1:" + registry + "/v1/agent/service/register",
                                Duration.ofSeconds(30))
                        .body("application/json", Bytes.utf8(body).array())
                        .open(Optional.empty())
                        .status())
                .isEqualTo(200);

        assertThat(Http.get(registry, "/v1/catalog/service/shop-web").body())
                .containsOnlyOnce("ServiceID")
                .contains("\"own\"");

        commands.done("app restart shop");
        Await.await(
                "only the new instance",
                () -> Http.get(registry, "/v1/catalog/service/shop-web").body(),
                text -> !text.contains("\"own\""));
    }

    @Test
    void a_deleted_application_leaves_only_the_data_that_was_kept() {
        commands.pipe("value", "secret", "set", "API_KEY", "--app", "shop");
        app.deploy("one", web("secrets: [API_KEY]"), "buckets: {kept: }");
        long pid = app.instances("web").getFirst().pid();

        assertThat(commands.done("app delete shop --keep-data --yes"))
                .contains("Kept bucket \"kept\".", "Deleted application");

        assertThat(ProcessHandle.of(pid)).isEmpty();
        assertThat(commands.done("files ls")).contains("kept");
        assertThat(commands.done("user list") + commands.done("role list") + commands.done("scale list"))
                .doesNotContain("shop");
        NodeContext node = app.cluster.node(0);
        for (String component : List.of("deploy", "autoscale", "routes")) {
            assertThat(new SystemState(node.group(), component).texts("")).isEmpty();
        }
        assertThat(node.services().use(Buckets.class).list(Buckets.SYSTEM, Buckets.SYSTEM_BUILDS, "", 10))
                .isEmpty();
        Await.await(
                List.of(),
                () -> Stream.of("builds", "autoscale")
                        .flatMap(folder -> Machine.disk().walk(node.folder().resolve(folder)).stream())
                        .toList());
    }

    @Test
    void a_deleted_application_comes_back_with_its_data_and_secrets_until_it_is_purged() {
        commands.pipe("value", "secret", "set", "API_KEY", "--app", "shop");
        app.deploy("one", web("secrets: [API_KEY]"), "buckets: {photos: }");
        String file = commands.done("export shop");
        long pid = app.instances("web").getFirst().pid();

        assertThat(commands.done("app delete shop --yes")).contains("app undelete shop");

        assertThat(ProcessHandle.of(pid)).isEmpty();
        assertThat(commands.done("app list") + commands.done("user list")).doesNotContain("shop");
        assertThat(commands.done("app deleted")).contains("shop");
        assertThat(app.failToDeploy("two", web(""))).contains("was deleted, and its data is kept");
        assertThat(commands.fails("app token shop")).contains("was deleted");

        commands.done("app undelete shop");

        assertThat(app.get("/")).isEqualTo("one");
        assertThat(commands.done("export shop")).isEqualTo(file);
        assertThat(commands.done("files ls")).contains("photos");
        assertThat(commands.done("app deleted")).doesNotContain("shop");

        commands.done("app delete shop --yes");
        commands.done("app delete shop --purge --yes");

        assertThat(commands.done("files ls") + commands.done("app deleted")).doesNotContain("photos", "shop");
        assertThat(commands.fails("app undelete shop")).contains("Deleted application");
    }
}
