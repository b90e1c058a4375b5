package meridian.time;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import meridian.base.NodeId;
import meridian.time.socket.StampClock;

/**
 * Fallback time of a cluster without time servers: the majority of its machines' clocks. Its error is unknown, but a
 * machine whose clock is far from it can be outvoted.
 */
final class CommonTime {
    /** A sample older than this is ignored. */
    private static final long FRESH = Duration.ofSeconds(30).toNanos();

    private final long apartMax;
    private final Map<NodeId, PeerClock> clocks = new HashMap<>();
    private Set<NodeId> peers = Set.of();

    /** @param apartMax the maximum difference between two clocks that both count as correct */
    CommonTime(Duration apartMax) {
        this.apartMax = apartMax.toNanos();
    }

    /** Sets the other nodes. */
    void met(Set<NodeId> others) {
        peers = Set.copyOf(others);
        clocks.keySet().retainAll(peers);
    }

    void received(PeerClock clock) {
        if (peers.contains(clock.peer())) {
            clocks.put(clock.peer(), clock);
        }
    }

    void forget() {
        clocks.clear();
    }

    Set<NodeId> peers() {
        return peers;
    }

    /** A majority of all nodes must agree, so that the sides of a partition never follow different times. */
    Optional<Agreement> agreed(StampClock.Reading own) {
        if (peers.isEmpty()) {
            return Optional.empty();
        }
        TimeInterval local = local(own);
        List<TimeInterval> spans = new ArrayList<>();
        spans.add(local);
        peers.forEach(peer -> span(peer, own.tick()).ifPresent(spans::add));
        int quorum = (peers.size() + 1) / 2 + 1;
        return Selection.agreed(spans, quorum)
                .map(span -> new Agreement(
                        span,
                        local.meet(span).isPresent(),
                        (int) spans.stream()
                                .filter(each -> each.meet(span).isPresent())
                                .count(),
                        peers.size() + 1));
    }

    TimeInterval local(StampClock.Reading own) {
        return new TimeInterval(own.tick(), own.wall(), own.wall()).widened(apartMax / 2);
    }

    /** A node's clock at this moment, widened on each side by half the allowed difference. */
    Optional<TimeInterval> span(NodeId peer, long tick) {
        return Optional.ofNullable(clocks.get(peer))
                .filter(clock -> tick - clock.received() <= FRESH)
                .map(clock -> clock.span(apartMax / 2).at(Math.max(tick, clock.received())));
    }

    TimeStatus.PeerStatus status(NodeId peer, Optional<Agreement> agreement, TrueTime.Moment moment) {
        Optional<TimeInterval> span = span(peer, moment.tick());
        boolean agrees = agreement.isEmpty()
                || span.flatMap(clock -> clock.meet(agreement.get().span())).isPresent();
        return new TimeStatus.PeerStatus(
                peer,
                span.map(clock -> Duration.ofNanos(clock.middle() - moment.time())),
                span.map(clock -> Duration.ofNanos((clock.width() - apartMax) / 2)),
                agrees);
    }

    /**
     * @param span the interval on which most clocks agree
     * @param withUs whether our machine's clock is one of them
     */
    record Agreement(TimeInterval span, boolean withUs, int agreeing, int nodes) {
        private static final double NANOS_PER_SECOND = 1e9;

        String text(StampClock.Reading own) {
            String most = agreeing + " of " + nodes + " nodes agree";
            double off = (own.wall() - span.middle()) / NANOS_PER_SECOND;
            return withUs
                    ? most
                    : most + String.format(", and this machine's clock, which is off by %+.3f s, is not followed", off);
        }
    }
}
