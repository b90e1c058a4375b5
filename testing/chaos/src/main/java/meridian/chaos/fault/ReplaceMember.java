package meridian.chaos.fault;

import java.time.Duration;
import java.util.List;
import meridian.chaos.FaultContext;
import meridian.chaos.NodeProcess;
import meridian.chaos.Operator;
import meridian.chaos.base.Threads;

/**
 * Removes a member permanently and adds an empty one, like the same machine with a new disk.
 *
 * @param error the fault of the new member before its promotion
 */
record ReplaceMember(Complication error) implements Injection {
    /** Several election timeouts. */
    private static final Duration SILENCE = Duration.ofSeconds(5);

    /** Faults of a learner. */
    enum Complication {
        NONE,
        /** A leader change, just before it is partitioned. */
        CUT_OFF
    }

    @Override
    public String inject(FaultContext scene) {
        NodeProcess victim = scene.any();
        List<NodeProcess> others = scene.cluster().others(victim);
        NodeProcess other = scene.randomness().pick(others);
        try (Operator operator = new Operator(other)) {
            operator.remove(victim.id());
            victim.kill();
            victim.wipe();
            String outage = scene.awaitWrite(others);
            boolean waits = scene.randomness().chance(0.5);
            if (waits) {
                victim.start();
            }
            operator.add(victim.place());
            if (!waits) {
                victim.start();
            }
            operator.awaitStarted(victim.id());
            if (error == Complication.CUT_OFF) {
                cutOff(scene, victim, others);
            }
            operator.promote(victim.id());
            return victim.id() + ", through " + other.id() + "; " + outage + ", it votes";
        }
    }

    private static void cutOff(FaultContext scene, NodeProcess learner, List<NodeProcess> others) {
        NodeProcess leader = scene.cluster().awaitLeader(others);
        NodeProcess next =
                others.stream().filter(node -> node != leader).findFirst().orElseThrow();
        try (Operator operator = new Operator(leader)) {
            operator.moveLeader(next.id());
        }
        scene.awaitWrite(others);
        scene.cluster().awaitResponse(learner);
        for (NodeProcess other : others) {
            scene.cluster().cut(other, learner);
            scene.cluster().cut(learner, other);
        }
        Threads.sleep(SILENCE);
        learner.requireNoCrash();
        scene.cluster().healLinks();
    }
}
