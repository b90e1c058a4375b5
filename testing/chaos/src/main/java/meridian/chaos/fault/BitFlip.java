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
 * Flips a bit in a file of a stopped node. The node must refuse to start with recovery instructions, or serve normally;
 * the checkers detect wrong responses. Either way it rejoins empty afterwards.
 */
record BitFlip() implements Injection {
    private static final Duration VERDICT_MAX = Duration.ofSeconds(60);

    @Override
    public String inject(FaultContext scene) {
        NodeProcess victim = scene.any();
        victim.stop();
        List<Path> files = Folders.find(victim.place().data(), Damage::canHit);
        Damage damage = Damage.flip(scene.randomness().pick(files), scene.randomness());
        boolean started = start(scene, victim, damage);
        if (started) {
            Threads.sleep(scene.hold());
        }
        victim.kill();
        victim.wipe();
        victim.start();
        scene.cluster().awaitReady(victim);
        Path file = victim.place().data().relativize(damage.file());
        return victim.id() + ", " + file + " at " + damage.offset() + (started ? "; it started" : "; it refused");
    }

    /** Returns whether it serves. */
    private static boolean start(FaultContext scene, NodeProcess victim, Damage damage) {
        String before = victim.output();
        victim.start();
        Await.until(
                victim.id() + " serves or refuses to start with " + damage,
                VERDICT_MAX,
                () -> !victim.isRunning() || scene.cluster().isHealthy(victim));
        if (victim.isRunning()) {
            return true;
        }
        String words = victim.output().substring(before.length());
        if (victim.awaitExit() == 0 || !words.contains("--rejoin " + victim.id())) {
            throw new ChaosFailure(victim.id() + " exited with " + damage
                    + " without instructions to rejoin it; its output was: " + words);
        }
        return false;
    }
}
