package meridian.query;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SourceUrlTest {
    @ParameterizedTest
    @CsvSource({
        "a, a/b/c.csv, true",
        "a/*.csv, a/c.csv, true",
        "a/*.csv, a/b/c.csv, false",
        "a/**/*.csv, a/c.csv, true",
        "a/**/c.csv, a/b/d/c.csv, true",
        "a/**/c.csv, a/bc.csv, false",
        "a/?.csv, a/cc.csv, false",
        "a/, a/.pending.csv, false",
        "a/, a/_SUCCESS, false",
        "a/, a/_day=1/c.csv, true",
        "_a/, _a/c.csv, true",
        "a/, a/b/, false"
    })
    void patterns_match_data_files(String pattern, String key, boolean matches) {
        assertThat(SourceUrl.parse("s3://lake/" + pattern).matches(key)).isEqualTo(matches);
    }

    @Test
    void many_wildcards_do_not_backtrack() {
        assertThat(SourceUrl.parse("s3://lake/" + "*a".repeat(200) + "b").matches("a".repeat(1000)))
                .isFalse();
    }
}
