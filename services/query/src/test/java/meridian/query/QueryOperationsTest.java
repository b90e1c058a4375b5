package meridian.query;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class QueryOperationsTest {
    @Test
    void a_numbered_copy_of_a_masked_column_is_recognised_at_any_length() {
        String copy = "A" + "_1".repeat(30_000);
        assertThat(CatalogResources.reveals(copy, "a")).isTrue();
        assertThat(CatalogResources.reveals(copy + "x", "a")).isFalse();
    }
}
