package meridian.sql;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import meridian.analysis.QueryWorkerApi.Bounds;
import meridian.analysis.QueryWorkerApi.Export;
import meridian.analysis.QueryWorkerApi.ViewText;
import meridian.analysis.ResultTable;
import meridian.base.Bytes;
import meridian.base.KeyRange;
import meridian.pipeline.Source;
import meridian.server.Json;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class PushdownTest {
    @AutoClose
    private final FakeNode node = new FakeNode();

    PushdownTest() throws IOException {
        String records = IntStream.range(0, 10)
                .mapToObj(n -> record(n, "{\"n\":" + n + "}"))
                .collect(Collectors.joining());
        node.put("topic://t", records);
        node.put("keys://s/", records);
    }

    /** The timestamps are not in the order of the offsets. */
    private static String record(int n, String value) {
        return Json.object()
                        .put("_key", "k/" + n)
                        .put("_value", value)
                        .put("_timestamp", Instant.ofEpochSecond(n * 7L % 10).toString())
                        .put("_partition", n % 2)
                        .put("_offset", n)
                + "\n";
    }

    /** Returns the query's requests, and checks that its result is the same as with whole sources. */
    private List<Export> requests(String sql) throws IOException {
        node.narrows = false;
        ResultTable expected = node.table(sql, 1000);
        node.narrows = true;
        node.exports.clear();
        ResultTable actual = node.table(sql, 1000);
        assertThat(actual.columns()).isEqualTo(expected.columns());
        assertThat(actual.rows()).containsExactlyInAnyOrderElementsOf(expected.rows());
        return node.exports;
    }

    private static boolean isWhole(Export export) {
        return export.equals(Export.all(export.source()));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "from 'topic://t' where _offset between 3 and 5 and (n = 3 or n = 5)",
                "from 'topic://t' T where 3 < t._OFFSET and 2 + 3 >= _offset",
                "select 9 as _offset from 'topic://t' where _offset in ('5', '2.6')",
                "with c as (from 'topic://t' where _offset in (3, 5)) from c, c d",
                "from range(9) join 'topic://t' on n = range where _offset in (3, 5)",
                "from 'topic://t' t left join range(4) r(_offset) using (_offset) where t._offset in (3, 5)"
            })
    void a_range_of_offsets_is_requested(String sql) throws IOException {
        assertThat(requests(sql)).extracting(Export::offsets).containsExactly(new Bounds(3, 5));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                ">= timestamp '1970-01-01' + interval 5 second",
                "> timestamptz '1970-01-01 02:00:05.0009+02'",
                "between '1970-01-01 00:00:05' and '1970-01-02'"
            })
    void a_time_and_a_partition_are_requested(String condition) throws IOException {
        Export export = requests("from 'topic://t' where _partition = 1 and _timestamp " + condition)
                .getLast();
        assertThat(export.sinceMillis()).isEqualTo(5000);
        assertThat(export.partitions()).isEqualTo(new Bounds(1, 1));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "now() - INTERVAL 1 MINUTE",
                "current_timestamp",
                "localtimestamp",
                "current_date",
                "ago('1 minute')"
            })
    void the_request_and_the_query_have_the_same_current_time(String time) throws IOException {
        assertThat(node.rows(
                        "select epoch_ms(date_trunc('millisecond', %s)), count(*) from 'topic://t' where _timestamp > %<s"
                                .formatted(time)))
                .containsExactly(node.exports.getLast().sinceMillis() + " 0");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        _key like 'k/_%3'        | k/  | k0
        starts_with(_key, 'k/3') | k/3 | k/4
        """)
    void a_prefix_of_keys_is_requested(String condition, String start, String end) throws IOException {
        assertThat(requests("select n from 'keys://s/' where " + condition))
                .extracting(Export::keys)
                .containsExactly(new KeyRange(Bytes.utf8(start), Bytes.utf8(end)));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "from 'topic://t' where (_offset = 3 or n = 5) and not (_offset between 4 and 5) and _offset not in (1)",
                "from 'topic://t' where _offset >= n and _offset > 2.6 and _offset < 8e0 and _offset in (3, null)",
                "from 'topic://t' where _timestamp between '1970-01-01 02:00:05+02' and now() and _timestamp > '-infinity'",
                "from 'topic://t' a, 'topic://t' b where a._offset = 3",
                "from range(9) left join 'topic://t' on n = range where _offset = 3",
                "from 'topic://t' full join range(20) r(_offset) using (_offset) where _offset > 3",
                "from range(20) r(_offset) anti join 'topic://t' on n = r._offset - 3 where _offset > 5",
                "from range(9) asof join 'topic://t' on range >= n where _offset = 3",
                "from 'topic://t' positional join range(9) where _offset = 3",
                "from 'topic://t', range(9) r(_offset) where r._offset = 3",
                "from 'topic://t' t(_partition, a, b, c, d) where _partition = 3",
                "with t as (select n + 1 as _offset from 'topic://t') from t where _offset = 3",
                "select date '1970-01-01' as \"current_date\" from 'topic://t' where _timestamp > current_date",
                "select n from 'keys://s/' where _key = 'K/3' collate nocase and _key ilike 'K%' and _key > 'k'",
                "select n from 'keys://s/' where starts_with('k/33', _key) and _key like 'k//3' escape '/'",
                "from 'keys://s/' where _key = 'k/3'"
            })
    void other_queries_request_the_whole_source_once(String sql) throws IOException {
        assertThat(requests(sql)).extracting(PushdownTest::isWhole).containsExactly(true);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "select sum(n) from 'keys://s/' where _key = 'none'",
                "select old from 'topic://u' where _offset = 1",
                "select user from 'topic://u' where _offset = 1",
                "select old from v",
                "from v, 'topic://u'",
                "from 'topic://u' where _timestamp > current_date"
            })
    void the_whole_source_is_requested_if_a_part_is_not_enough(String sql) throws IOException {
        String value = "{\"current_date\":\"1970-01-01\"}";
        node.put(
                "topic://u",
                record(0, "{\"old\":1,\"user\":2}")
                        + record(1, value)
                        + record(2, value).replace("1970-01-01T", "9000-01-01T"));
        node.views.put("v", new ViewText("from 'topic://u' where _offset = 1", Map.of(), "", false, true));
        assertThat(requests(sql)).extracting(PushdownTest::isWhole).containsExactly(false, true);
    }

    @Test
    void the_type_of_a_field_fits_only_the_copied_records() throws IOException {
        node.put("topic://u", record(0, "{\"n\":0.5}") + record(1, "{\"n\":1}"));
        node.narrows = true;
        assertThat(node.rows("select typeof(n) from 'topic://u' where _offset = 1"))
                .containsExactly("BIGINT");
    }

    @Test
    void the_conditions_of_a_reader_do_not_reach_the_sources_of_a_view() throws IOException {
        node.views.put(
                "v",
                new ViewText(
                        "select _key from 'keys://s/' where _key = 'k/3'",
                        Map.of("_key", Source.Mask.REDACT),
                        "00",
                        true,
                        false));
        for (String guess : List.of("k/3", "k/4")) {
            String sql = "select _key from v where _key = '" + guess + "'";
            assertThat(requests(sql)).extracting(Export::keys).containsExactly(KeyRange.single(Bytes.utf8("k/3")));
            assertThat(node.rows(sql)).isEmpty();
        }
    }
}
