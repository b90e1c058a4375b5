package meridian.telemetry;

import static meridian.testkit.Await.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import meridian.command.ApiCall;
import meridian.component.Buckets;
import meridian.component.Telemetry;
import meridian.node.application.ApplicationApi;
import meridian.telemetry.api.Results;
import meridian.telemetry.spec.TelemetrySpec;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("node")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class StoredTelemetryTest {
    @AutoClose
    private final Observed node = new Observed(1, true, "");

    private record Quota(String name, String quota) {}

    @BeforeAll
    void an_unused_node_has_no_worker_and_no_files() {
        assertThat(node.logs("default")).isEmpty();
        assertThat(node.workers()).isEmpty();
        assertThat(node.cluster.dataFolder(0).resolve("telemetry")).doesNotExist();
        assertThat(node.cluster.node(0).services().use(Buckets.class).names()).isEmpty();
    }

    @Test
    void a_user_sees_only_the_applications_of_their_role() {
        String trace = "ab".repeat(16);
        for (String application : List.of("shop", "bank")) {
            node.apply(application, "");
            node.send(application, "traces", Observed.failedSpan(trace, "in " + application));
            await(3, () -> node.objects(application).size());
        }
        assertThat(node.call(TelemetryApi.TRACE, trace).spans()).hasSize(2);
        node.commands.enableAccessControl("read shop --on telemetry", "write bank --on telemetry");
        try {
            String token = node.commands.done("token create --user anna").strip();

            assertThat(Observed.call(node.cluster, 0, token, TelemetryApi.TRACE, trace)
                            .spans())
                    .map(Results.Span::name)
                    .containsExactly("in shop");
            assertThat(Observed.call(node.cluster, 0, token, TelemetryApi.USAGE, Map.of()))
                    .extracting(TelemetryApi.Usage::name)
                    .containsExactly("shop");
            assertThatThrownBy(() -> Observed.call(node.cluster, 0, token, TelemetryApi.TRACES, Map.of("name", "bank")))
                    .hasMessageContaining("read bank --on telemetry");
            assertThat(node.commands
                            .pipe(
                                    "secret\n",
                                    "query",
                                    "--user",
                                    "anna",
                                    "--output",
                                    "csv",
                                    "SELECT span_name, resource_attributes['service.name'], (SELECT count(*) FROM logs) FROM spans WHERE timestamp > now() - INTERVAL 1 HOUR")
                            .lines()
                            .skip(1))
                    .containsExactly("in shop,web,0");
        } finally {
            node.commands.disableAccessControl();
        }
    }

    @Test
    @Tag("long")
    void each_record_is_stored_once_through_kills_and_merges() {
        node.apply("kills", "");
        List<String> sent = new ArrayList<>();
        for (int i = 1; i <= 30; i++) {
            sent.addFirst("line " + i);
            node.send("kills", "logs", Observed.log(sent.getFirst()));
            if (i % 15 == 5) {
                assertThat(node.workers()).hasSize(1).allMatch(ProcessHandle::destroyForcibly);
                await((long) i, () -> usage("kills").logs());
            } else if (i == 10) {
                node.cluster.kill(0);
                node.cluster.start();
            }
            assertThat(await("the record", () -> node.logs("kills"), found -> found.contains(sent.getFirst())))
                    .isEqualTo(sent);
        }
        await("a merge", () -> node.objects("kills").size(), files -> files < 20);
        assertThat(node.logs("kills")).isEqualTo(sent);
    }

    @Test
    @Tag("long")
    void a_stalled_worker_is_reported() throws IOException, InterruptedException {
        node.apply("stall", "");
        ProcessHandle worker = stallWorker("stall");
        try {
            node.commands.until("status", "telemetry +degraded.*does not respond");
        } finally {
            worker.destroyForcibly();
        }
    }

    @Test
    @Tag("long")
    void a_new_application_gets_nothing_of_a_deleted_one_with_its_name() throws IOException, InterruptedException {
        node.apply("again", "");
        ProcessHandle worker = stallWorker("again");
        node.send("again", "logs", Observed.log("waiting"));
        node.call(ApplicationApi.DELETE, Map.of("name", "again", "purge", true));
        node.apply("again", "");
        node.send("again", "logs", Observed.log("new"));
        worker.destroyForcibly();
        worker.onExit().join();
        await("a new worker", node::workers, all -> !all.isEmpty());

        assertThat(await("the new record", () -> node.logs("again"), found -> found.contains("new")))
                .containsExactly("new");
    }

    private ProcessHandle stallWorker(String application) throws IOException, InterruptedException {
        node.send(application, "logs", Observed.log("stored"));
        await(List.of("stored"), () -> node.logs(application));
        ProcessHandle worker = node.workers().getFirst();
        assertThat(new ProcessBuilder("sh", "-c", "kill -STOP " + worker.pid())
                        .start()
                        .waitFor())
                .isZero();
        return worker;
    }

    private TelemetryApi.Usage usage(String application) {
        return Stream.of(node.call(TelemetryApi.USAGE, Map.of()))
                .filter(each -> each.name().equals(application))
                .findFirst()
                .orElseThrow();
    }

    @Test
    void the_quota_and_then_the_retention_delete_the_oldest_data() {
        node.apply("small", "");
        for (int i = 1; i <= 3; i++) {
            node.send("small", "logs", Observed.log("line " + i));
            await(i, () -> node.logs("small").size());
        }

        node.apply("small", "telemetry: {quota: %d}".formatted(usage("small").bytes() - 1));
        await(List.of("line 3", "line 2"), () -> node.logs("small"));
        node.apply("small", "telemetry: {retention: 1s}");
        await(List.of(), () -> node.objects("small"));
    }

    @Test
    void deleting_an_application_deletes_its_telemetry() {
        node.apply("gone", "");
        node.cluster
                .node(0)
                .services()
                .use(Telemetry.class)
                .output(new Telemetry.Source("gone", "web", "web-1", 7), "hello");
        await(List.of("hello"), () -> node.logs("gone"));
        assertThat(node.call(TelemetryApi.LOGS, Map.of("name", "gone"))[0].origin())
                .isEqualTo(new Results.Origin(
                        "gone", "web", "web-1", node.cluster.node(0).locality().region(), "7"));

        ApiCall<Quota, JsonNode> setQuota = new ApiCall<>("PUT telemetry/{name}", "", Quota.class, JsonNode.class);
        node.call(setQuota, new Quota("gone", "1GiB"));
        node.call(ApplicationApi.DELETE, Map.of("name", "gone", "purge", true));
        await(
                false,
                () -> node.cluster
                        .node(0)
                        .api()
                        .find(TelemetrySpec.KIND)
                        .orElseThrow()
                        .resource()
                        .find("gone")
                        .isPresent());
        await(List.of(), () -> node.objects("gone"));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            {error-rate: 5%, latency: 1s}     | exactly one of
            {metric: depth}                   | needs above or below
            {latency: 1s, statistic: sum}     | p50, p95 or p99
            {error-rate: 0.05}                | a percentage
            {latency: 1s, receivers: [pager]} | no receiver "pager"
            """)
    void an_alert_that_cannot_work_is_refused(String alert, String reason) {
        assertThat(node.commands.fails("apply " + node.file("wrong", "telemetry: {alerts: {a: " + alert + "}}")))
                .contains(reason);
    }
}
