package meridian.chaos.load;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class StandbyReadsTest {
    private static Finding verify(int reads, List<Long> seen) {
        StandbyReads history = new StandbyReads();
        IntStream.range(0, reads).forEach(_ -> history.saw(Map.of("list", seen)));
        history.end(Map.of("list", List.of(1L, 2L, 4L)));
        return history.verify();
    }

    @Test
    void a_read_may_be_old() {
        assertThat(verify(20, List.of(1L)).isGood()).isTrue();
    }

    @Test
    void a_commit_that_was_seen_must_not_vanish_or_be_skipped() {
        assertThat(verify(20, List.of(1L, 2L, 3L)).isGood()).isFalse();
        assertThat(verify(20, List.of(1L, 2L, 4L, 5L)).isGood()).isFalse();
        assertThat(verify(20, List.of(1L, 4L)).isGood()).isFalse();
    }

    @Test
    void too_few_reads_prove_nothing() {
        assertThat(verify(19, List.of(1L)).isGood()).isFalse();
    }
}
