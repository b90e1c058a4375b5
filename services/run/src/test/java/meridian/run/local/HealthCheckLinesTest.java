package meridian.run.local;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import meridian.run.ProcessSpec;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class HealthCheckLinesTest {
    private static HealthCheckLines of(String check, String... command) {
        return new HealthCheckLines(new ProcessSpec.Health(check, List.of(command), Duration.ofSeconds(1)));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            /up | -                             | 10.0.2.2 - - "GET /up HTTP/1.1" 200 2 | true
            /up | -                             | Started GET "/up" for 10.0.2.2        | true
            tcp | http://localhost:3000/healthz | completed GET /healthz for [::1]      | true
            /up | -                             | "GET /upload HTTP/1.1" 200            | false
            /   | -                             | "GET /cart HTTP/1.1" 200              | false
            /up | -                             | the check of /up has failed           | false
            tcp | -                             | "GET / HTTP/1.1" 200                  | false
            """)
    void only_a_request_for_the_path_of_a_check_is_taken(String check, String url, String line, boolean isTaken) {
        HealthCheckLines lines = of(check, "curl", url);
        lines.expect(true);

        assertThat(lines.take(line)).isEqualTo(isTaken);
    }

    @Test
    void each_check_takes_one_line_and_none_after_a_failure() {
        HealthCheckLines lines = of("/");
        lines.expect(true);
        assertThat(List.of(lines.take("GET /"), lines.take("GET /"))).containsExactly(true, false);

        lines.expect(true);
        lines.expect(false);
        assertThat(lines.take("GET /")).isFalse();
    }
}
