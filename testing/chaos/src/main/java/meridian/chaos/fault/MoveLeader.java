package meridian.chaos.fault;

import meridian.chaos.FaultContext;
import meridian.chaos.NodeProcess;
import meridian.chaos.Operator;
import meridian.chaos.base.Threads;

/** A requested leadership transfer. */
record MoveLeader() implements Injection {
    @Override
    public String inject(FaultContext scene) {
        NodeProcess leader = scene.leader();
        NodeProcess next = scene.randomness().pick(scene.cluster().others(leader));
        boolean confirmed;
        try (Operator operator = new Operator(leader)) {
            confirmed = operator.moveLeader(next.id());
        }
        String outage = scene.awaitWrite(scene.nodes());
        Threads.sleep(scene.hold());
        return leader.id() + " to " + next.id() + (confirmed ? "; " : ", which was not confirmed; ") + outage;
    }
}
