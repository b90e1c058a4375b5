package meridian.query;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import meridian.api.StoreReplies;
import meridian.base.Bytes;
import meridian.server.Json;
import meridian.spaces.OpenSpaces;
import meridian.store.Operation;
import meridian.store.Store;
import meridian.store.Transaction;
import meridian.terminal.ClusterCommands;
import meridian.testcluster.TestDatabase;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("process")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class SourcesTest {
    private static final String FIXTURES = "../../workers/query/src/test/resources/";

    @AutoClose
    private final Analysis node = new Analysis("");

    private final ClusterCommands commands = node.commands;

    @ParameterizedTest
    @ValueSource(strings = {"postgres", "mariadb"})
    void a_query_joins_a_topic_objects_keys_and_a_table(String name) throws IOException {
        try (TestDatabase database = TestDatabase.start(name)) {
            database.execute(
                    "CREATE TABLE prices (item int, price decimal(6,2), since timestamp)",
                    "INSERT INTO prices VALUES (7, 1.50, '2026-01-01 10:00:00')");
            commands.done("flow connection set " + name + " " + database.url());
            commands.done("kafka topic create " + name);
            commands.pipe(
                    "{\"who\":1,\"item\":7,\"n\":2}\nnot JSON\n{\"who\":1,\"item\":7,\"n\":3}\n",
                    "kafka",
                    "topic",
                    "produce",
                    name);
            commands.done("kv put users/1 {\"who\":1,\"name\":\"anna\"}");
            node.upload("items/a.csv", "item,title\n7," + name);
            assertThat(node.rows("""
                select name, title, since, sum(n * price) from 'topic://%s' join 'keys://default/users/' using (who)
                join 's3://lake/items/*.csv' using (item) join 'jdbc://%<s/prices' using (item) group by all""".formatted(name))).containsExactly("anna," + name + ",2026-01-01 10:00:00,7.50");
            assertThat(node.rows("select table_name from 'jdbc://" + name + "/'"))
                    .containsExactly("prices");
            database.execute("CREATE TABLE blobs AS SELECT "
                    + (name.equals("postgres") ? "'\\x00ff'::bytea" : "x'00ff'") + " AS b");
            assertThat(node.rows("select hex(b) from 'jdbc://" + name + "/blobs'"))
                    .containsExactly("00FF");
            assertThat(node.fails("query", "from 'jdbc://" + name + "/prizes'")).contains("Did you mean \"prices\"?");
        }
    }

    @Test
    void a_topic_of_many_pages_is_read_completely() {
        commands.done("kafka topic create numbers --partitions 3");
        commands.pipe(
                IntStream.range(0, 50_000).mapToObj(n -> "{\"n\":" + n + "}\n").collect(Collectors.joining()),
                "kafka",
                "topic",
                "produce",
                "numbers");
        assertThat(
                        node.rows(
                                "select count(*), count(distinct n) from 'topic://numbers' where _timestamp > now() - interval 1 hour"))
                .containsExactly("50000,50000");
        assertThat(node.rows("select count(n) from 'topic://numbers' where _timestamp > now() + interval 1 hour"))
                .containsExactly("0");
    }

    @ParameterizedTest
    @ValueSource(strings = {"raft", "paxos"})
    void keys_are_read_in_every_space(String name) {
        commands.done("space create --survive none " + name + " --kind " + name);
        commands.done("kv put other 1 --space " + name);
        Store store = new OpenSpaces(node.cluster.node(0)).find(name).orElseThrow();
        IntStream.range(0, 1100)
                .forEach(n -> StoreReplies.await(
                        store.transact(Transaction.of(Operation.Put.of(Bytes.utf8("n/" + n), Bytes.utf8("2"))))));
        assertThat(node.rows("select count(distinct _key), sum(_value::int) from 'keys://" + name + "/n/'"))
                .containsExactly("1100,2200");
    }

    @Test
    void large_results_arrive_whole_in_each_format() throws IOException {
        String sql = "select range n, 'äöü€' || hash(n) t from range(50000)";
        Path file = node.cluster.home().resolve("out.parquet");
        node.done("query --file " + file, sql);
        commands.done("files cp " + file + " s3://lake/out.parquet");
        assertThat(node.rows("from 's3://lake/out.parquet'"))
                .hasSize(50_000)
                .allMatch(line -> line.matches("\\d+,\"?äöü€\\d+\"?"));
        assertThat(Json.read(node.done("query --output json", sql)).size()).isEqualTo(50_000);
        assertThat(node.done("query", sql)).hasLineCount(1001);
        assertThat(commands.err()).contains("first 1000 rows");
    }

    @Test
    void an_unknown_source_suggests_the_nearest() {
        commands.done("kafka topic create payments");
        node.upload("visits/june.csv", "n\n1");
        node.done("query view set revenue", "select 1");
        Map.of(
                        "revenu",
                        "revenue",
                        "payments",
                        "'topic://payments'",
                        "'topic://paymets'",
                        "'topic://payments'",
                        "'s3://lak/visits/'",
                        "'s3://lake/visits/'",
                        "'s3://lake/vists/*.csv'",
                        "'s3://lake/visits/*.csv'",
                        "'s3://lake/visits/juni.csv'",
                        "'s3://lake/visits/june.csv'",
                        "'keys://defalt/a'",
                        "'keys://default/a'")
                .forEach((wrong, right) -> assertThat(node.fails("query", "from " + wrong))
                        .contains("Did you mean " + right + "?", "Line 1, column 6"));
    }

    @Test
    void a_mask_is_refused_if_another_column_has_the_same_data() {
        commands.done("kv put cards/1 {\"card\":\"4111\"}");
        assertThat(node.fails("query view set a --mask card=redact", "from 'keys://default/cards/'"))
                .contains("\"_value\" would reveal");
        assertThat(node.fails("query view set a --mask card=redact", "select 1 card, 1 CARD"))
                .contains("\"CARD_1\" would reveal");
        node.done("query view set a --mask card=redact", "select card from 'keys://default/cards/'");
    }

    @Test
    void replacing_a_view_does_not_remove_a_mask_by_accident() {
        node.done("query view set masked --mask card=redact", "select 1 card");
        node.commands.pipe("sql: select 4711 card", "query", "view", "set", "masked", "-f", "-");
        assertThat(node.fails("query view set masked --dry-run", "select 4711 other"))
                .contains("card");
        assertThat(node.done("query", "from masked")).doesNotContain("4711");
        node.done("query view set masked --mask card=", "select 2 card");
        assertThat(node.rows("from masked")).containsExactly("2");
    }

    @Test
    void a_view_cannot_depend_on_itself() {
        node.done("query view set one", "select 1");
        node.done("query view set two", "from one");
        assertThat(node.fails("query view set one", "from two")).contains("would depend on itself");
    }

    @Test
    void a_model_keeps_its_versions_and_their_data() {
        node.done("model train line --target y --algorithm linear --query", "select range x, 2 * x y from range(20)");
        node.done("model train line --target y --algorithm linear --query", "select range x, 3 * x y from range(30)");
        assertThat(node.rows("select score('line@1', 10)::int, score('line', 10)::int, count(*) from 'model://line@1'"))
                .containsExactly("20,30,20");
        assertThat(commands.done("model compare line")).contains("line@1", "line@2", "r2 1.000");
        assertThat(commands.done("model show line@1")).contains("2 * x");
        commands.done("model delete line@2 --yes");
        assertThat(node.done("model train line --type anomaly --query", "from range(30)"))
                .contains("line@3");
    }

    @Test
    void scores_are_equal_in_a_query_and_in_a_pipeline() {
        commands.done("files cp " + FIXTURES + "iris.csv s3://lake/iris/iris.csv");
        commands.done("files cp " + FIXTURES + "iris.onnx s3://lake/iris.onnx");
        commands.done("model import foreign s3://lake/iris.onnx");
        String inputs = "sepal_length, nullif(sepal_width, 3), petal_length > 4, species";
        node.done(
                "model train own --target petal_width --query",
                "select " + inputs + ", petal_width from 's3://lake/iris/'");
        String scores = "score('own', %s) AS a, score('foreign', %s) AS b, predict('foreign', %<s) AS c"
                .formatted(inputs, "sepal_length, sepal_width, petal_length, petal_width");
        String pipeline = """
            name: scores
            sources:
              iris:
                files: s3://lake/iris
                format: csv
                columns: {sepal_length: float, sepal_width: "decimal(5,3)", petal_length: double, petal_width: double, species: string}
            steps: {scored: "SELECT %s FROM iris"}
            sinks: {scored: {from: scored, files: "s3://lake/scored"}}
            """;
        commands.pipe(pipeline.formatted(scores), "flow", "run", "-");
        assertThat(node.rows("from 's3://lake/scored' order by all"))
                .hasSize(150)
                .isEqualTo(node.rows("select " + scores + " from 's3://lake/iris' order by all"));
        assertThatThrownBy(() -> commands.pipe(pipeline.formatted("score('own', 1)"), "flow", "check", "-"))
                .hasMessageContaining("takes 4 values, not 1");
    }
}
