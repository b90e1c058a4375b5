package meridian.net;

import java.time.Duration;
import java.util.Optional;
import meridian.base.Address;
import meridian.base.NodeId;

/**
 * One peer as seen from here.
 *
 * @param connectionRefused whether nobody listened at its address when this node last tried to connect: its process has ended
 * @param shape how the link is delayed or cut for a drill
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
