package meridian.time.ptp;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/** The foreign master table. A clock with only one Announce is not qualified. */
final class ForeignMasters {
    /** Beyond this the clock with the oldest Announce message is evicted. */
    static final int MOST = 16;

    private static final int HEARD_LEAST = 2;
    private static final int WINDOW_INTERVALS = 4;

    /** Announcements may be this far apart, as a power of two of seconds. */
    private static final int INTERVAL_LEAST = -3;

    private static final int INTERVAL_MOST = 4;

    private final int silentIntervals;
    private final Map<PortIdentity, Foreigner> known = new HashMap<>();

    /** @param silentIntervals the announce receipt timeout, in intervals */
    ForeignMasters(int silentIntervals) {
        this.silentIntervals = silentIntervals;
    }

    void receive(Announce announce, long now) {
        if (announce.steps() > Announce.STEPS_MAX || announce.header().has(Header.ALTERNATE)) {
            return;
        }
        known.computeIfAbsent(announce.sender(), ignored -> new Foreigner(announce))
                .receive(announce, now);
        if (known.size() > MOST) {
            known.values().stream()
                    .min(Comparator.comparingLong(Foreigner::lastReceived))
                    .ifPresent(oldest -> known.remove(oldest.announce.sender()));
        }
    }

    /** The best qualified clock that has not timed out. */
    Optional<Announce> best(long now) {
        known.values().removeIf(foreigner -> foreigner.isGone(now, silentIntervals));
        Announce best = null;
        for (Foreigner foreigner : known.values()) {
            if (foreigner.isHeardEnough(now) && (best == null || foreigner.announce.isBetterThan(best))) {
                best = foreigner.announce;
            }
        }
        return Optional.ofNullable(best);
    }

    private static final class Foreigner {
        private Announce announce;
        private final Deque<Long> received = new ArrayDeque<>(HEARD_LEAST);
        private boolean isCountedOn;

        Foreigner(Announce announce) {
            this.announce = announce;
        }

        void receive(Announce latest, long now) {
            announce = latest;
            if (received.size() == HEARD_LEAST) {
                received.removeFirst();
            }
            received.addLast(now);
        }

        long lastReceived() {
            return received.getLast();
        }

        private long interval() {
            int exponent = Math.clamp(
                    announce.header().interval(PtpSettings.LOG_ANNOUNCE_INTERVAL), INTERVAL_LEAST, INTERVAL_MOST);
            return (long) Math.scalb((double) Duration.ofSeconds(1).toNanos(), exponent);
        }

        boolean isGone(long now, int silentIntervals) {
            return now - lastReceived() > silentIntervals * interval();
        }

        boolean isHeardEnough(long now) {
            isCountedOn |= received.size() == HEARD_LEAST && now - received.getFirst() <= WINDOW_INTERVALS * interval();
            return isCountedOn;
        }
    }
}
