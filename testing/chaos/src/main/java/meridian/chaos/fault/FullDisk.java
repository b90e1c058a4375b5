package meridian.chaos.fault;

import java.time.Duration;
import meridian.chaos.FaultContext;
import meridian.chaos.NodeProcess;
import meridian.chaos.base.Threads;
import meridian.testkit.Await;

/** A full disk. Its node may exit, but must not hang once space is free again. */
record FullDisk() implements Injection {
    private static final Duration MAKE_UP_ITS_MIND = Duration.ofSeconds(3);
    private static final Duration VERDICT_MAX = Duration.ofSeconds(60);

    @Override
    public String inject(FaultContext scene) {
        NodeProcess victim = scene.any();
        scene.host(victim).disk().fill();
        String outage = scene.awaitWrite(scene.cluster().others(victim));
        Threads.sleep(scene.hold());
        scene.host(victim).disk().free();
        // A node whose write has just failed takes a while to exit.
        Threads.sleep(MAKE_UP_ITS_MIND);
        Await.until(
                victim.id() + " serves again or exits, now that there is space on its disk",
                VERDICT_MAX,
                () -> !victim.isRunning() || scene.cluster().isHealthy(victim));
        boolean survived = victim.isRunning();
        if (!survived) {
            victim.start();
        }
        return victim.id() + (survived ? ", it continued; " : ", it exited; ") + outage;
    }
}
