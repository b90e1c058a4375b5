package meridian.time.ptp;

import java.net.InetAddress;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The master side of a port, as a two-step clock. It reports the earliest possible transmit time and the latest
 * possible receive time, so that receivers never overestimate our precision.
 */
final class Transmitter {
    /** The maximum number of unicast subscribers. */
    static final int SUBSCRIBERS_MAX = 256;

    private static final int GRANT_SECONDS_MAX = 300;

    /** Messages to one clock may be this far apart, as a power of two of seconds. */
    private static final int INTERVAL_LEAST = -3;

    private static final int INTERVAL_MOST = 4;

    private static final int TIME_SOURCE_NTP = 0x50;

    private final PtpSettings settings;
    private final PortIdentity us;
    private final OwnTime own;
    private final PtpTransport wire;
    private final Subscriber multicast;
    private final Map<InetAddress, Subscriber> others = new HashMap<>();
    private ClockQuality quality;

    /** No Syncs are sent before this, so that no receiver overestimates their quality: announcements may get lost. */
    private long timesFrom;

    Transmitter(PtpSettings settings, PortIdentity us, ClockQuality quality, OwnTime own, PtpTransport wire, long now) {
        this.settings = settings;
        this.us = us;
        this.own = own;
        this.wire = wire;
        this.quality = quality;
        this.multicast = Subscriber.multicast(quality, now);
        this.timesFrom = now + PtpSettings.ANNOUNCEMENTS_AWAITED.toNanos();
    }

    private Stream<Subscriber> all() {
        return Stream.concat(Stream.of(multicast), others.values().stream());
    }

    void live(long now, Announce local) {
        quality = local.quality();
        others.values().removeIf(subscriber -> subscriber.isOver(now));
        if (all().anyMatch(subscriber -> subscriber.isMisled(quality, now))) {
            all().forEach(subscriber -> subscriber.announcements().expedite(now));
            timesFrom = now + PtpSettings.ANNOUNCEMENTS_AWAITED.toNanos();
        }
        all().forEach(subscriber -> live(subscriber, now));
    }

    private void live(Subscriber subscriber, long now) {
        if (subscriber.announcements().isDue(now)) {
            subscriber.report(quality);
            send(
                    announce(
                            settings,
                            us,
                            quality,
                            own.leap(),
                            subscriber.announcements().next(now)),
                    subscriber);
        }
        if (now - timesFrom >= 0 && subscriber.times().isDue(now)) {
            sync(subscriber, subscriber.times().next(now));
        }
    }

    private void send(Announce announce, Subscriber subscriber) {
        wire.send(announce.with(subscriber.addressed(announce.header())).bytes(), subscriber.address());
    }

    /** Grants a unicast request, if there is capacity and its rate is acceptable. */
    Signaling.Clause grant(Signaling.Clause wanted, InetAddress from, long now) {
        // With fewer announcements it would learn too late that our quality has dropped.
        int most = wanted.type() == Header.ANNOUNCE ? PtpSettings.LOG_ANNOUNCE_INTERVAL : INTERVAL_MOST;
        boolean isPossible = wanted.interval() >= INTERVAL_LEAST
                && wanted.interval() <= most
                && (others.containsKey(from) || others.size() < SUBSCRIBERS_MAX);
        Signaling.Clause grant = wanted.granted(isPossible ? GRANT_SECONDS_MAX : 0);
        long until = now + Duration.ofSeconds(grant.seconds()).toNanos();
        switch (grant.type()) {
            // Delay responses go to every allowed clock while we are master.
            case Header.DELAY_RESPONSE -> {}
            case Header.ANNOUNCE -> subscribe(grant, from).announce(quality, grant.interval(), until, now);
            case Header.SYNC -> subscribe(grant, from).times().flow(grant.interval(), until, now);
            default -> {
                return wanted.granted(0);
            }
        }
        return grant;
    }

    private Subscriber subscribe(Signaling.Clause grant, InetAddress address) {
        Subscriber subscriber = others.getOrDefault(address, Subscriber.one(address, quality));
        if (grant.seconds() > 0) {
            others.put(address, subscriber);
        }
        return subscriber;
    }

    void cancel(Signaling.Clause end, InetAddress from) {
        Subscriber subscriber = others.get(from);
        if (subscriber != null && end.type() == Header.ANNOUNCE) {
            subscriber.announcements().end();
        } else if (subscriber != null && end.type() == Header.SYNC) {
            subscriber.times().end();
        }
    }

    /** Our own Announce. */
    static Announce announce(PtpSettings settings, PortIdentity us, ClockQuality quality, int leap, int sequence) {
        int flags = Header.ATOMIC_TIME
                | Header.UTC_OFFSET_VALID
                | Header.TIME_TRACEABLE
                | (leap > 0 ? Header.LEAP_61 : 0)
                | (leap < 0 ? Header.LEAP_59 : 0);
        Header header = new Header(
                Header.ANNOUNCE, settings.domain(), flags, 0, us, sequence, PtpSettings.LOG_ANNOUNCE_INTERVAL);
        return new Announce(
                header,
                settings.utcOffset(),
                settings.priority1(),
                quality,
                settings.priority2(),
                us.clock(),
                0,
                TIME_SOURCE_NTP);
    }

    private void sync(Subscriber subscriber, int sequence) {
        Header header = timed(Header.SYNC, Header.TWO_STEPS, sequence, PtpSettings.LOG_SYNC_INTERVAL);
        Stamp left = wire.sendStamped(new Message.Sync(subscriber.addressed(header), 0).bytes(), subscriber.address());
        Header follows = timed(Header.FOLLOW_UP, 0, sequence, PtpSettings.LOG_SYNC_INTERVAL);
        long origin = atomic(left.tick() - left.error());
        wire.send(new Message.FollowUp(subscriber.addressed(follows), origin).bytes(), subscriber.address());
    }

    /** @param from the requester, for a unicast response */
    void receive(Message.DelayRequest request, Optional<InetAddress> from, Stamp observed) {
        if (observed.tick() - timesFrom < 0) {
            return;
        }
        Header requested = request.header();
        Header header = new Header(
                Header.DELAY_RESPONSE,
                settings.domain(),
                0,
                requested.correction(),
                us,
                requested.sequence(),
                PtpSettings.LOG_DELAY_INTERVAL);
        long received = atomic(observed.tick() + observed.error());
        Message response =
                new Message.DelayResponse(from.isPresent() ? header.toOne() : header, received, requested.source());
        wire.send(response.bytes(), from.orElse(PtpTransport.ALL));
    }

    private Header timed(int type, int flags, int sequence, int interval) {
        return new Header(type, settings.domain(), flags, 0, us, sequence, interval);
    }

    private long atomic(long tick) {
        return own.at(tick) + Duration.ofSeconds(settings.utcOffset()).toNanos();
    }
}
