package meridian.chaos.fault;

import java.time.Duration;
import java.util.List;
import meridian.chaos.FaultContext;
import meridian.chaos.NodeProcess;
import meridian.command.ApiCall;
import meridian.node.ClusterApi;

/**
 * One step of a rolling upgrade: a node changes to the new version, or goes back. Once all run the new version the upgrade is finished,
 * and further steps only restart the nodes.
 */
record Upgrade() implements Disruption {
    private static final Duration FINISH_MAX = Duration.ofSeconds(20);
    private static final double CHANCE_TO_GO_BACK = 0.25;

    @Override
    public Begun begin(FaultContext scene) {
        List<NodeProcess> old =
                scene.nodes().stream().filter(NodeProcess::runsOldVersion).toList();
        if (old.isEmpty()) {
            long level = ClusterApi.FINISH_UPGRADE.send(
                    scene.leader().place().endpoint().api(), new ApiCall.None(), FINISH_MAX);
            Begun restart = Disruption.restartInTurn(scene);
            return new Begun(
                    "the upgrade finished at feature level " + level + "; " + restart.description(), restart.end());
        }
        List<NodeProcess> upgraded = scene.without(old);
        boolean goesBack = !upgraded.isEmpty() && scene.randomness().chance(CHANCE_TO_GO_BACK);
        NodeProcess node = scene.randomness().pick(goesBack ? upgraded : old);
        node.stop();
        node.useOldVersion(goesBack);
        return new Begun(node.id() + (goesBack ? " downgraded" : " upgraded"), node::ensureStarted);
    }
}
