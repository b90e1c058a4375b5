package meridian.flow;

import static meridian.testkit.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import meridian.base.Bytes;
import meridian.cache.cli.RespClient;
import meridian.terminal.ClusterCommands;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

@Tag("process")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class StreamingTest {
    @AutoClose
    private final Pipelines flow = new Pipelines("");

    private final ClusterCommands commands = flow.commands;

    @AfterEach
    void pause() {
        flow.pauseAll();
    }

    @Test
    void a_change_keeps_compatible_state_and_refuses_to_lose_other_state() {
        flow.topics("amounts");
        String first = """
            name: totals
            checkpoint: 1s
            sources: {amounts: {topic: amounts, columns: {who: string, n: int}}}
            steps: {sums: "SELECT who, SUM(n) AS n FROM amounts GROUP BY who"}
            sinks: {sums: {from: sums, keys: {prefix: sum/}, key: who}}
            """;
        flow.produce("amounts", "{'who':'a','n':1}", "{'who':'a','n':2}");
        flow.run(first);
        commands.until("kv get sum/a", "\"n\":3}");

        assertThat(flow.run(first.replace("GROUP", "WHERE n < 100 GROUP") + "parallelism: 2"))
                .contains("All state is kept.", "version 2");
        flow.produce("amounts", "{'who':'a','n':100}", "{'who':'a','n':4}");
        commands.until("kv get sum/a", "\"n\":7}");

        String changed = flow.file(first.replace("SUM", "MAX"));
        assertThat(commands.fails("flow run " + changed)).contains("would lose state", "GroupAggregate for sinks.sums");
        commands.done("flow run --replay " + changed);
        commands.until("kv get sum/a", "\"n\":100}");
        assertThat(commands.done("flow versions totals 1")).isEqualTo(first);
    }

    @Test
    void bad_records_are_counted_by_rule_and_a_stop_emits_the_open_window_of_an_idle_source() {
        flow.topics("minutes");
        flow.run("""
            name: clicks
            checkpoint: 1s
            sources:
              web:
                webhook: {}
                columns: {id: int, seen: timestamp}
                require: [id > 0]
                unique: {key: id}
                time: {column: seen, idle: 500ms}
            steps:
              minutes: SELECT COUNT(*) AS n FROM TUMBLE(TABLE web, DESCRIPTOR(seen), INTERVAL '1' MINUTE) GROUP BY window_start, window_end
            sinks: {minutes: {from: minutes, topic: minutes}}
            """);
        assertThat(
                        flow.post(
                                "/clicks/web",
                                "[{'id':1,'seen':1},{'id':1,'seen':1},{'id':2,'seen':2},{'id':0,'seen':3},{'id':'x'},{'id':3,'seen':70000}]"))
                .isEqualTo(200);
        assertThat(flow.awaitMessages("minutes", 1)).containsExactly("{'n':2}");
        flow.post("/clicks/web", "{'id':4,'seen':5}");
        flow.awaitStatus(
                "clicks",
                "(?s)1970-01-01T00:01:04Z.*at least once.*1 duplicates.*1 late.*1 rejected by rule: id > 0.*1 rejected by rule: type of id");
        assertThat(flow.awaitMessages("meridian-flow.clicks.rejects", 3).get(1)).contains("id is not a valid INT");

        commands.done("flow stop clicks --yes");
        assertThat(flow.messages("minutes")).containsExactly("{'n':2}", "{'n':1}");
        assertThat(flow.post("/clicks/web", "{}")).isEqualTo(404);
        commands.done("flow delete clicks --yes");
        assertThat(commands.done("kafka topic list")
                        + commands.done("user list")
                        + commands.run("files ls s3://meridian-system/flow/"))
                .doesNotContain("clicks");
    }

    @Test
    void keys_and_their_changes_reach_the_cache() {
        commands.done("kv put user/1 {\"age\":30}");
        flow.run("""
            name: users
            checkpoint: 1s
            sources: {users: {keys: {prefix: user/}, columns: {key: string, age: int}}}
            sinks: {users: {from: users, cache: {prefix: "c:", ttl: 1h}, key: key}}
            """);
        try (RespClient cache = new RespClient(flow.cluster.port(0, "cache"))) {
            await("${\"key\":\"user/1\",\"age\":30}", () -> cache.request("GET", "c:user/1"));
            assertThat(cache.request("TTL", "c:user/1")).asString().matches(":\\d{4}");
            commands.done("kv del user/1");
            await(RespClient.NOTHING, () -> cache.request("GET", "c:user/1"));
        }
    }

    @Test
    void a_failing_http_source_degrades_the_pipeline_until_it_recovers() throws IOException {
        AtomicInteger status = new AtomicInteger(500);
        HttpServer api = HttpServer.create(
                new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0, "/v1/items", exchange -> {
                    exchange.sendResponseHeaders(
                            "secret".equals(exchange.getRequestHeaders().getFirst("X-Key")) ? status.get() : 401, 0);
                    exchange.getResponseBody()
                            .write(Bytes.utf8("{\"items\":[{\"id\":1},{\"id\":2}]}")
                                    .array());
                    exchange.close();
                });
        api.start();
        try {
            flow.topics("items");
            commands.done("flow connection set api http://127.0.0.1:"
                    + api.getAddress().getPort() + "/v1 --header X-Key");
            commands.done("flow run --no-wait " + flow.file("""
                name: items
                checkpoint: 1s
                sources: {items: {http: {connection: api, path: /items, records: /items}, every: 1s, columns: {id: int}, unique: {key: id}}}
                sinks: {items: {from: items, topic: items}}
                """));
            flow.awaitStatus("items", "degraded.*status 500");
            assertThat(commands.run("doctor")).contains("1 failing pipeline");
            status.set(200);
            flow.awaitStatus("items", "(?s)is running.*duplicates");
            assertThat(flow.awaitMessages("items", 2)).containsExactly("{'id':1}", "{'id':2}");
        } finally {
            api.stop(0);
        }
    }

    @Test
    void lost_messages_and_a_vanished_topic_stop_the_pipeline() throws InterruptedException, ExecutionException {
        flow.topics("short", "copy");
        flow.run("""
            name: copy
            sources: {input: {topic: short, columns: {id: int}}}
            sinks: {copy: {from: input, topic: copy}}
            """);
        commands.done("flow pause copy");
        flow.produce("short", "{'id':1}", "{'id':2}");
        try (Admin admin = Admin.create(
                Map.<String, Object>of("bootstrap.servers", "127.0.0.1:" + flow.cluster.port(0, "kafka")))) {
            admin.deleteRecords(Map.of(new TopicPartition("short", 0), RecordsToDelete.beforeOffset(1)))
                    .all()
                    .get();
            commands.done("flow resume copy --no-wait");
            flow.awaitStatus("copy", "has failed. Unread messages.*flow replay");
            admin.deleteTopics(List.of("short")).all().get();
        }
        assertThat(commands.fails("flow resume copy")).contains("topic \"short\" does not exist");
        flow.topics("short");
        flow.awaitStatus("copy", "has failed.*deleted and created again");
    }

    @Test
    void a_pipeline_has_only_the_permissions_of_its_owner() {
        flow.topics("own");
        String file = flow.file("""
            name: annas
            checkpoint: 1s
            sources: {web: {webhook: {backlog-max: 2}, columns: {id: int}}}
            sinks: {own: {from: web, topic: own}}
            """);
        commands.enableAccessControl("admin m --prefix --on files");
        try {
            // The file is not even read for a user without any grant on pipelines.
            assertThat(commands.fails("flow run --user anna " + file)).contains("a permission with `--on flow`");
            commands.done("role grant clerk read other --on flow --user root");
            assertThat(commands.fails("flow run --user anna " + file))
                    .contains("`admin annas --on flow`", "`write own --on topic`");
            assertThat(commands.fails("flow connection set x http://localhost --user anna"))
                    .contains("Permission denied");
            assertThat(commands.done("flow list --user anna")).hasLineCount(1);
            commands.done("role grant clerk admin annas --on flow --user root");
            commands.done("role grant clerk write own --on topic --user root");
            commands.done("flow run --user anna " + file);
            String webhook = "/annas/web?token="
                    + commands.done("token create --user anna").strip();
            assertThat(flow.post("/annas/web", "{'id':0}")).isEqualTo(401);
            assertThat(flow.post(webhook, "{'id':1}")).isEqualTo(200);
            assertThat(flow.awaitMessages("own --user root", 1)).containsExactly("{'id':1}");
            assertThat(commands.fails("files cp --user anna " + file + " s3://meridian-system/flow/annas/1/x"))
                    .contains("AccessDenied");
            assertThat(flow.cluster.node(0).metrics().scrape())
                    .contains("meridian_flow_rate{")
                    .doesNotContain("annas");

            commands.done("role revoke clerk own --on topic --user root");
            flow.awaitStatus("annas --user anna", "restarting.*Permission denied");
            await(429, () -> flow.post(webhook, "{'id':2}"));
            assertThat(flow.messages("own --user root")).hasSize(1);
        } finally {
            commands.disableAccessControl();
        }
    }

    @Test
    void small_files_close_windows_beside_an_idle_topic() {
        flow.topics("quiet", "counts");
        commands.done("files mb s3://visits");
        flow.run("""
            name: visits
            checkpoint: 1s
            sources:
              stored: {files: "s3://visits/in", format: json, every: 1s, columns: {seen: timestamp}, time: {column: seen, idle: 1h}}
              live: {topic: quiet, columns: {seen: timestamp}, time: {column: seen, idle: 1s}}
            steps:
              visits: SELECT seen FROM stored UNION ALL SELECT seen FROM live
              counts: SELECT COUNT(*) AS n FROM TUMBLE(TABLE visits, DESCRIPTOR(seen), INTERVAL '1' MINUTE) GROUP BY window_start, window_end
            sinks: {counts: {from: counts, topic: counts}}
            """);
        commands.done(
                "files cp " + flow.file("{\"seen\":1}\n{\"seen\":2}\n{\"seen\":70000}\n") + " s3://visits/in/1.json");

        assertThat(flow.awaitMessages("counts", 1)).containsExactly("{'n':2}");
    }
}
