package meridian.kafka;

import static meridian.cluster.ClusterMember.Liveness.ALIVE;
import static meridian.cluster.ClusterMember.Liveness.STOPPED;
import static meridian.cluster.ClusterMember.Liveness.SUSPECT;
import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import meridian.cluster.ClusterMember.Liveness;
import org.junit.jupiter.api.Test;

class IsolationTest {
    private final Isolation isolation = new Isolation();

    private boolean refusesAt(int seconds, Liveness... members) {
        return isolation.refusesClients(
                List.of(members), Duration.ofSeconds(seconds).toNanos());
    }

    @Test
    void a_broker_that_is_cut_off_refuses_clients_for_a_while() {
        assertThat(List.of(0, 9, 10, 59, 60))
                .map(seconds -> refusesAt(seconds, ALIVE, SUSPECT, SUSPECT))
                .containsExactly(false, false, true, true, false);
    }

    @Test
    void it_serves_them_if_the_silent_nodes_are_no_majority() {
        assertThat(List.of(0, 20)).noneMatch(seconds -> refusesAt(seconds, ALIVE, SUSPECT, STOPPED));
        assertThat(List.of(30, 50)).noneMatch(seconds -> refusesAt(seconds, ALIVE, SUSPECT));
    }

    @Test
    void the_time_starts_again_after_each_reconnection() {
        refusesAt(0, ALIVE, SUSPECT, SUSPECT);
        refusesAt(8, ALIVE, ALIVE, SUSPECT);

        assertThat(List.of(9, 12, 19))
                .map(seconds -> refusesAt(seconds, ALIVE, SUSPECT, SUSPECT))
                .containsExactly(false, false, true);
    }
}
