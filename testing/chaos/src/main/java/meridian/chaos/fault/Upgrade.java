package meridian.chaos.fault;

import java.time.Duration;
import java.util.List;
import meridian.chaos.FaultContext;
import meridian.chaos.NodeProcess;
import meridian.command.ApiCall;
import meridian.node.ClusterApi;

/**
 * One step of a rolling upgrade. Before the last node changes to the new version, another goes back once. When all run the new version
 * the upgrade is finished, and further steps only restart the nodes.
 */
record Upgrade() implements Disruption {
    private static final Duration FINISH_MAX = Duration.ofSeconds(20);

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
        boolean goesBack = old.size() == 1 && scene.nodes().stream().noneMatch(NodeProcess::wasDowngraded);
        NodeProcess node = scene.randomness().pick(goesBack ? upgraded : old);
        node.stop();
        node.useOldVersion(goesBack);
        return new Begun(node.id() + (goesBack ? " downgraded" : " upgraded"), node::ensureStarted);
    }
}
