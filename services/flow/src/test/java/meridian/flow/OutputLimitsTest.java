package meridian.flow;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import meridian.component.Header;
import meridian.pipeline.WriteStamp;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class OutputLimitsTest {
    private static final String OWN = "0123456789abcdef";
    private static final WriteStamp LIMIT = new WriteStamp(OWN, 7, 10);

    private final OutputLimits limits = new OutputLimits(Map.of("out", LIMIT), Map.of("lake/out/", LIMIT));

    private static List<Header> stamp(String text) {
        return List.of(new Header(WriteStamp.HEADER, text));
    }

    @ParameterizedTest
    @CsvSource({"6, 99, false", "7, 0, false", "7, 9, false", "7, 10, true", "8, 0, true"})
    void output_is_excluded_from_the_checkpoint_on(long attempt, long checkpoint, boolean excluded) {
        String text = new WriteStamp(OWN, attempt, checkpoint).text();

        assertThat(limits.excludesMessage("out", stamp(text))).isEqualTo(excluded);
        assertThat(limits.excludesObject("lake", "out/part-a.b-" + text + "-1.json"))
                .isEqualTo(excluded);
    }

    @Test
    void what_others_have_written_or_copied_elsewhere_is_kept() {
        assertThat(limits.excludesMessage("out", List.of())).isFalse();
        assertThat(limits.excludesMessage("out", stamp("ffffffffffffffff_8_0"))).isFalse();
        assertThat(limits.excludesMessage("copy", stamp(LIMIT.text()))).isFalse();
        assertThat(limits.excludesObject("lake", "out-copy/" + LIMIT.text())).isFalse();
        assertThat(limits.excludesObject("lake", "out/user=" + LIMIT.text() + "/part-a.b-" + OWN + "_7_9-1.json"))
                .isFalse();
    }
}
