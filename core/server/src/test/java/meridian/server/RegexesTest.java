package meridian.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RegexesTest {
    @Test
    void counts_that_follow_each_other_do_not_multiply() {
        assertThat(Regexes.compile("\\w{8}-\\w{4}-\\w{4}-\\w{4}-\\w{12}")
                        .matches("0af76519-16cd-43dd-8448-eb211c80319c"))
                .isTrue();
    }

    @ParameterizedTest
    @ValueSource(strings = {"((a{99}){99}){99}", "(a{1,999}){999,}", "a{999}\\Q\\E{999}", "a{999}(?i){999}"})
    void nested_counts_are_refused(String regex) {
        assertThatThrownBy(() -> Regexes.compile(regex)).hasMessageContaining("too large");
    }
}
