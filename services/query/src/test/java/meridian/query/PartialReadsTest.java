package meridian.query;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import meridian.base.Machine;
import meridian.testcluster.TestDatabase;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

@Tag("process")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class PartialReadsTest {
    @AutoClose
    private final Analysis node = new Analysis("");

    /** Checks the number of rows, and that they equal those from a subquery, whose source is copied whole. */
    private void assertRows(String source, String condition, int count) {
        String sql = "select n from %s where %s order by n";
        assertThat(node.rows(sql.formatted(source, condition)))
                .as(condition)
                .hasSize(count)
                .isEqualTo(node.rows(sql.formatted("(from " + source + ")", condition)));
    }

    @Test
    void a_topic_is_read_by_time_partition_and_offset() {
        node.commands.done("kafka topic create events --partitions 2");
        Instant now = Instant.ofEpochMilli(Machine.clock().unixMillis());
        try (KafkaProducer<String, String> producer = new KafkaProducer<>(
                Map.of(
                        "bootstrap.servers",
                        "127.0.0.1:" + node.cluster.port(0, "kafka"),
                        "max.in.flight.requests.per.connection",
                        1),
                new StringSerializer(),
                new StringSerializer())) {
            for (int n = 0; n < 1000; n++) {
                Instant time = n == 400 || n >= 990 ? now : now.minus(Duration.ofHours(2));
                String value = "{\"n\":" + n + (n == 100 ? ",\"rare\":1}" : "}");
                producer.send(new ProducerRecord<>("events", n % 2, time.toEpochMilli(), "", value));
            }
        }
        Map.of(
                        "_timestamp > now() - interval 1 hour", 11,
                        "_timestamp > now() + interval 1 hour", 0,
                        "_offset between 10 and 19", 20,
                        "_offset between 390 and 409", 40,
                        "_offset > 9223372036854775807", 0,
                        "_partition = 1", 500)
                .forEach((condition, count) -> {
                    assertRows("'topic://events'", condition, count);
                    assertThat(node.rows(
                                    "select column_name from (describe from 'topic://events' where " + condition + ")"))
                            .contains("n")
                            .doesNotContain("rare");
                });
        assertRows("'topic://events'", "_timestamp < now() - interval 1 hour", 989);
        assertRows("'topic://events'", "_offset = 10 and rare is null", 2);
    }

    @Test
    void a_condition_on_keys_only_narrows_the_prefix_of_the_url() {
        List.of("a/1", "a/10", "a/2", "b/1").forEach(key -> node.commands.done("kv put " + key + " {\"n\":1}"));
        node.commands.done("kv put a/3 {\"n\":1,\"x\":0.5}");
        node.commands.done("kv put a/4 {\"n\":1,\"x\":1}");
        Map.of("_key like 'a/1%'", 2, "_key = 'a/1'", 1, "_key in ('a/2', 'b/1')", 1, "_key = 'b/1'", 0)
                .forEach((condition, count) -> assertRows("'keys://default/a/'", condition, count));
        assertThat(node.rows("select typeof(x) from 'keys://default/a/' where _key = 'a/4'"))
                .as("a/3 is not read")
                .containsExactly("BIGINT");
    }

    @Test
    void postgres_computes_only_the_needed_rows_and_columns() throws IOException {
        try (TestDatabase database = TestDatabase.start("postgres")) {
            database.execute(
                    "CREATE COLLATION nocase (provider = icu, locale = 'und-u-ks-level2', deterministic = false)",
                    "CREATE TABLE t (n smallint, \"na?me\" text COLLATE nocase, price numeric(6,2), seen timestamptz, day date, ok bool, id uuid, ratio real, code char(3))",
                    "INSERT INTO t VALUES (1, 'a''\\', 1.55, '2026-01-01 12:00+02', '2026-01-01', true, md5('')::uuid, 0.1, 'a'),"
                            + " (0, 'B', 3, '2999-01-01', '2026-01-03', false, null, 1, 'b')",
                    "CREATE VIEW ancient AS SELECT 1 AS n, timestamp '2044-03-15 10:00 BC' AS seen",
                    "CREATE VIEW v AS SELECT *, 1 / n AS inverse FROM t");
            node.commands.done("flow connection set shop " + database.url());
            assertThat(node.fails("query", "from 'jdbc://shop/v'")).contains("division by zero");
            assertThat(node.rows("select count(*) from 'jdbc://shop/v'")).containsExactly("2");
            assertRows("'jdbc://shop/ancient'", "seen > '2026-01-01'", 0);
            for (String condition : List.of(
                    "n between 1 and 9999999999",
                    "\"na?me\" in ('a''\\', 'ä'') or true --')",
                    "\"na?me\" like 'a%'",
                    "price = '1.549'",
                    "seen = timestamp '2026-01-01 10:00:00'",
                    "seen < now()",
                    "day < '2026-01-02'",
                    "ok = true",
                    "id = 'd41d8cd9-8f00-b204-e980-0998ecf8427e'")) {
                assertRows("'jdbc://shop/t'", condition, 1);
                assertThat(node.rows("select inverse from 'jdbc://shop/v' where " + condition))
                        .containsExactly("1");
            }
            Map.of("\"na?me\" < 'a'", 1, "\"na?me\" = 'b'", 0, "ratio = 0.1", 1, "code like 'a %'", 1, "id = 'x'", 0)
                    .forEach((condition, count) -> assertRows("'jdbc://shop/t'", condition, count));
        }
    }
}
