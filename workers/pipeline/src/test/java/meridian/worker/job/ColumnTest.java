package meridian.worker.job;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import meridian.base.Bytes;
import org.apache.flink.table.data.StringData;
import org.junit.jupiter.api.Test;

class ColumnTest {
    @Test
    void a_nested_decimal_with_a_huge_exponent_is_rejected_instead_of_scaled() {
        RecordParser parser = new RecordParser(
                List.of(Column.of("a", "array<row<d decimal(9,2), s string>>", null)), List.of(), Optional.empty());
        Predicate<String> accepts = row -> parser.parse(
                        Bytes.utf8("{\"a\":[" + row.replace('\'', '"') + "]}").array(),
                        StringData.fromString(""),
                        0,
                        false)
                .isNullAt(1 + RecordParser.RULE);

        assertThat(accepts).accepts("{'d':1.5,'s':'1e99999'}").rejects("{'d':1e99999}", "{'d':'1e-99999'}");
    }
}
