package meridian.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import meridian.base.Machine;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RunLogTest {
    private static final long NEW_YEAR = 1_767_225_600_000L;

    @TempDir
    @SuppressWarnings("NullAway.Init") // JUnit sets it.
    private Path folder;

    @Test
    void each_run_becomes_the_first_row_of_the_first_table() {
        Path page = folder.resolve("docs/reliability.md");
        Machine.disk()
                .replace(page, "# Runs\n\n| date |\n|---|\n\n| other |\n|---|\n".getBytes(StandardCharsets.UTF_8));
        RunLog log = new RunLog(page, "abc1234", () -> NEW_YEAR, Machine.disk());

        log.add("faults", 60, 0);
        log.add("seeds", 5, 2);

        assertThat(new String(Machine.disk().read(page), StandardCharsets.UTF_8))
                .isEqualTo("""
                        # Runs

                        | date |
                        |---|
                        | 2026-01-01 | seeds | 5 | abc1234 | **violations: 2** |
                        | 2026-01-01 | faults | 60 | abc1234 | nothing |

                        | other |
                        |---|
                        """);
    }
}
