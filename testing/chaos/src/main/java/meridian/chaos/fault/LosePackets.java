package meridian.chaos.fault;

import java.time.Duration;
import meridian.chaos.FaultContext;
import meridian.chaos.NodeProcess;
import meridian.chaos.base.Threads;
import meridian.chaos.host.Network;

/** Packet loss on all links of one node. */
record LosePackets() implements Injection {
    private static final int PERCENT_MIN = 5;
    private static final int PERCENT_MAX = 40;
    private static final Duration LENGTH_MIN = Duration.ofSeconds(3);
    private static final Duration LENGTH_MAX = Duration.ofSeconds(10);

    @Override
    public String inject(FaultContext scene) {
        NodeProcess victim = scene.any();
        int percent = Math.toIntExact(scene.randomness().between(PERCENT_MIN, PERCENT_MAX));
        Network network = scene.cluster().network();
        for (NodeProcess other : scene.cluster().others(victim)) {
            network.lose(victim.id().name(), other.id().name(), percent);
            network.lose(other.id().name(), victim.id().name(), percent);
        }
        Threads.sleep(scene.randomness().between(LENGTH_MIN, LENGTH_MAX));
        scene.cluster().healLinks();
        return victim.id() + ", " + percent + " %; " + scene.awaitWrite(scene.nodes());
    }
}
