package meridian.chaos.fault;

import meridian.chaos.FaultContext;
import meridian.chaos.NodeProcess;

/** Rolling restart by SIGTERM; each node is stopped only when the previous one serves again. */
record RollingRestart() implements Injection {
    @Override
    public String inject(FaultContext scene) {
        for (NodeProcess node : scene.nodes()) {
            node.stop();
            scene.awaitWrite(scene.cluster().others(node));
            node.start();
            scene.cluster().awaitReady(node);
        }
        return Kill.ids(scene.nodes());
    }
}
