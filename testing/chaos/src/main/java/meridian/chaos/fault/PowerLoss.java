package meridian.chaos.fault;

import java.util.List;
import java.util.function.Function;
import meridian.chaos.FaultContext;
import meridian.chaos.NodeProcess;
import meridian.chaos.base.Threads;

/** Power loss: unsynced data is lost, but acknowledged writes must survive. */
public record PowerLoss(Function<FaultContext, List<NodeProcess>> victims) implements Injection {
    @Override
    public String inject(FaultContext scene) {
        List<NodeProcess> dark = victims.apply(scene);
        dark.forEach(NodeProcess::kill);
        dark.forEach(node -> scene.host(node).disk().powerLoss());
        String outage = "";
        if (dark.size() <= scene.minority()) {
            outage = "; " + scene.awaitWrite(scene.without(dark));
            Threads.sleep(scene.hold());
        }
        dark.forEach(NodeProcess::start);
        return Kill.ids(dark) + outage + "; after power was back, " + scene.awaitWrite(scene.nodes());
    }
}
