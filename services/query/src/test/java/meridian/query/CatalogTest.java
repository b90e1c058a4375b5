package meridian.query;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("node")
@Tag("smoke")
class CatalogTest {
    @Test
    void the_saved_queries_are_limited_by_their_size_in_a_response() {
        // JSON needs six bytes for each of these characters.
        String sql = "select 1 --" + "\1".repeat(16_000) + ".";
        try (Analysis node = new Analysis("")) {
            IntStream.range(0, 21).forEach(i -> node.done("query saved set q" + i, sql));
            assertThat(node.fails("query saved set last", sql)).contains("limit of 2 MiB");

            node.done("query saved set q0", "select 1");
            node.done("query saved set last", sql);
            assertThat(node.commands.done("query saved list")).contains("last");
        }
    }
}
