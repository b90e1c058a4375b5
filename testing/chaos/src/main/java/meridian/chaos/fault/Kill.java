package meridian.chaos.fault;

import java.util.List;
import java.util.function.Function;
import meridian.chaos.FaultContext;
import meridian.chaos.NodeProcess;
import meridian.chaos.base.Threads;

/** SIGKILL. If the quorum is lost, the victims are restarted at once. */
record Kill(Function<FaultContext, List<NodeProcess>> victims) implements Injection {
    @Override
    public String inject(FaultContext scene) {
        List<NodeProcess> killed = victims.apply(scene);
        killed.forEach(NodeProcess::kill);
        if (killed.size() > scene.minority()) {
            killed.forEach(NodeProcess::start);
            return ids(killed) + "; " + scene.awaitWrite(scene.nodes());
        }
        String result = ids(killed) + "; " + scene.awaitWrite(scene.without(killed));
        Threads.sleep(scene.hold());
        return result;
    }

    static String ids(List<NodeProcess> nodes) {
        return String.join(", ", nodes.stream().map(node -> node.id().name()).toList());
    }
}
