package meridian.detection;

import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import meridian.base.NodeId;
import meridian.testkit.SeededRandomness;
import meridian.testkit.Simulation;

/** A model of TCP: a lost packet is retransmitted with exponential backoff, and delays all that follow it. */
final class LossyNetwork {
    /** The host of all instances. */
    static final NodeId INSTANCES = new NodeId("instances");

    private static final Duration LATENCY = Duration.ofMillis(5);
    private static final Duration RETRANSMISSION = Duration.ofMillis(200);
    private static final Duration CONNECT_STAGGER = Duration.ofMillis(100);

    /** By then the transport has replaced the connection. */
    private static final Duration STALL_MAX = Duration.ofSeconds(6);

    private final Simulation simulation;
    private final SeededRandomness randomness;
    private final Map<List<NodeId>, Duration> lastArrival = new HashMap<>();
    private Set<NodeId> broken = Set.of();
    private double loss;

    LossyNetwork(Simulation simulation) {
        this.simulation = simulation;
        this.randomness = simulation.fork();
    }

    /** @param brokenLink its two ends, or none */
    void set(double lossRate, NodeId... brokenLink) {
        loss = lossRate;
        broken = Set.of(brokenLink);
    }

    boolean isBroken(NodeId one, NodeId other) {
        return !one.equals(other) && broken.equals(Set.of(one, other));
    }

    void send(NodeId from, NodeId to, Runnable arrival) {
        if (!isBroken(from, to)) {
            Duration at = lastArrival.merge(
                    List.of(from, to),
                    simulation.now().plus(from.equals(to) ? Duration.ZERO : transit()),
                    (one, other) -> Collections.max(List.of(one, other)));
            simulation.after(at.minus(simulation.now()), arrival);
        }
    }

    private Duration transit() {
        Duration time = LATENCY;
        for (Duration backoff = RETRANSMISSION;
                time.compareTo(STALL_MAX) < 0 && randomness.chance(loss);
                backoff = backoff.multipliedBy(2)) {
            time = time.plus(backoff);
        }
        return time;
    }

    /** Until one of the staggered attempts is accepted or refused. */
    Duration connectTime() {
        return randomness.chance(1 - Math.pow(1 - loss, 2))
                ? CONNECT_STAGGER.plus(connectTime())
                : LATENCY.multipliedBy(2);
    }

    Duration requestTime() {
        return connectTime().plus(transit()).plus(transit());
    }
}
