package meridian.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import meridian.base.Bytes;
import org.junit.jupiter.api.Test;

class ApplicationTextTest {
    record Report(List<ApplicationText> errors) {}

    private final Report report = new Report(List.of(ApplicationText.of("anna@example.org")));

    @Test
    void it_does_not_show_in_a_log_line_or_a_message() {
        assertThat("failed: " + report).doesNotContain("anna");
    }

    @Test
    void between_nodes_it_is_the_string_that_earlier_versions_send() {
        byte[] sent = Json.encode(report);

        assertThat(Bytes.wrap(sent).toUtf8()).isEqualTo("{\"errors\":[\"anna@example.org\"]}");
        assertThat(Json.decode(sent, Report.class)).isEqualTo(report);
    }

    @Test
    void a_value_for_all_nodes_is_refused_if_it_has_one() {
        assertThatThrownBy(() -> Json.encodeShared(report))
                .hasMessageContaining("must not be stored on all nodes")
                .hasMessageNotContaining("anna");
    }
}
