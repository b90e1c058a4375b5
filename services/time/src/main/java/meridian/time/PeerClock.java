package meridian.time;

import meridian.base.NodeId;

/**
 * A sample of another node's machine clock.
 *
 * @param requested when we sent the request, on our monotonic clock
 * @param shown its reading, in Unix nanoseconds
 * @param received when the response arrived, on our monotonic clock
 */
public record PeerClock(NodeId peer, long requested, long shown, long received) {
    /** The interval of the true time when the response arrived, given that clock's accuracy. */
    TimeInterval span(long right) {
        long elapsed = received - requested;
        return new TimeInterval(received, shown, shown + elapsed + TimeInterval.drift(elapsed)).widened(right);
    }
}
