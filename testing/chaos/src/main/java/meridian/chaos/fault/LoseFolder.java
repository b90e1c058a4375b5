package meridian.chaos.fault;

import meridian.chaos.FaultContext;
import meridian.chaos.NodeProcess;

/** A node is killed, loses its data, and rejoins empty. */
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
