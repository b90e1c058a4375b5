package meridian.net;

import java.time.Duration;
import java.util.Optional;
import meridian.base.Address;
import meridian.base.NodeId;

/**
 * The status of the link to one peer.
 *
 * @param connectionRefused whether the last connection attempt was refused: its process has exited
 * @param shape the simulated delay or cut
 */
public record LinkStatus(
        NodeId peer,
        Address address,
        boolean connected,
        boolean connectionRefused,
        LinkShape shape,
        Optional<Duration> roundTrip,
        long bytesSent,
        long bytesReceived,
        long reconnects,
        int requestsInFlight) {}
