package meridian.net;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import meridian.base.Bytes;
import meridian.base.NodeId;
import meridian.base.Randomness;
import meridian.base.Ticker;

/**
 * State shared by all links of a transport.
 *
 * @param incarnation a random number for this start of the node
 * @param dials the number of the latest connection attempt to any peer
 */
record LinkContext(
        TransportConfig config,
        long incarnation,
        AtomicLong clusterId,
        Ticker ticker,
        Randomness randomness,
        Services services,
        WarningLimiter complaints,
        SocketSetup wire,
        Beacons beacons,
        ConcurrentMap<NodeId, LinkShape> shapes,
        AtomicLong dials,
        List<Runnable> disconnectListeners,
        List<Consumer<NodeId>> duplicateListeners,
        CompletableFuture<NodeId> fencedBy,
        ConcurrentMap<NodeId, NettyTransport.Clone> clones) {
    LinkLimits limits() {
        return config.limits();
    }

    /** The shared secret, if peers do not use certificates. */
    Optional<ClusterSecret> secret() {
        return config.security() instanceof TransportSecurity.SharedSecret(Bytes secret)
                ? Optional.of(new ClusterSecret(secret))
                : Optional.empty();
    }

    /** This node's hello to a peer. */
    Hello hello(NodeId to, long latestDial) {
        return new Hello(config.cluster(), config.self(), to, incarnation, latestDial, clusterId.get());
    }

    /** Why the sender of this hello cannot be a peer of this node. */
    Optional<String> rejectionFor(Hello hello) {
        return hello.rejectionOf(config.self(), config.cluster(), clusterId.get());
    }

    LinkShape shapeTowards(NodeId peer) {
        return shapes.getOrDefault(peer, LinkShape.NONE);
    }
}
