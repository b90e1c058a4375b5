package meridian.net;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.atomic.AtomicLong;
import meridian.base.Bytes;
import meridian.base.NodeId;
import meridian.base.Randomness;
import meridian.base.Ticker;

/**
 * What all links of a transport share.
 *
 * @param incarnation a random number for this start of the node
 * @param dials the number of the latest attempt to connect to anybody
 */
record LinkContext(
        TransportConfig config,
        long incarnation,
        Ticker ticker,
        Randomness randomness,
        Services services,
        WarningLimiter complaints,
        SocketSetup wire,
        ConcurrentMap<NodeId, LinkShape> shapes,
        AtomicLong dials,
        List<Runnable> disconnectListeners) {
    LinkLimits limits() {
        return config.limits();
    }

    /** What peers have to know, where they do not show certificates. */
    Optional<ClusterSecret> secret() {
        return config.security() instanceof TransportSecurity.SharedSecret(Bytes secret)
                ? Optional.of(new ClusterSecret(secret))
                : Optional.empty();
    }

    /** What this node says to a peer. */
    Hello hello(NodeId to, long latestDial) {
        return new Hello(config.cluster(), config.self(), to, incarnation, latestDial);
    }

    /** Why nobody who says this can be a peer of this node. */
    Optional<String> objectionTo(Hello hello) {
        return hello.objectionOf(config.self(), config.cluster());
    }

    LinkShape shapeTowards(NodeId peer) {
        return shapes.getOrDefault(peer, LinkShape.NONE);
    }
}
