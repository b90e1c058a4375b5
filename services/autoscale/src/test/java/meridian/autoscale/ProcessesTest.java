package meridian.autoscale;

import static meridian.testkit.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import meridian.terminal.ClusterCommands;
import meridian.testcluster.TestCluster;
import meridian.testkit.FreePorts;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

@Tag("node")
@EnabledOnOs(OS.LINUX)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ProcessesTest {
    private static final String CONCURRENCY = "signals: {concurrency: {service: shop, target: 10}}";

    @AutoClose
    private final ScaleCluster scale = new ScaleCluster("", "eu");

    private final ClusterCommands commands = scale.commands;

    @AfterEach
    void reset() {
        scale.reset();
    }

    private static String shell(String script, String more) {
        return "process: {command: [sh, -c, '" + script + "'], " + more + "}";
    }

    @Test
    void the_gateway_holds_a_request_while_the_first_instance_starts_and_an_idle_one_stops() {
        scale.apply("min: 0, max: 2", ScaleCluster.app("one"), CONCURRENCY, ScaleCluster.QUICK);
        scale.awaitSize(0, "steady");

        assertThat(scale.request(0, 0).join().body()).isEqualTo("one");

        scale.awaitSize(0, "steady");
        assertThat(scale.show().decisions()).map(ScaleApi.Decision::to).containsExactly(0, 1, 0);
    }

    @Test
    void held_requests_are_limited_in_number_and_time() {
        try (ScaleCluster limited = new ScaleCluster("", "eu")) {
            limited.gateway("requests-max: 1, timeout: 3s");
            limited.apply("min: 0, max: 1", shell("exec sleep 600", "health: tcp"), CONCURRENCY);
            limited.awaitSize(0, "steady");

            List<HttpResponse<String>> responses = Stream.of(limited.request(0, 0), limited.request(0, 0))
                    .map(CompletableFuture::join)
                    .toList();

            assertThat(responses).map(HttpResponse::statusCode).containsOnly(503);
            assertThat(responses)
                    .map(HttpResponse::body)
                    .anyMatch(body -> body.contains("has no endpoints"))
                    .anyMatch(body -> body.contains("has started in time"));
        }
    }

    @Test
    void an_update_drains_the_old_instance_after_the_new_one_is_ready() {
        scale.apply("max: 2", ScaleCluster.app("one"), CONCURRENCY);
        scale.awaitSize(1, "steady");
        CompletableFuture<HttpResponse<String>> slow = scale.request(0, 4000);
        commands.until("scale logs shop", "request 4000");

        scale.apply("max: 2", ScaleCluster.app("two"), CONCURRENCY);

        assertThat(slow.join().body()).isEqualTo("one");
        commands.until("scale logs shop", "-- stopped");
        assertThat(scale.request(0, 0).join().body()).isEqualTo("two");
    }

    @Test
    void a_command_that_crashes_at_once_shows_as_a_crash_loop() {
        scale.apply("max: 1", shell("echo no database; exit 3", "health: tcp"));

        commands.until("scale list", "crash-loop .* exited with code 3 .last logged: no database");
        commands.until("doctor", "1 autoscaling target in state crash-loop");
    }

    @Test
    void an_instance_that_never_becomes_healthy_is_restarted() {
        scale.apply("max: 1", shell("exec sleep 600", "start-timeout: 100ms"));

        commands.until("scale logs shop", "passed no health check within start-timeout");
    }

    @Test
    void more_instances_than_the_nodes_allow_show_as_an_exceeded_quota() {
        scale.apply("min: 4, max: 4", shell("exec sleep 600", "health: none"));

        commands.until("scale list", "4 +3 +quota-exceeded .*instances-max");
    }

    @Test
    void an_instance_gets_its_own_variables_and_none_of_the_node() {
        scale.apply(
                "max: 1",
                shell(
                        "env; echo end; exec sleep 600",
                        "health: none, directory: /usr, env: {WHERE: 'in $(REGION) \"$HOME`'}"));
        commands.until("scale logs shop", " end\n");

        String log = commands.done("scale logs shop");
        assertThat(log).contains("WHERE=in eu \"$HOME`", "PWD=/usr");
        assertThat(Pattern.compile(" (\\w+)=").matcher(log).results().map(found -> found.group(1)))
                .isSubsetOf(
                        "PATH LANG TZ TMPDIR HOME JDK_JAVA_OPTIONS PORT HOST INSTANCE NODE REGION WHERE PWD OLDPWD SHLVL _"
                                .split(" "));
    }

    @Test
    void an_instance_can_write_to_its_home_also_in_java() {
        scale.apply(
                "max: 1",
                shell(
                        "touch ~/.cache && echo $JDK_JAVA_OPTIONS | grep -F -- -Duser.home=$HOME; exec sleep 600",
                        "health: none"));

        commands.until("scale logs shop", "-Duser.home=/");
    }

    @Test
    void an_instance_with_an_account_has_a_token_from_when_access_control_is_on_until_it_stops() {
        scale.apply("max: 1", shell("env; exec sleep 600", "health: none, account: anna"));
        commands.until("scale logs shop", "REDIS_URL=redis://127");
        commands.enableAccessControl("admin shop --on scale");
        try {
            commands.until(
                    "scale logs shop --user anna",
                    "REDIS_URL=redis://anna:meridian_\\S+:" + scale.cluster.port(0, "cache"));
            assertThat(commands.done("token list --user root")).containsPattern("anna .*instances on n1");

            commands.done("scale delete shop --user anna");
            await(false, () -> commands.done("token list --user root").contains("instances on"));
        } finally {
            commands.disableAccessControl();
        }
    }

    @Test
    void without_access_control_the_process_driver_needs_the_owners_secret() {
        Path file = scale.file("max: 1", shell("exec sleep 600", "health: none"));

        assertThat(ClusterCommands.failsWithoutSecret(scale.cluster, "scale apply " + file))
                .contains("owner's secret");
    }

    @Test
    void a_process_and_its_child_are_killed_if_they_ignore_sigterm() {
        String script = "trap \"\" TERM; sleep 600 & echo forked; wait";
        scale.apply("max: 1", shell(script, "health: none, stop-timeout: 100ms"));
        scale.awaitSize(1, "steady");
        commands.until("scale logs shop", " forked\n");
        ProcessHandle main =
                ProcessHandle.of(scale.instances().getFirst().pid()).orElseThrow();
        ProcessHandle child = main.children().findFirst().orElseThrow();

        commands.done("scale delete shop");

        // A zombie has no command.
        await(
                0L,
                () -> Stream.of(main, child)
                        .flatMap(each -> each.info().command().stream())
                        .count());
    }

    @Test
    void the_beginning_of_an_endless_line_is_logged() {
        scale.apply("max: 1", shell("printf \"\\t%09999d\" 0; exec sleep 600", "health: none"));

        commands.until("scale logs shop", " {5}0{999}\n");
    }

    @Test
    void a_gateway_takes_its_port_once_that_is_free() throws IOException {
        commands.done("kv del gateway");
        commands.until("status", "edge +idle");
        int port = FreePorts.take(1);
        try (var _ = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
            commands.pipe("", "kv", "put", "gateway", "listeners: {web: {address: '127.0.0.1:" + port + "'}}");
            commands.until("status", "edge +failed .*cannot listen on");
        }

        assertThat(scale.gatewayPort(0)).isEqualTo(port);
        scale.gateway("");
        await(false, () -> scale.gatewayPort(0) == port);
    }

    @Test
    void cpu_usage_adds_an_instance() {
        scale.apply("max: 2", shell("while :; do :; done", "health: none"), "signals: {cpu: {target: 1}}");

        commands.until("scale show shop", " 1 +2 +cpu is ");
    }

    @Test
    void the_process_driver_needs_the_root_role() {
        String apply = "scale apply --user anna " + scale.file("max: 1", shell("exec sleep 600", "health: tcp"));
        commands.enableAccessControl("admin shop --on scale", "write shop --on service");
        try {
            assertThat(commands.fails(apply)).contains("requires the root role");
        } finally {
            commands.disableAccessControl();
        }
    }

    @Test
    void the_process_driver_is_off_by_default() {
        try (TestCluster plain = TestCluster.ofSize(1)
                .with(ClusterCommands.REQUIRED)
                .with(new AutoscaleComponent())
                .start()) {
            assertThat(new ClusterCommands(plain)
                            .fails("scale apply " + scale.file("max: 1", shell("true", "health: none"))))
                    .containsPattern(
                            "line 3: process: no node in the region \\w+ runs programs: set autoscale.process.enabled");
        }
    }
}
