package meridian.time.ptp;

import java.net.InetAddress;
import java.time.Duration;
import java.util.List;
import meridian.base.Network;

/**
 * Settings of a PTP port.
 *
 * @param domain clocks of other domains are ignored
 * @param transmits whether it may become master
 * @param priority1 a lower value wins, regardless of quality
 * @param priority2 the same among clocks of equal quality
 * @param utcOffset TAI minus UTC in seconds
 * @param masters for unicast negotiation
 * @param allowed the clocks that may request unicast from us
 */
public record PtpSettings(
        int domain,
        boolean transmits,
        int priority1,
        int priority2,
        int utcOffset,
        List<InetAddress> masters,
        List<Network> allowed) {
    /** As in the default profile, in log2 seconds. */
    static final int LOG_ANNOUNCE_INTERVAL = 1;

    static final int LOG_SYNC_INTERVAL = 0;
    static final int LOG_DELAY_INTERVAL = 0;

    /** The announce receipt timeout, in intervals. */
    static final int ANNOUNCEMENTS_MISSED = 3;

    static final Duration ANNOUNCE_INTERVAL = Duration.ofSeconds(1L << LOG_ANNOUNCE_INTERVAL);
    static final Duration ANNOUNCEMENTS_AWAITED = ANNOUNCE_INTERVAL.multipliedBy(ANNOUNCEMENTS_MISSED);

    public PtpSettings {
        masters = List.copyOf(masters);
        allowed = List.copyOf(allowed);
    }

    /** For multicast only. */
    public PtpSettings(int domain, boolean transmits, int priority1, int priority2, int utcOffset) {
        this(domain, transmits, priority1, priority2, utcOffset, List.of(), List.of());
    }

    boolean mayRequest(InetAddress address) {
        return allowed.stream().anyMatch(network -> network.contains(address));
    }
}
