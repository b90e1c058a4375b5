package meridian.chaos.load.cache;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class BullMqCheckerTest {
    private static String problem(int jobs, String... more) {
        Stream<String> usual = IntStream.range(0, jobs).boxed().flatMap(i -> Stream.of("added " + i, "completed " + i));
        return BullMqWorkload.check(Stream.concat(usual, Stream.of(more)).toList())
                .problem();
    }

    @Test
    void a_job_without_an_acknowledgement_may_be_completed_or_not() {
        assertThat(problem(100, "unknown a", "unknown b", "completed a", "done"))
                .isEmpty();
    }

    @Test
    void a_lost_job_fails() {
        assertThat(problem(100, "added a", "done")).isEqualTo("1 of 101 jobs are lost, such as [a]");
    }

    @Test
    void a_run_without_jobs_fails() {
        assertThat(problem(0, "done")).contains("only 0 jobs");
    }

    @Test
    void a_run_whose_clients_crashed_fails() {
        assertThat(problem(100)).contains("exited early");
    }
}
