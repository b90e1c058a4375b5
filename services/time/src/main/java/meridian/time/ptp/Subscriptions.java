package meridian.time.ptp;

import java.net.InetAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * What is wanted of clocks that are asked one by one: announcements of all of them, and times of the one that is followed.
 * Each is asked for again well before it ends.
 */
final class Subscriptions {
    private static final int SECONDS = 60;
    private static final long NANOS_PER_SECOND = Duration.ofSeconds(1).toNanos();
    private static final long RETRY = 2 * NANOS_PER_SECOND;
    private static final int SEQUENCES = 0x10000;
    private static final PortIdentity ANYBODY = new PortIdentity(-1, 0xffff);

    private static final Map<Integer, Integer> OF_ALL = Map.of(Header.ANNOUNCE, PtpSettings.LOG_ANNOUNCE_INTERVAL);
    private static final Map<Integer, Integer> OF_THE_FOLLOWED = Map.of(
            Header.ANNOUNCE,
            PtpSettings.LOG_ANNOUNCE_INTERVAL,
            Header.SYNC,
            PtpSettings.LOG_SYNC_INTERVAL,
            Header.DELAY_RESPONSE,
            PtpSettings.LOG_DELAY_INTERVAL);

    private final int domain;
    private final PortIdentity us;
    private final PtpTransport wire;
    private final Map<InetAddress, Master> masters = new LinkedHashMap<>();
    private int sequence;

    Subscriptions(PtpSettings settings, PortIdentity us, PtpTransport wire) {
        this.domain = settings.domain();
        this.us = us;
        this.wire = wire;
        settings.masters().forEach(address -> masters.put(address, new Master()));
    }

    /** From where a clock announces itself is where it is asked. */
    void hear(Announce announce, InetAddress from, long now) {
        Master master = masters.get(from);
        if (master != null) {
            master.clock = announce.sender();
            master.announced = now;
        }
    }

    /** Where a clock is asked that is asked alone. */
    Optional<InetAddress> address(PortIdentity clock) {
        return masters.entrySet().stream()
                .filter(master -> clock.equals(master.getValue().clock))
                .map(Map.Entry::getKey)
                .findFirst();
    }

    void granted(Signaling.Clause grant, InetAddress from, long now) {
        Master master = masters.get(from);
        if (master != null) {
            long pause = Math.min(grant.seconds(), SECONDS) * NANOS_PER_SECOND / 2;
            master.due.put(grant.type(), now + Math.max(RETRY, pause));
        }
    }

    /** It is asked for again, after a moment, if it was to be had from there. */
    boolean cancelled(Signaling.Clause end, InetAddress from, long now) {
        Master master = masters.get(from);
        if (master == null) {
            return false;
        }
        master.due.put(end.type(), now + RETRY);
        return true;
    }

    /** @param followed the clock whose times are wanted */
    void live(long now, Optional<PortIdentity> followed) {
        masters.forEach((address, master) -> {
            boolean isFollowed =
                    followed.filter(clock -> clock.equals(master.clock)).isPresent();
            List<Signaling.Clause> wishes = master.wishes(isFollowed ? OF_THE_FOLLOWED : OF_ALL, now);
            if (!wishes.isEmpty()) {
                say(address, master, wishes);
            }
        });
    }

    private void say(InetAddress to, Master master, List<Signaling.Clause> clauses) {
        sequence = (sequence + 1) % SEQUENCES;
        Header header = Header.request(Header.SIGNALING, domain, us, sequence).toOne();
        PortIdentity target = master.clock == null ? ANYBODY : master.clock;
        wire.send(new Signaling(header, target, clauses).bytes(), to);
    }

    private static final class Master {
        private final Map<Integer, Long> due = new HashMap<>();
        private @Nullable PortIdentity clock;
        private long announced;
        private long asked;

        /** What is not wanted any more ends by itself, and is asked for at once should it be wanted again. */
        List<Signaling.Clause> wishes(Map<Integer, Integer> wanted, long now) {
            due.keySet().retainAll(wanted.keySet());
            List<Signaling.Clause> wishes = new ArrayList<>();
            wanted.forEach((type, interval) -> {
                if (now - due.getOrDefault(type, now) >= 0 || (isSilent(now) && now - asked >= RETRY)) {
                    due.put(type, now + RETRY);
                    wishes.add(Signaling.Clause.request(type, interval, SECONDS));
                }
            });
            asked = wishes.isEmpty() ? asked : now;
            return wishes;
        }

        /** Then it may have forgotten what it granted. */
        private boolean isSilent(long now) {
            return now - announced > PtpSettings.ANNOUNCEMENTS_AWAITED.toNanos();
        }
    }
}
