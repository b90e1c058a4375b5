package meridian.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import meridian.base.Address;
import meridian.base.HeartbeatHistory;
import meridian.base.NodeId;
import meridian.cluster.ClusterMember.Liveness;
import meridian.net.LinkShape;
import meridian.net.LinkStatus;
import org.junit.jupiter.api.Test;

/** How n1 sees n2, in a cluster of three. */
class FailureDetectorTest {
    private static final NodeId PEER = new NodeId("n2");
    private static final NodeId WITNESS = new NodeId("n3");
    private static final FailureDetector.View LOST =
            new FailureDetector.View(Set.of("n2"), Map.of(), Map.of("n2", 20_000L));
    private static final FailureDetector.View REACHED =
            new FailureDetector.View(Set.of(), Map.of("n2", 100L), Map.of());

    private final AtomicLong nanos = new AtomicLong();
    private final HeartbeatHistory heartbeats = new HeartbeatHistory(Duration.ofMillis(500), nanos::get);
    private final FailureDetector detector = new FailureDetector(new NodeId("n1"), Duration.ofSeconds(10), nanos::get);
    private final Set<NodeId> voters = new HashSet<>(Set.of(new NodeId("n1"), PEER, WITNESS));
    private final Set<NodeId> members = new HashSet<>(voters);
    private boolean refused;

    private List<LinkStatus> links() {
        return List.of(new LinkStatus(
                PEER,
                new Address("n2", 1),
                !refused,
                refused,
                false,
                heartbeats.phi(),
                LinkShape.NONE,
                Optional.empty(),
                0,
                0,
                0,
                0));
    }

    private Liveness afterSilence(double seconds, FailureDetector.View... ofWitness) {
        for (int poll = 0; poll < 2 * seconds; poll++) {
            nanos.addAndGet(FailureDetector.POLL_INTERVAL.toNanos());
            detector.poll(members, voters, links());
            Stream.of(ofWitness).forEach(view -> detector.receive(WITNESS, view, nanos.get()));
        }
        return detector.liveness(PEER, links());
    }

    @Test
    void late_heartbeats_make_a_peer_suspect() {
        assertThat(afterSilence(1.5)).isEqualTo(Liveness.ALIVE);
        assertThat(afterSilence(1)).isEqualTo(Liveness.SUSPECT);
        heartbeats.heartbeat();
        assertThat(afterSilence(0)).isEqualTo(Liveness.ALIVE);
    }

    @Test
    void a_peer_is_dead_for_as_long_as_a_majority_has_suspected_it() {
        afterSilence(10, LOST);
        assertThat(detector.isDeadFor(PEER, Duration.ofSeconds(15))).isFalse();
        afterSilence(50, LOST);
        assertThat(detector.isDeadFor(PEER, Duration.ofSeconds(15))).isTrue();
        assertThat(detector.isDeadFor(PEER, Duration.ofSeconds(30))).isFalse();
    }

    @Test
    void an_irregular_link_gets_more_time() {
        for (int i = 0; i < 50; i++) {
            afterSilence(i % 2);
            heartbeats.heartbeat();
        }
        assertThat(afterSilence(3)).isEqualTo(Liveness.ALIVE);
    }

    @Test
    void only_a_current_majority_declares_a_peer_dead() {
        assertThat(afterSilence(60, REACHED)).isEqualTo(Liveness.SUSPECT);
        assertThat(afterSilence(1, LOST)).isEqualTo(Liveness.DEAD);
        assertThat(afterSilence(4)).isEqualTo(Liveness.SUSPECT);
    }

    @Test
    void after_its_own_pause_a_node_suspects_no_peer_at_first() {
        nanos.addAndGet(Duration.ofMinutes(1).toNanos());
        assertThat(afterSilence(0.5)).isEqualTo(Liveness.ALIVE);
        assertThat(afterSilence(1)).isEqualTo(Liveness.SUSPECT);
    }

    @Test
    void its_own_pause_does_not_count_against_a_suspect() {
        afterSilence(3);
        nanos.addAndGet(Duration.ofMinutes(1).toNanos());
        assertThat(afterSilence(5, LOST)).isEqualTo(Liveness.SUSPECT);
    }

    @Test
    void a_refused_connection_means_stopped_unless_others_reach_the_peer() {
        refused = true;
        assertThat(afterSilence(5)).isEqualTo(Liveness.STOPPED);
        assertThat(afterSilence(1, REACHED)).isEqualTo(Liveness.SUSPECT);
    }

    @Test
    void learners_do_not_count_for_the_majority() {
        Stream.of("n4", "n5", "n6").map(NodeId::new).forEach(members::add);
        assertThat(afterSilence(20, LOST)).isEqualTo(Liveness.DEAD);

        voters.remove(WITNESS);
        voters.add(new NodeId("n4"));
        assertThat(afterSilence(1, LOST)).isEqualTo(Liveness.SUSPECT);
    }
}
