package meridian.bench.process;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import meridian.bench.BenchFailure;

/** One core for the server, and another one for all the rest: this process, the origin and the load. */
public final class Cores {
    private static final String SERVER = "0";
    private static final String REST = "1";
    private static final Duration WAIT_MAX = Duration.ofSeconds(10);

    private Cores() {}

    /** Pins this process to its core. Child processes inherit that. */
    public static void leaveOneToTheServer() {
        if (Runtime.getRuntime().availableProcessors() < 2) {
            throw new BenchFailure("A server is measured on a core of its own, and this machine has only one.");
        }
        String own = Long.toString(ProcessHandle.current().pid());
        ChildProcess.output(List.of("taskset", "--all-tasks", "--cpu-list", "--pid", REST, own), WAIT_MAX);
    }

    /** The command, pinned to the server's core. The process id stays the same. */
    public static List<String> ofServer(List<String> command) {
        List<String> pinned = new ArrayList<>(List.of("taskset", "--cpu-list", SERVER));
        pinned.addAll(command);
        return pinned;
    }
}
