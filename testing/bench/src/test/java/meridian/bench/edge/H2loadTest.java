package meridian.bench.edge;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import meridian.bench.report.Window;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class H2loadTest {
    @TempDir
    Path folder;

    @Test
    void requests_count_in_the_window_in_which_they_end() throws Exception {
        Window window = window("""
                900000\t200\t50000
                990000\t200\t20000
                1500000\t200\t30000
                1990000\t200\t20000
                """);

        assertThat(window.operations()).isEqualTo(2);
        assertThat(window.length()).isEqualTo(Duration.ofSeconds(1));
        assertThat(window.maxMillis()).isBetween(30.0, 30.1);
    }

    @Test
    void anything_but_a_response_of_the_origin_is_an_error() throws Exception {
        Window window = window("""
                1100000\t502\t50
                1100000\t-1\t50
                1200000\t502\t50
                1200000\t200\t50
                """);

        assertThat(window.operations()).isEqualTo(1);
        assertThat(window.errors()).isEqualTo(Map.of("status 502", 2L, "status -1", 1L));
    }

    @Test
    void a_truncated_line_is_skipped() throws Exception {
        assertThat(window("1100000\t200\t50\n1100100\t20").operations()).isEqualTo(1);
    }

    /** From the first second to the second one. */
    private Window window(String notes) throws Exception {
        return H2load.window(Files.writeString(folder.resolve("notes"), notes), 1_000_000, 2_000_000);
    }
}
