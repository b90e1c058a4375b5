package meridian.net;

import java.time.Duration;
import java.util.Optional;
import meridian.base.Address;
import meridian.base.NodeId;

/**
 * The status of the link to one peer.
 *
 * @param connectionRefused whether the last connection attempt was refused: its process has exited
 * @param receivesOnly whether the peer's packets arrive although no connection can be established
 * @param phi see {@link meridian.base.HeartbeatHistory#phi}
 * @param shape the simulated delay or cut
 */
public record LinkStatus(
        NodeId peer,
        Address address,
        boolean connected,
        boolean connectionRefused,
        boolean receivesOnly,
        double phi,
        LinkShape shape,
        Optional<Duration> roundTrip,
        long bytesSent,
        long bytesReceived,
        long reconnects,
        int requestsInFlight) {}
