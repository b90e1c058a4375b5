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
 * Unicast subscriptions: Announce from all configured masters, and Sync from the selected one. Each is renewed well
 * before it expires.
 */
final class Subscriptions {
    private static final int SECONDS = 60;
    private static final long NANOS_PER_SECOND = Duration.ofSeconds(1).toNanos();
    private static final long RETRY = 2 * NANOS_PER_SECOND;
    private static final int SEQUENCES = 0x10000;
    private static final PortIdentity WILDCARD = new PortIdentity(-1, 0xffff);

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

    /** Requests go to the address that a clock announces from. */
    void receive(Announce announce, InetAddress from, long now) {
        Master master = masters.get(from);
        if (master != null) {
            master.clock = announce.sender();
            master.announced = now;
        }
    }

    /** The address of a unicast master. */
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

    /** It is requested again after a delay, if that master had granted it. */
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
            List<Signaling.Clause> subscriptions = master.subscriptions(isFollowed ? OF_THE_FOLLOWED : OF_ALL, now);
            if (!subscriptions.isEmpty()) {
                send(address, master, subscriptions);
            }
        });
    }

    private void send(InetAddress to, Master master, List<Signaling.Clause> clauses) {
        sequence = (sequence + 1) % SEQUENCES;
        Header header = Header.request(Header.SIGNALING, domain, us, sequence).toOne();
        PortIdentity target = master.clock == null ? WILDCARD : master.clock;
        wire.send(new Signaling(header, target, clauses).bytes(), to);
    }

    private static final class Master {
        private final Map<Integer, Long> due = new HashMap<>();
        private @Nullable PortIdentity clock;
        private long announced;
        private long requested;

        /** An unneeded subscription expires by itself, and is requested at once if needed again. */
        List<Signaling.Clause> subscriptions(Map<Integer, Integer> wanted, long now) {
            due.keySet().retainAll(wanted.keySet());
            List<Signaling.Clause> subscriptions = new ArrayList<>();
            wanted.forEach((type, interval) -> {
                if (now - due.getOrDefault(type, now) >= 0 || (isSilent(now) && now - requested >= RETRY)) {
                    due.put(type, now + RETRY);
                    subscriptions.add(Signaling.Clause.request(type, interval, SECONDS));
                }
            });
            requested = subscriptions.isEmpty() ? requested : now;
            return subscriptions;
        }

        /** It may then have lost its grants. */
        private boolean isSilent(long now) {
            return now - announced > PtpSettings.ANNOUNCEMENTS_AWAITED.toNanos();
        }
    }
}
