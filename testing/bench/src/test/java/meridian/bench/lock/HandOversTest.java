package meridian.bench.lock;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class HandOversTest {
    private final AtomicLong now = new AtomicLong(1_000);
    private final HandOvers handOvers = new HandOvers(now::get);

    @Test
    void a_hand_over_lasts_from_the_start_of_the_release_to_the_next_acquisition() {
        handOvers.reported();
        now.addAndGet(50);
        handOvers.lettingGo();
        now.addAndGet(7);

        assertThat(handOvers.reported()).hasValue(7);
    }

    @Test
    void the_first_holder_counts_from_the_beginning() {
        now.addAndGet(30);

        assertThat(handOvers.reported()).hasValue(30);
    }

    @Test
    void an_acquisition_while_another_holds_is_no_hand_over() {
        handOvers.reported();

        assertThat(handOvers.reported()).isEmpty();

        handOvers.lettingGo();
        handOvers.lettingGo();
        assertThat(handOvers.reported()).isPresent();
    }
}
