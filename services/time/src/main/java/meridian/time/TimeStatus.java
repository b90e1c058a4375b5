package meridian.time;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import meridian.base.Address;
import meridian.base.NodeId;

/**
 * The synchronisation status of a node.
 *
 * @param reason a sentence that explains the state
 * @param outvoted whether the machine's clock is ignored because most nodes disagree with it
 * @param ratePpm the measured frequency error of the machine's clock
 * @param peers the other nodes' machine clocks
 * @param ptp the PTP status, if enabled
 * @param served the NTP server's counters, if enabled
 */
public record TimeStatus(
        Now now,
        String reason,
        boolean outvoted,
        double ratePpm,
        List<SourceStatus> sources,
        List<PeerStatus> peers,
        Optional<PtpStatus> ptp,
        Optional<ServerCounts> served) {
    public TimeStatus {
        sources = List.copyOf(sources);
        peers = List.copyOf(peers);
    }

    /** A source's selection state. */
    public enum Mark {
        /** It agrees with the others, and is the selected reference. */
        CHOSEN('*'),
        /** It agrees with the others. */
        AGREES('+'),
        /** A falseticker. */
        LIES('x'),
        /** It is unreachable or unusable. */
        UNUSABLE('?');

        private final char sign;

        Mark(char sign) {
            this.sign = sign;
        }

        public char sign() {
            return sign;
        }

        public boolean agrees() {
            return this == CHOSEN || this == AGREES;
        }
    }

    /**
     * An NTP server, or the PTP master.
     *
     * @param reach the reachability of the last eight requests, the newest in the lowest bit
     * @param poll the polling interval
     * @param sinceResponse the time since its last response
     * @param offset from our clock, at its last response
     * @param delay the minimum round-trip delay of its recent samples
     * @param jitter the variation of its recent offsets
     * @param bound its error bound
     * @param kernelStamps whether kernel timestamps are used
     * @param error why it cannot be used
     */
    public record SourceStatus(
            String server,
            Mark mark,
            int stratum,
            int reach,
            Duration poll,
            Optional<Duration> sinceResponse,
            Optional<Duration> offset,
            Optional<Duration> delay,
            Optional<Duration> jitter,
            Optional<Duration> bound,
            boolean kernelStamps,
            String error) {}

    /**
     * Another node's machine clock.
     *
     * @param offset from our clock; empty without a recent sample
     * @param bound the offset's error due to the network delay
     * @param agrees whether it is in the majority; always true while the clocks are not compared
     */
    public record PeerStatus(NodeId node, Optional<Duration> offset, Optional<Duration> bound, boolean agrees) {}

    /**
     * The PTP port.
     *
     * @param card its network interface
     * @param state its port state
     * @param master the port that it follows, if any
     * @param steps steps removed from the grandmaster
     */
    public record PtpStatus(
            String card,
            String state,
            String identity,
            Optional<String> master,
            Optional<String> grandmaster,
            int steps) {}

    /**
     * NTP server counters.
     *
     * @param responded requests answered with a time, or as unsynchronised
     * @param refused requests answered with a RATE kiss-o'-death
     * @param dropped packets without a response: not allowed, not a request, or far over the rate limit
     */
    public record ServerCounts(Address listen, long responded, long refused, long dropped) {}
}
