package meridian.cluster;

import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import meridian.base.NodeId;
import meridian.base.Ticker;
import meridian.cluster.ClusterMember.Liveness;
import meridian.net.LinkStatus;

/**
 * The failure detector of one node. A peer is suspect by this node's own link to it, and dead once a majority of the
 * voters of the system group has suspected it for long enough. It does no I/O: its owner polls it, and fetches the other members' views.
 */
public final class FailureDetector {
    public static final Duration POLL_INTERVAL = Duration.ofMillis(500);

    /** The threshold of Cassandra and Akka. */
    private static final double PHI_THRESHOLD = 8;

    /** A longer time between two polls means that this node was paused. */
    private static final Duration POLL_GAP_MAX = POLL_INTERVAL.multipliedBy(3);

    /** After a pause, this node gets so long to read the heartbeats that have arrived meanwhile. */
    private static final Duration RECOVERY = Duration.ofSeconds(1);

    /** The age at which another member's view no longer counts. */
    private static final Duration VIEW_TTL = Duration.ofSeconds(3);

    private final NodeId self;
    private final Ticker ticker;
    private final Duration deadAfter;
    private final Map<NodeId, Long> suspectSince = new HashMap<>();
    private final Map<NodeId, Received> views = new HashMap<>();
    private Set<NodeId> members = Set.of();
    private Set<NodeId> voters = Set.of();
    private long polled;
    private long distrustedUntil;

    /**
     * One member's observations of its peers, by their names.
     *
     * @param overdue those that it has suspected for {@code cluster.dead-after}
     * @param roundTripMicros of those that it considers alive
     * @param suspectedMillis for how long it has suspected each
     */
    public record View(Set<String> overdue, Map<String, Long> roundTripMicros, Map<String, Long> suspectedMillis) {}

    private record Received(View view, long requested) {}

    public FailureDetector(NodeId self, Duration deadAfter, Ticker ticker) {
        this.self = self;
        this.deadAfter = deadAfter;
        this.ticker = ticker;
        this.polled = ticker.nanos();
        this.distrustedUntil = polled;
    }

    /** Updates the liveness of all members. It must be called every {@link #POLL_INTERVAL}. */
    public synchronized void poll(Set<NodeId> current, Set<NodeId> currentVoters, List<LinkStatus> links) {
        detectPause();
        polled = ticker.nanos();
        members = current;
        voters = currentVoters;
        suspectSince.keySet().retainAll(members);
        views.keySet().retainAll(members);
        Map<NodeId, List<LinkStatus>> byPeer = links.stream().collect(Collectors.groupingBy(LinkStatus::peer));
        members.forEach(member -> liveness(member, byPeer.getOrDefault(member, List.of())));
    }

    /** Detects that this process was paused. That time says nothing about the peers, so it is not counted against them. */
    private void detectPause() {
        long gap = ticker.nanos() - polled;
        if (gap > POLL_GAP_MAX.toNanos()) {
            polled += gap;
            distrustedUntil = polled + RECOVERY.toNanos();
            suspectSince.replaceAll((_, since) -> Math.min(since - polled + gap, 0) + polled);
        }
    }

    public synchronized Liveness liveness(NodeId member, List<LinkStatus> links) {
        detectPause();
        Optional<LinkStatus> link =
                links.stream().filter(each -> each.peer().equals(member)).findFirst();
        boolean excused = ticker.nanos() - distrustedUntil < 0 && !suspectSince.containsKey(member);
        if (member.equals(self)
                || link.filter(each -> each.connected() && (excused || each.phi() < PHI_THRESHOLD))
                        .isPresent()) {
            suspectSince.remove(member);
            return Liveness.ALIVE;
        }
        long since = suspectSince.computeIfAbsent(member, _ -> ticker.nanos());
        if (link.filter(LinkStatus::connectionRefused).isPresent() && !isReachedByOthers(member, since)) {
            return Liveness.STOPPED;
        }
        return isDead(member) ? Liveness.DEAD : Liveness.SUSPECT;
    }

    /** Returns whether another member still reaches this one. A refused connection may be due to a firewall on one link. */
    private boolean isReachedByOthers(NodeId member, long suspected) {
        return currentViews()
                .anyMatch(each -> each.requested - suspected > VIEW_TTL.toNanos()
                        && each.view.roundTripMicros.containsKey(member.name()));
    }

    /** Returns whether this node alone has suspected the member for {@code cluster.dead-after}. */
    public boolean isOverdue(NodeId member) {
        return isSuspectedFor(member, deadAfter);
    }

    synchronized boolean isSuspectedFor(NodeId member, Duration time) {
        detectPause();
        Long since = suspectSince.get(member);
        return since != null && ticker.since(since).compareTo(time) >= 0;
    }

    /**
     * Returns whether a majority of the voters, and this node, have suspected the member for {@code cluster.dead-after}. It
     * applies to a stopped member too.
     */
    public synchronized boolean isDead(NodeId member) {
        return isOverdue(member) && hasMajority(view -> view.overdue.contains(member.name()));
    }

    /** Returns whether a majority of the voters, and this node, have suspected the member for the given time. */
    public synchronized boolean isDeadFor(NodeId member, Duration time) {
        detectPause();
        Predicate<Map<String, Long>> agrees = millis -> millis.getOrDefault(member.name(), -1L) >= time.toMillis();
        return agrees.test(suspectedMillis()) && hasMajority(view -> agrees.test(view.suspectedMillis));
    }

    /** Returns whether a majority of the voters agrees with this node. So the side of a partition that can write also decides this. */
    private boolean hasMajority(Predicate<View> agrees) {
        return voters.stream()
                        .filter(voter -> voter.equals(self)
                                || Optional.ofNullable(views.get(voter))
                                        .filter(this::isCurrent)
                                        .map(Received::view)
                                        .filter(agrees)
                                        .isPresent())
                        .count()
                > voters.size() / 2;
    }

    private Map<String, Long> suspectedMillis() {
        Map<String, Long> millis = new TreeMap<>();
        suspectSince.forEach(
                (member, since) -> millis.put(member.name(), ticker.since(since).toMillis()));
        return millis;
    }

    private Stream<Received> currentViews() {
        return views.values().stream().filter(this::isCurrent);
    }

    private boolean isCurrent(Received view) {
        return ticker.since(view.requested).compareTo(VIEW_TTL) < 0;
    }

    /** Returns the view that this node sends to the others. */
    public synchronized View view(List<LinkStatus> links) {
        Map<String, Long> roundTrips = new TreeMap<>();
        for (LinkStatus link : links) {
            if (liveness(link.peer(), List.of(link)) == Liveness.ALIVE) {
                link.roundTrip()
                        .ifPresent(time -> roundTrips.put(link.peer().name(), TimeUnit.MICROSECONDS.convert(time)));
            }
        }
        return new View(
                members.stream().filter(this::isOverdue).map(NodeId::name).collect(Collectors.toSet()),
                roundTrips,
                suspectedMillis());
    }

    /** @param requested the ticker's reading when this node asked, so that a delayed response does not pass for a current one */
    public synchronized void receive(NodeId observer, View view, long requested) {
        views.put(observer, new Received(view, requested));
    }

    /** Returns the round trip to the peer that the observer last reported. */
    synchronized Optional<Duration> roundTrip(NodeId observer, NodeId peer) {
        return Optional.ofNullable(views.get(observer))
                .map(each -> each.view.roundTripMicros.get(peer.name()))
                .map(micros -> Duration.of(micros, ChronoUnit.MICROS));
    }
}
