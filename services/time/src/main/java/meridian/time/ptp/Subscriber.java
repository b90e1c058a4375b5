package meridian.time.ptp;

import java.net.InetAddress;
import java.time.Duration;

/** A destination of our messages: the multicast group, permanently, or one unicast clock, for the granted duration. */
final class Subscriber {
    private static final int SEQUENCES = 0x10000;

    private final InetAddress address;
    private final boolean isOne;
    private final Feed announcements = new Feed();
    private final Feed times = new Feed();

    /** The clock quality last announced to it. */
    private ClockQuality reported;

    private Subscriber(InetAddress address, boolean isOne, ClockQuality reported) {
        this.address = address;
        this.isOne = isOne;
        this.reported = reported;
    }

    static Subscriber multicast(ClockQuality quality, long now) {
        Subscriber subscriber = new Subscriber(PtpTransport.ALL, false, quality);
        subscriber.announcements.flow(PtpSettings.LOG_ANNOUNCE_INTERVAL, Long.MAX_VALUE, now);
        subscriber.times.flow(PtpSettings.LOG_SYNC_INTERVAL, Long.MAX_VALUE, now);
        return subscriber;
    }

    static Subscriber one(InetAddress address, ClockQuality quality) {
        return new Subscriber(address, true, quality);
    }

    InetAddress address() {
        return address;
    }

    /** A message to this subscriber begins so. */
    Header addressed(Header header) {
        return isOne ? header.toOne() : header;
    }

    /** Announces our clock to it until then. */
    void announce(ClockQuality quality, int interval, long until, long now) {
        if (announcements.isOver(now)) {
            reported = quality;
        }
        announcements.flow(interval, until, now);
    }

    Feed announcements() {
        return announcements;
    }

    Feed times() {
        return times;
    }

    /** Whether it believes a better quality than the actual one. Without announcements it assumes none. */
    boolean isMisled(ClockQuality quality, long now) {
        return !announcements.isOver(now) && quality.accuracy() > reported.accuracy();
    }

    void report(ClockQuality quality) {
        reported = quality;
    }

    boolean isOver(long now) {
        return announcements.isOver(now) && times.isOver(now);
    }

    /** Messages of one kind. */
    static final class Feed {
        private long nanos = 1;
        private long until = Long.MIN_VALUE;
        private long due;
        private int sequence;

        /** @param interval a power of two of seconds */
        void flow(int interval, long end, long now) {
            if (isOver(now)) {
                due = now;
            }
            nanos = (long) Math.scalb((double) Duration.ofSeconds(1).toNanos(), interval);
            until = end;
        }

        void end() {
            until = Long.MIN_VALUE;
        }

        private boolean isOver(long now) {
            return until != Long.MAX_VALUE && (until == Long.MIN_VALUE || now - until >= 0);
        }

        boolean isDue(long now) {
            return !isOver(now) && now - due >= 0;
        }

        void expedite(long now) {
            due = now;
        }

        /** The sequence number of the message that is sent now. */
        int next(long now) {
            due = now + nanos;
            sequence = (sequence + 1) % SEQUENCES;
            return sequence;
        }
    }
}
