package meridian.run.local;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import java.util.stream.Stream;
import meridian.server.Supervisor;
import org.junit.jupiter.api.Test;

class RedactionTest {
    private final Redaction redaction = new Redaction(Stream.of("first-line\nsecond-line", "yes"));

    @Test
    void a_key_that_is_derived_from_the_token_counts_as_a_credential() {
        assertThat(ClientVariables.credentialsIn(
                        Map.of("MERIDIAN_TOKEN", "token", "AWS_SECRET_ACCESS_KEY", "key", "PGHOST", "host")))
                .containsExactlyInAnyOrder("token", "key");
        assertThat(ClientVariables.credentialsIn(Map.of("AWS_SECRET_ACCESS_KEY", "meridian")))
                .isEmpty();
    }

    @Test
    void each_line_of_a_secret_is_hidden_but_no_short_text() {
        assertThat(redaction.apply("yes, second-line and first-line.")).isEqualTo("yes, *** and ***.");
    }

    @Test
    void the_beginning_of_a_secret_at_the_end_of_a_cut_line_is_hidden() {
        String start = "x".repeat(Supervisor.LOG_LINE_LENGTH_MAX - "second-li".length());
        assertThat(redaction.apply(start + "second-li")).isEqualTo(start + "***");
        assertThat(redaction.apply("wait a second")).isEqualTo("wait a second");
    }
}
