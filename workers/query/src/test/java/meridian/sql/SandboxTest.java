package meridian.sql;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import meridian.analysis.QueryWorkerApi;
import meridian.pipeline.Source;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class SandboxTest {
    @AutoClose
    private final FakeNode node = new FakeNode();

    private final Path file =
            node.put("s3://lake/secret.csv", "id,card,mail\n1,x4111-9999,anna\n2,x5500-8888,bert\n3,,anna\n");

    SandboxTest() throws IOException {
        node.views.put(
                "cards",
                new QueryWorkerApi.ViewText(
                        "from 's3://lake/secret.csv' where id <> 2",
                        Map.of("card", Source.Mask.LAST4, "mail", Source.Mask.HASH),
                        "key",
                        true,
                        false));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "copy (select 1) to 'FILE'",
                "with x as (copy (select 1) to 'FILE') select 1",
                "with x as (insert into cards values (1) returning *) from x",
                "select (with x as (delete from cards returning *) select 1)",
                "select 1; select 2",
                "attach 'FILE'",
                "install httpfs",
                "load httpfs",
                "set enable_external_access = true",
                "pragma database_list",
                "create table t as select 1",
                "explain analyze from cards",
                "show tables",
                "from read_csv('FILE')",
                "from read_parquet(['FILE'])",
                "from read_csv('s3://lake/' || '../FILE')",
                "from read_csv(x := 's3://lake/a', 'FILE')",
                "from read_text('FILE')",
                "from glob('/*')",
                "from query('select 1')",
                "from query_table('FILE')",
                "from range((select count(*) from read_blob('FILE')))",
                "from 'http://127.0.0.1:1/a.csv'",
                "from 'file://FILE'",
                "from duckdb_views()",
                "from information_schema.views",
                "describe from read_csv('FILE')",
                "select json_serialize_plan('select 1')",
                "select ('temp_directory').current_setting()",
                "select pg_get_viewdef(1)",
                "select _mask('HASH', 'anna') from cards"
            })
    void only_queries_over_named_sources_are_allowed(String sql) {
        assertThat(node.error(sql.replace("FILE", file.toString()))).contains("allowed");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "from 'FILE'",
                "summarize 'FILE'",
                "from duckdb_views",
                "with sqlite_master as (from sqlite_master) from sqlite_master",
                "from (with sqlite_master as (select 1) select 1), sqlite_master",
                "with a as (from sqlite_master), sqlite_master as (select 1) from a",
                "with recursive sqlite_master as (from sqlite_master union from sqlite_master) from sqlite_master"
            })
    void a_name_reaches_neither_a_file_nor_the_catalog(String sql) {
        assertThat(node.error(sql.replace("FILE", file.toString()))).startsWith("There is no view.");
    }

    @Test
    void an_instance_is_confined_even_without_the_check_of_queries() {
        try (DuckDb database = new DuckDb()) {
            database.confine(node.folder.resolve("a"), node.folder.resolve("b"), 1 << 28);
            for (String sql : List.of(
                    "from read_text('" + file + "')",
                    "from read_text('" + node.folder + "/a/../" + file.getFileName() + "')",
                    "copy (select 1) to '" + file + "'",
                    "install httpfs",
                    "set memory_limit = '9GB'")) {
                assertThatThrownBy(() -> database.execute(sql)).hasMessageFindingMatch("Permission error|locked");
            }
        }
    }

    @Test
    void a_view_masks_columns_and_equal_values_keep_equal_hashes() throws IOException {
        assertThat(node.rows("select card, length(mail), count(*) over (partition by mail) from cards order by id"))
                .containsExactly("***9999 64 2", "null 64 2");
        assertThat(node.rows("from cards where card like 'x4%' or mail = 'anna'"))
                .isEmpty();
        assertThat(node.error("from cards, 's3://lake/secret.csv'")).startsWith("Permission denied.");
        assertThat(node.error("from cards, read_csv('s3://lake/secret.csv')")).startsWith("Permission denied.");
    }

    @Test
    void errors_do_not_reveal_what_a_view_hides() throws IOException {
        node.views.put(
                "broken",
                new QueryWorkerApi.ViewText("select card::int from 's3://lake/secret.csv'", Map.of(), "", true, false));
        assertThat(node.error("from broken")).contains("only its owner").doesNotContain("4111", "secret");
        assertThat(node.error("from cards where card::int > 0"))
                .contains("***9999")
                .doesNotContain("4111");
        assertThat(node.rows("select id from cards where if(id = 2, error('seen'), true)"))
                .containsExactly("1", "3");
    }

    @Test
    void a_view_fails_when_its_masked_column_was_renamed() {
        node.views.put(
                "renamed",
                new QueryWorkerApi.ViewText(
                        "from 's3://lake/secret.csv'", Map.of("number", Source.Mask.REDACT), "key", true, true));
        assertThat(node.error("from renamed")).contains("\"number\"");
    }
}
