package meridian.cli.local;

import com.fasterxml.jackson.databind.JsonNode;
import java.time.Duration;
import java.util.List;
import meridian.command.Failure;
import meridian.command.HttpJson;
import meridian.server.Json;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** Simulates a region failure with local nodes. */
public abstract class RegionCommand extends LocalCommand implements Runnable {
    private static final Duration RESPONSE_MAX = Duration.ofSeconds(10);
    private static final String DOWN = "is down until ./meridian up restarts it.";

    @Parameters(paramLabel = "REGION", description = "The region's name.")
    String region = "";

    /** Returns a description of the region's new state. */
    abstract String play(List<LocalNode> inside, List<LocalNode> outside);

    @Override
    public void run() {
        LocalCluster local = cluster.cluster();
        List<LocalNode> all = local.nodes();
        List<LocalNode> inside = all.stream()
                .filter(node -> node.config().node().region().equals(region))
                .toList();
        if (inside.isEmpty()) {
            throw new Failure(
                    all.isEmpty()
                            ? "There is no local cluster: start one with ./meridian up."
                            : "The local cluster has no node in " + region + ". Its regions are: "
                                    + String.join(", ", local.regions()) + ".");
        }
        screen.remark(region + " "
                + play(
                        inside,
                        all.stream().filter(node -> !inside.contains(node)).toList()));
    }

    private static void shape(List<LocalNode> inside, List<LocalNode> outside, boolean cut) {
        for (LocalNode here : inside) {
            for (LocalNode there : outside) {
                shape(here, there, cut);
                shape(there, here, cut);
            }
        }
    }

    private static void shape(LocalNode from, LocalNode to, boolean cut) {
        if (!from.config().links().shapingAllowed()) {
            throw new Failure("The links of " + from.id()
                    + " are unchanged: start a cluster with --round-trips, or set links.shaping-allowed.");
        }
        String url = "http://" + from.config().metrics().listen() + "/links";
        JsonNode request = Json.object().put("to", to.id()).put("cut", cut);
        if (from.isRunning() && !HttpJson.postAs(from.ownerSecret(), url, request, RESPONSE_MAX)) {
            throw new Failure(from.id() + " does not respond at " + url + ".");
        }
    }

    /** {@code region cut}. */
    @Command(
            description = "Simulates a network partition between a region of the local cluster and the others.",
            footer = {"", "Examples:", "  meridian region cut us"})
    public static final class Cut extends RegionCommand {
        @Override
        String play(List<LocalNode> inside, List<LocalNode> outside) {
            if (inside.stream().noneMatch(LocalNode::isRunning)) {
                throw new Failure("No node runs in " + region + ": start the cluster with ./meridian up.");
            }
            shape(inside, outside, true);
            return "is cut off; its nodes and their clients keep running.";
        }
    }

    /** {@code region heal}. */
    @Command(
            description = "Reconnects a region that was cut off.",
            footer = {"", "Examples:", "  meridian region heal us"})
    public static final class Heal extends RegionCommand {
        @Override
        String play(List<LocalNode> inside, List<LocalNode> outside) {
            shape(inside, outside, false);
            return inside.stream().anyMatch(LocalNode::isRunning) ? "is connected again." : DOWN;
        }
    }

    /** {@code region stop}. */
    @Command(
            description = "Kills the nodes of one region of the local cluster.",
            footer = {"", "Examples:", "  meridian region stop us"})
    public static final class Stop extends RegionCommand {
        @Override
        String play(List<LocalNode> inside, List<LocalNode> outside) {
            List<ProcessHandle> processes =
                    inside.stream().flatMap(node -> node.process().stream()).toList();
            processes.forEach(ProcessHandle::destroyForcibly);
            processes.forEach(process -> process.onExit().join());
            return DOWN;
        }
    }
}
