package meridian.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import java.util.function.Function;
import meridian.terminal.ClusterCommands;
import meridian.terminal.Terminal;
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
class JobsTest {
    @AutoClose
    private final AppCluster app;

    private final ClusterCommands commands;

    JobsTest(@TempDir Path keys) {
        this.app = new AppCluster("", "deploy: {run-lease: 20s, " + AppCluster.keyIn(keys) + "}", "eu");
        this.commands = app.commands;
    }

    @AfterEach
    void deleteApplication() {
        commands.run("app delete shop --purge --yes");
    }

    @Test
    void a_job_runs_on_demand_with_its_output_and_its_exit_code() {
        app.deploy("one", "jobs: {report: {build: web, command: 'cat version; echo; exit 3'}}");

        assertThat(commands.exitCode("app run shop report")).isEqualTo(3);
        assertThat(commands.done("app run shop report -- ls")).isEqualToIgnoringWhitespace("server.js version");

        assertThat(commands.done("app logs shop report --process report-1"))
                .contains("report-1 one")
                .doesNotContain("server.js");
        assertThat(commands.done("app runs shop")).containsPattern("report-1 +user .* failed .* exited with code 3");
    }

    @Test
    void all_of_a_long_output_is_printed_and_stays_readable_after_its_job_has_left_the_file() {
        app.deploy("one", "jobs: {count: {command: 'echo begin; sleep 1; seq 15000'}}");

        assertThat(commands.done("app run shop count").lines()).hasSize(15_001).endsWith("15000");

        app.deploy("one");
        assertThat(commands.done("app logs shop count")).contains("count-1 15000");
    }

    @Test
    void a_scheduled_run_is_skipped_while_another_is_active_and_stopped_at_its_timeout() {
        app.deploy("one", "jobs: {slow: {command: [sleep, 600], schedule: '@every 1s', timeout: 3s}}");

        commands.until("app runs shop", "slow-1 .* timed-out");

        assertThat(commands.done("app runs shop")).contains("another run is active");
        commands.until("doctor", "The last run of 1 job has not succeeded");
    }

    @Test
    void a_run_can_be_cancelled_and_its_descendants_end_with_it() {
        app.deploy("one", "jobs: {slow: {command: 'sleep 600 & echo child $!; wait'}}");
        commands.done("app run shop slow --no-wait");
        commands.until("app logs shop", "child \\d+");
        long child = Long.parseLong(commands.done("app logs shop").replaceFirst("(?s).*child (\\d+).*", "$1"));
        assertThat(commands.fails("app run shop slow")).contains("another run is active");

        commands.done("app cancel shop slow-1");

        commands.until("app runs shop", "slow-1 .* n1 +cancelled");
        assertThat(ProcessHandle.of(child).flatMap(each -> each.info().command()))
                .isEmpty();
    }

    @Test
    void a_deploy_token_can_change_the_services_and_jobs_of_its_application_and_nothing_else() {
        String job = "jobs: {report: {build: web, command: [cat, version]}}";
        app.deploy("one", job, "buckets: {invoices: }");
        Path other = app.write("other.app", "name: other");
        commands.done("apply " + other);
        commands.enableAccessControl();
        Terminal ci = new Terminal(app.cluster.components());
        Function<String, String> asDeployer = line -> {
            ci.clear();
            ci.type("value");
            return ci.execute(app.cluster.home(), line.split(" ", -1)) + " " + ci.out() + ci.err();
        };
        try {
            ci.set("MERIDIAN_TOKEN", commands.done("app token shop --user root").strip());
            app.version("two");

            assertThat(asDeployer.apply("apply " + app.file(job, "buckets: {invoices: }")))
                    .startsWith("0 ");
            assertThat(asDeployer.apply("app run shop report")).startsWith("0 two");
            assertThat(asDeployer.apply("secret set A --app shop")).startsWith("0 ");
            assertThat(asDeployer.apply("app list")).contains("shop").doesNotContain("other");
            assertThat(asDeployer.apply("app releases shop")).contains("deploy-shop");
            for (String more : List.of(
                    "buckets: {invoices: , more: }",
                    "buckets: {invoices: {versioning: true}}",
                    "buckets: {invoices: }\nrole: {grants: [read files *]}",
                    "buckets: {invoices: }\nquota: {memory: 1GiB}",
                    "buckets: {invoices: }\nscale: {x: {max: 1, process: {command: [id], account: root}}}",
                    "buckets: {invoices: }\nservices: {x: {command: [id], sandbox: {read: [/]}}}",
                    "buckets: {invoices: }\nservices: {x: {command: [id], route: bank.test}}",
                    "buckets: {invoices: }\nservices: {x: {image: localhost/theirs}}",
                    "buckets: {invoices: }\nservices: {x: {command: [id], instances: {signals: {list: {key: theirs, target: 1}}}}}")) {
                assertThat(asDeployer.apply("apply " + app.file(job, more)))
                        .contains("Permission denied", "Nothing was changed");
            }
            for (String line : List.of(
                    "apply " + other,
                    "apply --delete-data " + app.file(job),
                    "app show other",
                    "app logs other",
                    "secret set A --app other",
                    "app delete shop --yes",
                    "app token shop",
                    "app quota set shop --memory 1GiB",
                    "export shop --all",
                    "kv get a")) {
                assertThat(asDeployer.apply(line)).doesNotStartWith("0 ").containsIgnoringCase("denied");
            }
        } finally {
            commands.disableAccessControl();
        }
    }

    @Test
    void without_access_control_only_the_owner_of_the_nodes_runs_code() {
        app.deploy("one", "jobs: {report: {command: [id]}}");

        assertThat(ClusterCommands.failsWithoutSecret(app.cluster, "app run shop report"))
                .contains("Permission denied");
        assertThat(ClusterCommands.failsWithoutSecret(
                        app.cluster, "apply " + app.file("jobs: {report: {command: [ls]}}")))
                .contains("Permission denied");
    }

    @Test
    void the_name_of_an_application_cannot_begin_with_the_prefix_of_another() {
        app.deploy("one");

        assertThat(commands.fails("apply " + app.write("admin.app", "name: shop-admin")))
                .contains("would overlap with \"shop\"");
    }
}
