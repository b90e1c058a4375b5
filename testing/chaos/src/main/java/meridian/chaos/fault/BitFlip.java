package meridian.chaos.fault;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import meridian.chaos.FaultContext;
import meridian.chaos.NodeProcess;
import meridian.chaos.base.ChaosFailure;
import meridian.chaos.base.Folders;
import meridian.chaos.base.Threads;
import meridian.testkit.Await;

/**
 * Flips a bit in a file of a stopped node. The node must serve again by itself; the checkers detect wrong responses. It
 * may exit only if it no longer knows who it is. That file is then put back, as an operator would.
 */
record BitFlip() implements Injection {
    private static final Duration VERDICT_MAX = Duration.ofSeconds(60);

    @Override
    public String inject(FaultContext scene) {
        NodeProcess victim = scene.any();
        victim.stop();
        List<Path> files = Folders.find(victim.place().data(), Damage::canHit);
        Damage damage = Damage.flip(scene.randomness().pick(files), scene.randomness());
        Path file = victim.place().data().relativize(damage.file());
        boolean started = start(scene, victim, damage, file);
        if (!started) {
            damage.flip();
            victim.start();
        }
        scene.cluster().awaitReady(victim);
        Threads.sleep(scene.hold());
        return victim.id() + ", " + file + " at " + damage.offset() + (started ? "; it started" : "; it refused");
    }

    /** Returns whether it serves. */
    private static boolean start(FaultContext scene, NodeProcess victim, Damage damage, Path file) {
        String before = victim.output();
        victim.start();
        Await.until(
                victim.id() + " serves or refuses to start with " + damage,
                VERDICT_MAX,
                () -> !victim.isRunning() || scene.cluster().isHealthy(victim));
        if (victim.isRunning()) {
            return true;
        }
        if (victim.awaitExit() == 0 || !file.equals(Path.of("identity.json"))) {
            throw new ChaosFailure(victim.id() + " exited with " + damage + " instead of repairing it; its output was: "
                    + victim.output().substring(before.length()));
        }
        return false;
    }
}
