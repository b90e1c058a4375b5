package meridian.chaos.fault;

import java.util.List;
import meridian.chaos.FaultContext;
import meridian.chaos.NodeProcess;
import meridian.chaos.base.Threads;

/** A fault that can overlap with others. It begins and ends in any state of the cluster, and does not wait for a recovery. */
@FunctionalInterface
interface Disruption {
    Begun begin(FaultContext scene);

    /** @param end may find that another disruption has restarted its nodes */
    record Begun(String description, Runnable end) {}

    static Begun kill(FaultContext scene) {
        NodeProcess victim = scene.any();
        victim.kill();
        return new Begun(victim.id() + " killed", victim::ensureStarted);
    }

    static Begun killAll(FaultContext scene) {
        scene.nodes().forEach(NodeProcess::kill);
        return new Begun("all killed", () -> scene.nodes().forEach(NodeProcess::ensureStarted));
    }

    static Begun pause(FaultContext scene) {
        NodeProcess victim = scene.any();
        victim.ensureStarted();
        victim.pause();
        return new Begun(victim.id() + " paused", () -> {
            if (victim.isPaused()) {
                victim.resume();
            }
        });
    }

    /** Only a node that responds can drop its own traffic. */
    static Begun cutOff(FaultContext scene) {
        NodeProcess victim = scene.any();
        for (NodeProcess from : scene.cluster().responding()) {
            for (NodeProcess to : scene.cluster().others(from)) {
                if (from.equals(victim) || to.equals(victim)) {
                    scene.cluster().cut(from, to);
                }
            }
        }
        return new Begun(
                victim.id() + " cut off",
                () -> scene.cluster().healLinks(scene.cluster().responding()));
    }

    /** This is what an upgrade does to the nodes, but it does not wait for them. */
    static Begun restartInTurn(FaultContext scene) {
        List<NodeProcess> restarted = scene.cluster().responding();
        for (NodeProcess node : restarted) {
            node.stop();
            node.start();
            Threads.sleep(scene.hold());
        }
        return new Begun(
                restarted.isEmpty() ? "no node left to restart" : Kill.ids(restarted) + " restarted in turn", () -> {});
    }

    static Begun moveLeaders(FaultContext scene) {
        NodeProcess next = scene.any();
        scene.requestLeaders(next);
        return new Begun("leaders moved to " + next.id(), () -> {});
    }

    /** The node may have exited, or be about to, so it is restarted. */
    static Begun fillDisk(FaultContext scene) {
        NodeProcess victim = scene.any();
        scene.host(victim).disk().fill();
        return new Begun("the disk of " + victim.id() + " full", () -> {
            victim.kill();
            scene.host(victim).disk().free();
            victim.start();
        });
    }
}
