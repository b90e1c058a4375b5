package meridian.chaos.fault;

import java.time.Duration;
import java.util.List;
import meridian.chaos.FaultContext;
import meridian.chaos.NodeProcess;
import meridian.chaos.base.Threads;
import meridian.chaos.host.Command;
import meridian.testkit.Await;

/** Faults that hit a workload's work while it is in progress. The workload says where that is. */
enum WorkFault implements Injection {
    KILL_NODE,
    PAUSE_NODE,
    CUT_NODE,
    KILL_WORKERS,
    CUT_AND_KILL_WORKERS,

    /** The node is paused too, or it would kill its workers. They wake up before it, beside their successors. */
    PAUSE_WORKERS;

    private static final Duration WORKERS_ALONE = Duration.ofSeconds(5);

    @Override
    public String inject(FaultContext scene) {
        NodeProcess busy = scene.awaitBusyNode();
        List<NodeProcess> others = scene.cluster().others(busy);
        List<ProcessHandle> paused = this == PAUSE_WORKERS ? awaitWorkers(List.of(busy)) : List.of();
        switch (this) {
            case KILL_NODE -> busy.kill();
            case PAUSE_NODE, PAUSE_WORKERS -> {
                signal("-STOP", paused);
                busy.pause();
            }
            case CUT_NODE, CUT_AND_KILL_WORKERS ->
                others.forEach(other -> {
                    scene.cluster().cut(busy, other);
                    scene.cluster().cut(other, busy);
                });
            case KILL_WORKERS -> {
                return killWorkers(scene) + "; " + scene.awaitFailover(scene.nodes());
            }
        }
        String result = busy.id() + "; " + scene.awaitFailover(others);
        Threads.sleep(scene.hold());
        if (this == CUT_AND_KILL_WORKERS) {
            result += "; " + killWorkers(scene);
        }
        if (this == CUT_AND_KILL_WORKERS || this == PAUSE_WORKERS) {
            signal("-CONT", paused);
            Threads.sleep(WORKERS_ALONE);
        }
        return result;
    }

    private static String killWorkers(FaultContext scene) {
        List<ProcessHandle> workers = awaitWorkers(scene.nodes());
        workers.forEach(ProcessHandle::destroyForcibly);
        return "workers killed: " + workers.size();
    }

    private static List<ProcessHandle> awaitWorkers(List<NodeProcess> nodes) {
        return Await.await(
                "a worker of telemetry or of a pipeline runs",
                () -> nodes.stream().flatMap(node -> node.workers().stream()).toList(),
                found -> !found.isEmpty());
    }

    private static void signal(String name, List<ProcessHandle> processes) {
        processes.forEach(
                each -> Command.of("kill", name, Long.toString(each.pid())).run());
    }
}
