package meridian.chaos.fault;

import java.time.Duration;
import meridian.chaos.FaultContext;
import meridian.chaos.NodeProcess;
import meridian.chaos.host.Stall;

/** A stalled disk, like network storage during an outage: I/O hangs without failing. */
record StuckDisk() implements Injection {
    private static final Duration LENGTH_MIN = Duration.ofSeconds(2);
    private static final Duration LENGTH_MAX = Duration.ofSeconds(12);

    @Override
    public String inject(FaultContext scene) {
        NodeProcess victim = scene.any();
        Duration length = scene.randomness().between(LENGTH_MIN, LENGTH_MAX);
        Stall stall = scene.host(victim).disk().stall(length);
        String outage = scene.awaitWrite(scene.cluster().others(victim));
        stall.awaitEnd();
        return victim.id() + " for " + length.toMillis() + " ms; " + outage;
    }
}
