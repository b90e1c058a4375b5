package meridian.deploy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.nio.file.Path;
import java.util.List;
import meridian.run.InstanceStatus;
import meridian.testkit.Await;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

/** Services without a port. */
@Tag("node")
@EnabledOnOs(OS.LINUX)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class WorkersTest {
    @AutoClose
    private final AppCluster app = new AppCluster("", "", "eu");

    @AfterEach
    void deleteApplication() {
        app.commands.run("app delete shop --purge --yes");
    }

    private static String worker(String script, String keys) {
        return "services: {worker: {command: '" + script + "', health: none, " + keys + "}}";
    }

    private List<String> instances() {
        return app.instances("worker").stream().map(InstanceStatus::id).toList();
    }

    @Test
    @Tag("long")
    void a_worker_that_crashes_after_a_while_does_not_replace_a_working_one() {
        app.deploy("", worker("exec sleep 600", "watch: 0s"));
        List<String> working = instances();

        assertThat(app.failToDeploy("", worker("sleep 15; exit 1", ""))).contains("worker keeps failing");

        assertThat(instances()).isEqualTo(working);
    }

    @Test
    void an_instance_cannot_redirect_the_mounts_of_its_health_command() {
        AppCluster.requireIsolation();
        Path home = app.cluster.home();
        assumeTrue(home.startsWith("/tmp"), "it needs a build that is mounted within /tmp");
        app.deploy("", "jobs: {job: {build: web, command: [id]}}");

        assertThat(app.commands.fails("app run shop job -- mv /tmp/" + home.getName(1) + " /tmp/moved"))
                .contains("Device or resource busy");
    }

    @Test
    void a_health_command_that_hangs_does_not_delay_the_stop_of_its_instance() {
        AppCluster.requireIsolation();
        String script = "trap \"echo terminated; exit\" TERM; sleep 600 & wait";
        app.commands.done("apply --no-wait " + app.file(worker(script, "health-command: touch /tmp/a; sleep 600")));
        app.commands.until("app logs shop", "started with pid");
        Await.until(
                "the command runs",
                () -> ProcessHandle.allProcesses()
                        .anyMatch(each -> each.info().commandLine().orElse("").endsWith("touch /tmp/a; sleep 600")));

        app.commands.done("app rollback shop");

        app.commands.until("app logs shop", "(?s)terminated.*-- stopped");
    }

    @Test
    void a_worker_is_ready_only_when_its_health_command_succeeds() {
        AppCluster.requireIsolation();
        String keys = "watch: 0s, start-timeout: %s, env: {MARK: /tmp/ready}, health-command: 'ls $MARK'";
        app.deploy("", worker("touch /tmp/ready; exec sleep 600", keys.formatted("1m")));
        List<String> working = instances();

        assertThat(app.failToDeploy("", worker("exec sleep 600", keys.formatted("1s"))))
                .contains("its health command has exited with code 2", "-- health command: ls: cannot access");

        assertThat(instances()).isEqualTo(working);
    }
}
