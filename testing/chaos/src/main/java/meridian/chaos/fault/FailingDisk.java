package meridian.chaos.fault;

import java.time.Duration;
import meridian.chaos.FaultContext;
import meridian.chaos.NodeProcess;
import meridian.testkit.Await;

/** A disk on which all I/O fails, also on open files. The node restarts with what was synced. */
record FailingDisk() implements Injection {
    private static final Duration END_MAX = Duration.ofSeconds(30);

    @Override
    public String inject(FaultContext scene) {
        NodeProcess victim = scene.any();
        scene.host(victim).disk().fail();
        String outage = scene.awaitWrite(scene.cluster().others(victim));
        Await.until(victim.id() + " exits because its disk fails", END_MAX, () -> !victim.isRunning());
        victim.kill();
        scene.host(victim).disk().powerLoss();
        victim.start();
        return victim.id() + "; " + outage;
    }
}
