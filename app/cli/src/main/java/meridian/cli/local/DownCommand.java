package meridian.cli.local;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import meridian.command.Failure;
import meridian.command.Screen;
import picocli.CommandLine.Command;

@Command(
        description = "Stops this machine's nodes and keeps their data.",
        footer = {"", "Examples:", "  meridian down", "  meridian down --data /tmp/trial"})
public final class DownCommand extends LocalCommand implements Runnable {
    /** Added to the node's own graceful shutdown timeout. */
    private static final Duration GRACE = Duration.ofSeconds(5);

    private static final Duration KILL_MAX = Duration.ofSeconds(10);

    @Override
    public void run() {
        LocalCluster local = cluster.cluster();
        Map<LocalNode, ProcessHandle> running = new LinkedHashMap<>();
        local.nodes().forEach(node -> node.process().ifPresent(process -> running.put(node, process)));
        if (running.isEmpty()) {
            screen.print("No node runs in " + local.folder() + ".");
            return;
        }
        running.values().forEach(ProcessHandle::destroy);
        running.forEach((node, process) -> awaitEnd(node, process, screen));
        List<String> stopped = running.keySet().stream().map(LocalNode::id).toList();
        screen.print("Stopped " + String.join(", ", stopped) + ". The data stays in " + local.folder() + ".");
    }

    static void awaitEnd(LocalNode node, ProcessHandle process, Screen screen) {
        Duration limit = node.config().node().stopTimeout().plus(GRACE);
        if (!hasEnded(process, limit)) {
            screen.remark(node.id() + " (process " + process.pid() + ") did not stop within " + limit.toSeconds()
                    + " s and is killed. No acknowledged write is lost.");
            process.destroyForcibly();
            if (!hasEnded(process, KILL_MAX)) {
                throw new Failure("Process " + process.pid() + " of " + node.id() + " cannot be killed.");
            }
        }
    }

    private static boolean hasEnded(ProcessHandle process, Duration limit) {
        try {
            process.onExit().get(limit.toMillis(), TimeUnit.MILLISECONDS);
            return true;
        } catch (TimeoutException e) {
            return false;
        } catch (ExecutionException e) {
            throw new Failure("Cannot wait for process " + process.pid() + ": " + e.getMessage(), e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new Failure("Interrupted; the nodes were signaled to stop.", e);
        }
    }
}
