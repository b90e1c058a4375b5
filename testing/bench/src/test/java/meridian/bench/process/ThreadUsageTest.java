package meridian.bench.process;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import meridian.bench.process.ThreadUsage.Usage;
import org.junit.jupiter.api.Test;

class ThreadUsageTest {
    @Test
    void shares_are_of_the_time_between_two_readings() {
        ThreadUsage before = new ThreadUsage(
                Map.of(Path.of("1"), new Usage("loop-#", 900, 1), Path.of("9"), new Usage("exited", 5, 1)));
        ThreadUsage after = new ThreadUsage(Map.of(
                Path.of("1"), new Usage("loop-#", 950, 2),
                Path.of("2"), new Usage("loop-#", 30, 1),
                Path.of("3"), new Usage("write", 20, 1)));

        assertThat(after.since(before).shares()).isEqualTo("`loop-#` 80 % (2 ≤ 50 %), `write` 20 % (1 ≤ 20 %)");
    }

    @Test
    void the_threads_of_this_process_are_found() {
        assertThat(ThreadUsage.of(List.of(ProcessHandle.current().pid())).shares())
                .contains("`java`");
    }
}
