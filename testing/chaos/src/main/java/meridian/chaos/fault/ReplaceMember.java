package meridian.chaos.fault;

import java.time.Duration;
import java.util.List;
import meridian.chaos.NodeProcess;
import meridian.chaos.Operator;
import meridian.chaos.FaultContext;
import meridian.chaos.base.Await;

/**
 * A member is removed for good, and a new one is added that has nothing: the same machine, as it were, with a new disk.
 *
 * @param error what happens to the newcomer before it gets its vote
 */
record ReplaceMember(Trouble error) implements Injection {
    /** Several election timeouts. */
    private static final Duration SILENCE = Duration.ofSeconds(5);

    /** What befalls a learner. */
    enum Trouble {
        NONE,
        /** Another leader, which it has hardly heard of when it is cut off. */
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
            if (error == Trouble.CUT_OFF) {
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
        for (NodeProcess other : others) {
            scene.cluster().cut(other, learner);
            scene.cluster().cut(learner, other);
        }
        Await.pause(SILENCE);
        learner.requireNoCrash();
        scene.cluster().healLinks();
    }
}
