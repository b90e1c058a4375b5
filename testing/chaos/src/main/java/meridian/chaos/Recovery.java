package meridian.chaos;

import java.time.Duration;
import java.util.List;
import meridian.chaos.fault.Outage;
import meridian.chaos.load.Timeline;
import meridian.chaos.load.Workload;
import meridian.testkit.Await;

/**
 * Liveness check after the faults: every node must become ready and accept writes, and every client must make progress.
 */
final class Recovery {
    private static final Duration PROGRESS_MAX = Duration.ofSeconds(60);
    private static final Duration ALL_MAX = Duration.ofMinutes(3);
    /** This many further responses count as progress. */
    private static final long PROGRESS = 5;

    private final ProcessCluster cluster;
    private final List<Workload> workloads;
    private final Timeline timeline;

    Recovery(ProcessCluster cluster, List<Workload> workloads, Timeline timeline) {
        this.cluster = cluster;
        this.workloads = workloads;
        this.timeline = timeline;
    }

    /** Returns after recovery; throws on timeout. */
    void require() {
        Duration begin = timeline.now();
        cluster.calm();
        cluster.nodes().forEach(node -> Outage.measure(List.of(node)));
        for (Workload workload : workloads) {
            long before = workload.count().operations();
            Await.until(
                    workload.name() + " makes progress",
                    PROGRESS_MAX,
                    () -> workload.count().operations() >= before + PROGRESS);
        }
        Duration took = timeline.now().minus(begin);
        if (took.compareTo(ALL_MAX) > 0) {
            throw new AssertionError("it took " + took.toSeconds() + " s, more than " + ALL_MAX.toSeconds() + " s");
        }
    }
}
