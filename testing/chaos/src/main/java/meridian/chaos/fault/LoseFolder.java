package meridian.chaos.fault;

import meridian.chaos.NodeProcess;
import meridian.chaos.FaultContext;

/** A node dies with all that it had on disk, and comes back empty. */
record LoseFolder() implements Injection {
    @Override
    public String inject(FaultContext scene) {
        NodeProcess victim = scene.any();
        victim.kill();
        victim.wipe();
        String outage = scene.awaitWrite(scene.cluster().others(victim));
        victim.start();
        return victim.id() + "; " + outage + ", it was back after "
                + scene.cluster().awaitReady(victim).toMillis() + " ms";
    }
}
