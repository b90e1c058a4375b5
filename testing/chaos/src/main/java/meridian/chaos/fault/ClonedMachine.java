package meridian.chaos.fault;

import meridian.chaos.FaultContext;
import meridian.chaos.NodeProcess;
import meridian.chaos.base.ChaosFailure;
import meridian.chaos.base.Folders;
import meridian.testkit.Await;

/** Starts an older copy of a node's machine at another address. The clone has to refuse to run, also while its original is down. */
public record ClonedMachine() implements Injection {
    private static final String REFUSAL = "one of the two machines is a clone";

    @Override
    public String inject(FaultContext scene) {
        NodeProcess original = scene.any();
        NodeProcess clone = copy(scene, original);
        try {
            scene.requestLeaders(original);
            requireRefusal(clone);
            original.kill();
            requireRefusal(clone);
        } finally {
            clone.kill();
            Folders.delete(clone.place().folder());
        }
        return "a clone of " + original.id() + " refused to start beside it, and then in its place";
    }

    public static NodeProcess copy(FaultContext scene, NodeProcess original) {
        original.kill();
        NodeProcess clone = scene.cluster().cloneOf(original);
        scene.cluster().calm();
        return clone;
    }

    public static void requireRefusal(NodeProcess clone) {
        clone.start();
        Await.until("the clone of " + clone.id() + " starts or exits", () -> !clone.isRunning() || clone.hasStarted());
        if (!clone.lastWords().contains(REFUSAL)) {
            throw new ChaosFailure("The clone of " + clone.id() + " was not refused: " + clone.lastWords());
        }
    }
}
