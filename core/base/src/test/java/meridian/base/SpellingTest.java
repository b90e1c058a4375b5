package meridian.base;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class SpellingTest {
    private static final List<String> KNOWN = List.of("address", "endpoints", "to");

    @Test
    void a_typo_is_recognised() {
        assertThat(Spelling.closest("adress", KNOWN)).contains("address");
        assertThat(Spelling.closest("endpoint", KNOWN)).contains("endpoints");
    }

    @Test
    void another_word_is_not_a_typo() {
        assertThat(Spelling.closest("listeners", KNOWN)).isEmpty();
        assertThat(Spelling.closest("if", KNOWN)).isEmpty();
    }
}
