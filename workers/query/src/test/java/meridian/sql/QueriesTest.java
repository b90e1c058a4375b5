package meridian.sql;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import meridian.analysis.ColumnProfile;
import meridian.analysis.QueryWorkerApi;
import meridian.analysis.ResultTable;
import meridian.analysis.Task;
import meridian.server.Json;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class QueriesTest {
    @AutoClose
    private final FakeNode node = new FakeNode();

    QueriesTest() throws IOException {}

    @Test
    void errors_show_their_position_and_the_nearest_column() throws IOException {
        node.put("s3://lake/a", "amount;b\n1;2\n");
        assertThat(node.error("select 1,\n 'ää' fron x"))
                .endsWith("Line 2, column 12:\n   'ää' fron x\n             ^");
        assertThat(node.error("from read_csv('s3://lake/a', delim = ';') select amuont"))
                .contains("\"amount\"", "Line 1, column 50");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "select 3; -- three",
                "with recursive r(n) as (select 1 union all select n + 1 from r where n < 3), S as (from r) select max(n) from s",
                "select distinct on (a) sum(a) over (order by a desc) from (values (3)) t(a) limit 100%",
                "from (select 3 a, 'x' b) pivot (sum(a) for b in ('x'))",
                "select v from (unpivot (select 3 a) on a into name n value v)",
                "select count(*) from range(9) using sample 3",
                "select [x + 1 for x in [2]][1]",
                "select count(*) from (summarize select 1 a, 2 b, 3 c)",
                "select day(date '2026-01-01' + interval 2 day)::decimal(4, 0)",
                "select ({a: 3}::struct(a int)).a"
            })
    void the_dialect_is_that_of_duckdb(String sql) throws IOException {
        assertThat(node.rows(sql)).containsExactly("3");
    }

    @Test
    void a_table_has_types_and_says_whether_it_is_truncated() throws IOException {
        assertThat(node.table("select range as n, 'a' as \"b c\" from range(3)", 1))
                .isEqualTo(new ResultTable(
                        List.of(new ResultTable.Column("n", "BIGINT"), new ResultTable.Column("b c", "VARCHAR")),
                        List.of(List.of("0", "a")),
                        true));
        assertThat(node.table("from range(3)", 3).truncated()).isFalse();
    }

    @Test
    void partitions_that_a_condition_excludes_are_not_fetched() throws IOException {
        for (int day = 1; day <= 4; day++) {
            node.put("s3://lake/day=2026-01-0" + day + "/a.csv", "n\n" + day);
        }
        assertThat(node.rows("from 's3://lake/' l where l.day > date '2026-01-05' - interval 2 day and n > 0"))
                .containsExactly("4 2026-01-04");
        assertThat(node.fetched).as("and the first, for the columns").hasSize(2);
        assertThat(node.rows("select n from 's3://lake/' where day = '2026-01-02' or n = 3"))
                .containsExactly("2", "3");
        assertThat(
                        node.rows(
                                "select (select count(*) from 's3://lake/' where day = '2026-01-02'), (select count(*) from 's3://lake/')"))
                .containsExactly("1 4");
        assertThat(node.rows("from 's3://lake/' where day > '2027-01-01'")).isEmpty();
    }

    @Test
    void a_value_in_the_file_overrides_its_folder() throws IOException {
        node.put("s3://lake/city=Bern/a.json", "{\"city\": \"Bern\"}");
        node.put("s3://lake/city=New_York/a.json", "{\"city\": \"New York\"}");
        assertThat(node.rows("from 's3://lake/' where city = 'New York'")).containsExactly("New York");
    }

    @Test
    void the_name_of_an_object_is_no_path_and_no_pattern() throws IOException {
        node.put("s3://lake/../../../k=*'ä/a.csv", "n\n1");
        assertThat(node.rows("from 's3://lake/'")).containsExactly("1 *'ä");
    }

    @Test
    void json_fields_become_columns_whatever_other_messages_contain() throws IOException {
        node.put(
                "topic://t",
                Stream.of(
                                "{'n':1,'seen':'2026-01-01T02:00:00+02:00','user':{'id':7}}",
                                "{'n':2.5,'N':1,'_key':1,'':0}",
                                "{broken",
                                "[1]")
                        .map(value -> Json.object().put("_value", value.replace('\'', '"')) + "\n")
                        .collect(Collectors.joining()));
        assertThat(node.rows("select n, hour(seen), t.user.id from 'topic://t' t"))
                .containsExactly("1.0 0 7", "2.5 null null", "null null null", "null null null");
    }

    @Test
    void one_record_does_not_hide_the_fields_of_others() throws IOException {
        ObjectNode wide = Json.object().put("N", 5);
        IntStream.range(0, 3000).forEach(i -> wide.put("k" + i, i));
        node.put(
                "topic://t",
                Stream.of(wide.toString(), "{\"n\":1,\"x/~*\":2}")
                        .map(value -> Json.object().put("_value", value) + "\n")
                        .collect(Collectors.joining()));
        assertThat(node.rows("select sum(n), sum(\"x/~*\") from 'topic://t'")).containsExactly("6 2");
    }

    @Test
    void the_types_of_a_csv_file_fit_all_its_rows() throws IOException {
        node.put("s3://lake/a.csv", "x\n" + "1\n".repeat(50_000) + "1.6\n");
        assertThat(node.rows("select max(x) from 's3://lake/a.csv'")).containsExactly("1.6");
    }

    @Test
    void a_column_of_the_last_partition_exists_in_the_others() throws IOException {
        node.put("s3://lake/m=1/a.csv", "x\n1");
        node.put("s3://lake/m=2/a.csv", "x,y\n2,2");
        assertThat(node.rows("select x, y from 's3://lake/' where m = 1")).containsExactly("1 null");
    }

    @Test
    void an_isolated_view_has_the_exact_types_and_values() throws IOException {
        String sql = "select interval '-1.000001 seconds' a, 'x'::enum('x') b, sum(1) c";
        node.views.put("v", new QueryWorkerApi.ViewText(sql, Map.of(), "", true, true));
        assertThat(node.table("from v", 1)).isEqualTo(node.table(sql, 1));
    }

    @Test
    void partitions_are_also_skipped_in_a_join() throws IOException {
        for (int day = 1; day <= 4; day++) {
            node.put("s3://lake/day=2026-01-0" + day + "/a.csv", "n\n" + day);
        }
        assertThat(node.rows("select n from 's3://lake/' join range(9) on n = range where extract(day from day) = 2"))
                .containsExactly("2");
        assertThat(node.fetched).hasSize(3);
    }

    @Test
    void parquet_keeps_the_sums_of_integers_exact() throws IOException {
        node.put(
                "s3://lake/a.parquet",
                Files.readAllBytes(
                        node.run(new Task.Query("select sum(9007199254740993)", Task.ResultFormat.PARQUET, 0))));
        assertThat(node.rows("from 's3://lake/a.parquet'")).containsExactly("9007199254740993");
    }

    @Test
    void a_profile_has_nulls_histograms_and_outliers() throws IOException {
        ColumnProfile[] columns = Json.MAPPER.readValue(
                node.run(
                                new Task.Profile(
                                        "select n, if(n < 4, 'low', 'high'), date '2026-01-01' + n, null::double, 1.5, [n] from unnest([0, 1, 2, 3, 3, 4, 99, null]) t(n)"))
                        .toFile(),
                ColumnProfile[].class);
        assertThat(columns[0])
                .extracting("nulls", "distinct", "min", "max", "outliers")
                .containsExactly(1L, 6L, "0", "99", 1L);
        assertThat(columns[0].histogram())
                .hasSize(10)
                .startsWith(new ColumnProfile.Bin("0", 6), new ColumnProfile.Bin("10", 0))
                .endsWith(new ColumnProfile.Bin("90", 1));
        assertThat(columns[1].histogram())
                .containsExactly(new ColumnProfile.Bin("low", 5), new ColumnProfile.Bin("high", 3));
        assertThat(columns[2].histogram()).startsWith(new ColumnProfile.Bin("2026-01-01 00:00:00", 6));
        assertThat(columns[3].histogram()).isEmpty();
        assertThat(columns[4].histogram()).containsExactly(new ColumnProfile.Bin("1.5", 8));
    }
}
