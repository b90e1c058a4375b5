package meridian.sql;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class PostgresSelectTest {
    private static final List<JdbcTable.Column> COLUMNS = List.of(
            new JdbcTable.Column("id", "BIGINT", "int4"),
            new JdbcTable.Column("Name", "VARCHAR", "text"),
            new JdbcTable.Column("ratio", "DOUBLE", "float4"));

    @AutoClose
    private final DuckDb database = new DuckDb();

    private PostgresSelect select(String sql) {
        return PostgresSelect.of(
                database, new UserQuery(database, sql).tables.getFirst().filter(), "t", COLUMNS, false);
    }

    @Test
    void values_are_parameters() {
        assertThat(select("select count(*) from t where id > 1 + 1 and name = '''; drop table t; --'"))
                .isEqualTo(new PostgresSelect(
                        "SELECT \"id\", \"Name\", NULL FROM t WHERE \"id\" >= ?::int8 AND \"Name\" IN (?)",
                        List.of("2", "'; drop table t; --")));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "select name.lower() from t order by t.id",
                "select name from t full join u using (id)",
                "from (select (select t.name) from t qualify rank() over (order by id) = 1)"
            })
    void only_the_named_columns_are_selected(String sql) {
        assertThat(select(sql).sql()).isEqualTo("SELECT \"id\", \"Name\", NULL FROM t");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "select columns('i.*') from t",
                "select #2 from t",
                "select T from t",
                "select x.to_json() from t x",
                "select a from t x(a)",
                "select id from t natural join u",
                "select id from t pivot (count(*) for name in ('a'))",
                "summarize t",
                "from t where id = 1 using sample 3",
                "from t where name > 'a' and name = 1 and name = 'ä' and ratio = '0.1' and id = random()::int",
                "from t where id = year(system.main.now())"
            })
    void other_queries_select_everything(String sql) {
        assertThat(select(sql).sql()).isEqualTo("SELECT \"id\", \"Name\", \"ratio\" FROM t");
    }
}
