package meridian.worker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.OutputStream;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.IntFunction;
import java.util.stream.Stream;
import meridian.pipeline.Plan;
import meridian.pipeline.WorkerApi;
import meridian.server.PipeRpc;
import meridian.worker.common.NodeClient;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PlanningTest {
    private static final AtomicBoolean INITIALIZED = new AtomicBoolean();
    private static final String SUM = "SELECT name, SUM(n) AS n FROM events GROUP BY name";

    /** SQL must not be able to initialize it. */
    public static final class Canary {
        static {
            INITIALIZED.set(true);
        }

        private Canary() {}
    }

    /** It would not retract what the old one has let through. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "orders WHERE id > %d",
                "orders WHERE n > %d",
                "(SELECT g, SUM(n) AS n FROM events GROUP BY g) WHERE n > %d"
            })
    void a_changed_filter_of_updated_rows_loses_the_state_behind_it(String from) {
        IntFunction<Plan> plan =
                limit -> WorkerMain.check(new WorkerApi.Definition("""
            name: test
            sources:
              orders: {postgres: {connection: shop, table: orders}, columns: {id: int, g: int, n: int}, key: id}
              events: {topic: events, columns: {g: int, n: int}}
            steps: {counts: "SELECT n, COUNT(*) AS c FROM %s GROUP BY n"}
            sinks: {counts: {from: counts, topic: counts, key: n}}
            """.formatted(from.formatted(limit)), List.of()));
        assertThat(plan.apply(1).stateNotIn(plan.apply(1))).isEmpty();
        assertThat(plan.apply(1).stateNotIn(plan.apply(2))).contains("GroupAggregate for sinks.counts");
    }

    private static WorkerApi.Definition pipeline(String sql) {
        return new WorkerApi.Definition(
                """
            name: test
            sources:
              events:
                topic: events
                columns: {name: string, n: int, card: string, mail: string, seen: timestamp, tags: array<int>}
                defaults: {n: 5}
                require: [n > 0]
                mask: {card: last4, mail: hash}
            sinks: {result: {from: result, topic: result, key: name}}
            steps:
              result: |
            """ + sql.replace("CANARY", Canary.class.getName()).indent(4), List.of());
    }

    private static Map<String, List<List<String>>> preview(String sql, String... records) throws Exception {
        return preview(pipeline(sql), records);
    }

    private static Map<String, List<List<String>>> preview(WorkerApi.Definition pipeline, String... records)
            throws Exception {
        return WorkerMain.preview(
                        new WorkerApi.PreviewRequest(
                                pipeline,
                                WorkerApi.Environment.NONE,
                                Map.of(
                                        "events",
                                        Stream.of(records)
                                                .map(each -> each.replace('\'', '"'))
                                                .toList()),
                                100),
                        NodeClient.overPipe(new PipeRpc(OutputStream.nullOutputStream())))
                .tables();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "CREATE TABLE t (a STRING) WITH ('connector' = 'filesystem', 'path' = '/etc')",
                "CREATE FUNCTION f AS 'CANARY'",
                "ADD JAR '/a.jar'",
                "SELECT * FROM events PIVOT (SUM(n) FOR card IN ('\"'))",
                "SELECT name FROM events; SET 'a' = 'b'",
                "SELECT name FROM events /*+ OPTIONS('path' = 'file:///etc/passwd') */",
                "SELECT CAST(NULL AS RAW('CANARY', 'AA==')) AS name",
                "SELECT CAST(NULL AS ARRAY<raw /* */ ('CANARY', 'AA==')>) AS name",
                "SELECT CAST(NULL AS STRUCTURED<'CANARY', a INT>) AS name",
                "SELECT `object_of`('CANARY', 'a', 1) AS name",
                "SELECT `$record` AS name FROM events",
                "SELECT * FROM `*anonymous_datastream_source$1*`"
            })
    void sql_reaches_no_file_class_or_unmasked_record(String sql) {
        assertThatThrownBy(() -> WorkerMain.check(pipeline(sql))).hasMessageContaining("steps.result: ");
        assertThat(INITIALIZED).isFalse();
    }

    /** An unescaped literal would not compile. */
    @Test
    @Tag("long")
    void literals_are_escaped_in_generated_code() throws Exception {
        String sql =
                "SELECT name, name = X a, name LIKE X b, name LIKE X ESCAPE '!' c, name IN (X, 'b', 'c') d, JSON_OBJECT(X VALUE name) e, JSON_VALUE(name, X DEFAULT X ON ERROR) f, MAP[name, 1][X] g, REGEXP_REPLACE(name, X, X) h, name LIKE '%\"_%\"' i FROM events";
        assertThat(preview(sql.replaceAll("\\bX\\b", "'\" */ #'"), "{'name':'a'}")
                        .get("steps.result"))
                .hasSize(2);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    @Tag("long")
    void a_join_with_both_event_times_runs_as_a_stream_and_as_a_batch(boolean bounded) throws Exception {
        String text = pipeline(
                        "SELECT a.name, a.seen, b.seen AS other FROM events a JOIN events b ON a.n = b.n AND b.seen BETWEEN a.seen - INTERVAL '1' MINUTE AND a.seen")
                .text()
                .replace("require: [n > 0]", "time: {column: seen}\n    bounded: " + bounded);
        assertThat(preview(new WorkerApi.Definition(text, List.of()), "{'name':'a','seen':1}", "{'name':'b','seen':2}")
                        .get("sinks.result"))
                .hasSize(1 + 3);
    }

    @Test
    void an_error_in_sql_names_its_line_in_the_file() {
        assertThatThrownBy(() -> WorkerMain.check(pipeline("SELECT name,\n  nme FROM events")))
                .hasMessage("line 13: steps.result: Column 'nme' not found in any table");
    }

    @Test
    void a_filter_keeps_the_state_of_an_aggregate_and_another_function_does_not() {
        Plan plan = WorkerMain.check(pipeline(SUM));
        assertThat(plan.stateNotIn(WorkerMain.check(pipeline(SUM.replace("GROUP", "WHERE n < 9 GROUP")))))
                .isEmpty();
        assertThat(plan.stateNotIn(WorkerMain.check(pipeline(SUM.replace("SUM", "MIN")))))
                .containsExactly("GroupAggregate for sinks.result");
    }

    @Test
    void a_required_condition_cannot_fail_on_a_cast() {
        String text = pipeline(SUM).text().replace("n > 0", "CAST(card AS INT) > 0");
        assertThatThrownBy(() -> WorkerMain.check(new WorkerApi.Definition(text, List.of())))
                .hasMessageContaining("Use TRY_CAST");
    }

    @Test
    void records_are_typed_completed_masked_or_rejected() throws Exception {
        Map<String, List<List<String>>> tables = preview(
                "SELECT name, n, card, CHAR_LENGTH(mail) AS mail, seen, tags FROM events",
                "{'name':{'a':1},'card':'12345678','mail':'a@b','seen':'2026-01-01 01:00:00+01','tags':[1],'other':[{}]}",
                "{'n':0}",
                "{'n':1.5}",
                "{'n':1e999999999}",
                "{'seen':'2026-02-30T00:00:00'}",
                "[]",
                "{} {}",
                "{'n'");
        assertThat(tables.get("steps.result"))
                .hasSize(2)
                .last()
                .isEqualTo(List.of("{\"a\":1}", "5", "***5678", "64", "2026-01-01T00:00:00", "[1]"));
        assertThat(tables.get("rejects"))
                .map(row -> row.get(1))
                .containsExactly(
                        "rule", "n > 0", "type of n", "type of n", "type of seen", "format", "format", "format");
    }

    @Test
    void a_row_that_fails_in_an_expression_becomes_a_dead_letter() throws Exception {
        Map<String, List<List<String>>> tables = preview(
                "SELECT name, SUM(CAST(name AS INT) / (n - 1)) AS n FROM events GROUP BY name",
                "{'name':'x'}",
                "{'name':'4','n':1}",
                "{'name':'8','card':'12345678'}");

        assertThat(tables.get("sinks.result")).containsExactly(List.of("name", "n"), List.of("8", "2"));
        assertThat(tables.get("rejects"))
                .filteredOn(row -> row.getFirst().equals("sinks.result"))
                .map(row -> row.get(2))
                .satisfiesExactly(
                        cast -> assertThat(cast).contains("'x'"),
                        division -> assertThat(division).contains("by zero"));
    }

    @Test
    void a_row_that_overflows_the_stack_of_a_regular_expression_becomes_a_dead_letter() throws Exception {
        Map<String, List<List<String>>> tables = preview(
                "SELECT name FROM events WHERE REGEXP(name, '^(a|b)*$')",
                "{'name':'" + "ab".repeat(50_000) + "'}",
                "{'name':'ab'}");

        assertThat(tables.get("sinks.result")).containsExactly(List.of("name"), List.of("ab"));
        assertThat(tables.get("rejects")).map(row -> row.get(2)).contains("java.lang.StackOverflowError");
    }

    @Test
    void another_state_backend_loses_the_keyed_state() {
        WorkerApi.Definition onHeap =
                new WorkerApi.Definition(pipeline(SUM).text() + "state-backend: hashmap", List.of());

        assertThat(WorkerMain.check(pipeline(SUM)).stateNotIn(WorkerMain.check(onHeap)))
                .containsExactly("GroupAggregate for sinks.result");
    }

    private static Plan withLookup(String sql) {
        return WorkerMain.check(new WorkerApi.Definition(
                pipeline(sql).text() + "lookups: {users: {keys: {prefix: user/}, columns: {key: string, age: int}}}",
                List.of()));
    }

    @Test
    void a_lookup_in_keys_can_only_be_joined_by_its_key() {
        String join =
                "SELECT name, age FROM (SELECT *, PROCTIME() AS arrived FROM events) e JOIN users FOR SYSTEM_TIME AS OF e.arrived u ON ";

        assertThat(withLookup(join + "u.key = 'user/' || name WHERE age = 3").tables())
                .containsKey("users");
        assertThatThrownBy(() -> withLookup(join + "age = n")).hasMessageContaining("must compare its column `key`");
        assertThatThrownBy(() -> withLookup("SELECT key AS name FROM users"))
                .hasMessageContaining("FOR SYSTEM_TIME AS OF");
    }
}
