package meridian.bench.edge;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import meridian.bench.BenchFailure;
import meridian.bench.process.ChildProcess;

/** One core for the gateway, and another one for all the rest: this process, the origin and the load. */
final class Cores {
    private static final String GATEWAY = "0";
    private static final String REST = "1";
    private static final Duration WAIT_MAX = Duration.ofSeconds(10);

    private Cores() {}

    /** Pins this process to its core. Child processes inherit that. */
    static void leaveOneToTheGateway() {
        if (Runtime.getRuntime().availableProcessors() < 2) {
            throw new BenchFailure("A gateway is measured on a core of its own, and this machine has only one.");
        }
        String own = Long.toString(ProcessHandle.current().pid());
        ChildProcess.output(List.of("taskset", "--all-tasks", "--cpu-list", "--pid", REST, own), WAIT_MAX);
    }

    /** The command, pinned to the gateway's core. The process id stays the same. */
    static List<String> ofGateway(List<String> command) {
        List<String> pinned = new ArrayList<>(List.of("taskset", "--cpu-list", GATEWAY));
        pinned.addAll(command);
        return pinned;
    }
}
