package meridian.chaos.fault;

import java.nio.file.Path;
import java.util.List;
import meridian.chaos.FaultContext;
import meridian.chaos.NodeProcess;
import meridian.chaos.base.Folders;
import meridian.chaos.base.Threads;

/** Flips a bit in a file of a stopped node. The node must serve again by itself; the checkers detect wrong responses. */
record BitFlip() implements Injection {

    @Override
    public String inject(FaultContext scene) {
        NodeProcess victim = scene.any();
        victim.stop();
        List<Path> files = Folders.find(victim.place().data(), Damage::canHit);
        Damage damage = Damage.flip(scene.randomness().pick(files), scene.randomness());
        Path file = victim.place().data().relativize(damage.file());
        victim.start();
        scene.cluster().awaitReady(victim);
        Threads.sleep(scene.hold());
        return victim.id() + ", " + file + " at " + damage.offset();
    }
}
