package meridian.chaos.fault;

import java.time.Duration;
import java.util.List;
import meridian.chaos.FaultContext;
import meridian.chaos.ProcessCluster;
import meridian.chaos.base.ChaosFailure;
import meridian.chaos.load.Timeline;
import meridian.chaos.load.Timeline.FaultPeriod;
import meridian.chaos.load.Timeline.Stretch;
import meridian.chaos.load.Workload;
import meridian.chaos.report.Incident;
import meridian.testkit.Await;
import meridian.testkit.SeededRandomness;

/** Injects faults one at a time, and ensures that each is healed. */
public final class FaultInjector {
    private final FaultContext scene;
    private final Timeline timeline;

    public FaultInjector(
            ProcessCluster cluster, List<Workload> workloads, Timeline timeline, SeededRandomness randomness) {
        this.scene = new FaultContext(cluster, workloads, randomness);
        this.timeline = timeline;
    }

    /** Returns after recovery. */
    public Incident inject(Fault fault) {
        scene.leader();
        Duration begin = timeline.now();
        String what = harm(fault);
        Stretch stretch = new Stretch(begin, timeline.now());
        timeline.wentWrong(new FaultPeriod(fault.name(), stretch));
        return new Incident(fault.name(), what, stretch, timeline.longestGap(stretch));
    }

    private String harm(Fault fault) {
        try {
            String what = fault.injection().inject(scene);
            scene.cluster().calm();
            return what;
        } catch (ChaosFailure | Await.TimedOut failure) {
            throw new ChaosFailure(fault + ": " + failure.getMessage(), failure);
        }
    }
}
