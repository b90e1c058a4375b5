package meridian.time;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.Set;
import meridian.base.NodeId;
import meridian.time.socket.StampClock;
import org.junit.jupiter.api.Test;

class CommonTimeTest {
    private static final long SECOND = 1_000_000_000L;
    private static final long HOUR = 3_600 * SECOND;
    private static final NodeId N2 = new NodeId("n2");
    private static final NodeId N3 = new NodeId("n3");

    private final CommonTime common = new CommonTime(Duration.ofMillis(500));

    @Test
    void a_single_node_has_no_agreement() {
        assertThat(common.agreed(own(0, 0))).isEmpty();
        common.met(Set.of(N2, N3));
        assertThat(common.agreed(own(0, 0))).as("no peer has responded").isEmpty();
    }

    @Test
    void a_majority_of_all_nodes_must_agree() {
        common.met(Set.of(N2, N3));
        common.received(clock(N2, 0, 100));
        CommonTime.Agreement agreement = common.agreed(own(0, 0)).orElseThrow();
        assertThat(agreement.withUs()).isTrue();
        assertThat(agreement.agreeing()).isEqualTo(2);
        assertThat(agreement.nodes()).isEqualTo(3);
        common.received(clock(N2, 0, HOUR));
        assertThat(common.agreed(own(0, 0))).as("each has another time").isEmpty();
    }

    @Test
    void a_machine_that_is_far_off_is_outvoted() {
        common.met(Set.of(N2, N3));
        common.received(clock(N2, 0, HOUR));
        common.received(clock(N3, 0, HOUR + SECOND / 10));
        CommonTime.Agreement agreement = common.agreed(own(0, 0)).orElseThrow();
        assertThat(agreement.withUs()).isFalse();
        assertThat(agreement.span().middle()).isBetween(HOUR, HOUR + SECOND / 10);
    }

    @Test
    void a_stale_clock_does_not_count() {
        common.met(Set.of(N2));
        common.received(clock(N2, 0, 0));
        assertThat(common.agreed(own(29 * SECOND, 29 * SECOND))).isPresent();
        assertThat(common.agreed(own(31 * SECOND, 31 * SECOND))).isEmpty();
    }

    @Test
    void a_removed_node_does_not_count() {
        common.met(Set.of(N2, N3));
        common.received(clock(N2, 0, 0));
        common.met(Set.of(N3));
        common.received(clock(N2, 0, 0));
        assertThat(common.agreed(own(0, 0))).isEmpty();
    }

    private static StampClock.Reading own(long tick, long wall) {
        return new StampClock.Reading(tick, wall, 0);
    }

    private static PeerClock clock(NodeId peer, long received, long shown) {
        return new PeerClock(peer, received - 1_000, shown, received);
    }
}
