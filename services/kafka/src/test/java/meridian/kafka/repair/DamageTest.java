package meridian.kafka.repair;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.Optional;
import meridian.kafka.repair.Damage.Replica;
import meridian.kafka.repair.Damage.State;
import org.junit.jupiter.api.Test;

class DamageTest {
    private static final Damage FETCHING = new Damage(State.FETCHING, Damage.NO_SEGMENT, 17, 4, 0);
    private static final Replica COMPLETE = new Replica(true, false, false, 20, 4);

    private static Optional<State> next(State state, Replica replica) {
        return FETCHING.in(state, 0).next(replica, 1).map(Damage::state);
    }

    @Test
    void the_files_are_kept_until_the_replica_is_in_sync() {
        assertThat(next(State.FETCHING, new Replica(false, false, false, 20, 4)))
                .contains(State.FETCHING);
        assertThat(next(State.FETCHING, COMPLETE)).contains(State.REPAIRED);
    }

    @Test
    void a_log_that_stays_shorter_than_what_was_committed_is_a_loss() {
        assertThat(next(State.FETCHING, new Replica(true, false, false, 16, 4))).contains(State.LOST);
    }

    @Test
    void new_messages_at_the_committed_offsets_do_not_hide_a_loss() {
        assertThat(next(State.FETCHING, new Replica(true, false, false, 20, 5))).contains(State.LOST);
    }

    @Test
    void the_only_replica_cannot_be_repaired() {
        assertThat(next(State.FETCHING, new Replica(true, true, false, 20, 4))).contains(State.LOST);
        assertThat(next(State.REPLACING, new Replica(true, true, false, 20, 4))).contains(State.LOST);
    }

    @Test
    void a_replaced_disk_leaves_no_warning() {
        assertThat(next(State.REPLACING, COMPLETE)).isEmpty();
    }

    @Test
    void a_repair_is_reported_for_an_hour_and_a_loss_until_it_is_accepted() {
        long later = Duration.ofHours(1).toMillis();
        assertThat(FETCHING.in(State.REPAIRED, 0).next(COMPLETE, later - 1)).isPresent();
        assertThat(FETCHING.in(State.REPAIRED, 0).next(COMPLETE, later)).isEmpty();
        assertThat(FETCHING.in(State.LOST, 0).next(COMPLETE, later)).isPresent();
        assertThat(next(State.ACCEPTED, COMPLETE)).isEmpty();
    }
}
