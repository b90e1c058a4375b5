package meridian.console.cluster;

import com.fasterxml.jackson.databind.JsonNode;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Stream;
import meridian.base.Timestamp;
import meridian.component.ConsolePage;
import meridian.component.Formats;
import meridian.component.Problem;
import meridian.store.state.FeatureLevel;

/**
 * Finds what an operator should see to, by one rule for each kind of trouble. A rule says what is wrong, what that means, and
 * which command helps. One fault is told once: what follows from it is left out.
 */
final class Problems {
    private static final double STORE_WARNING = 0.8;
    private static final double STORE_CRITICAL = 0.95;
    private static final int OPEN_FILES_MIN = 4096;
    private static final double OPEN_FILES_WARNING = 0.8;
    private static final double DISK_WARNING = 0.1;
    private static final double DISK_CRITICAL = 0.03;
    private static final long CERTIFICATE_DAYS_WARNING = 30;
    private static final long CERTIFICATE_DAYS_CRITICAL = 7;

    /** Nodes that have just started are still connecting. */
    private static final Duration START = Duration.ofSeconds(30);

    private static final List<Function<ClusterView, Stream<Problem>>> RULES = List.of(
            Problems::regionCut,
            Problems::noMajority,
            Problems::noLeader,
            Problems::alarms,
            Problems::nodesDown,
            Problems::nodesSilent,
            Problems::linksMissing,
            Problems::storeNearlyFull,
            Problems::disksNearlyFull,
            Problems::certificatesEnd,
            Problems::fileLimits,
            Problems::versionsDiffer,
            Problems::upgradeUnfinished,
            Problems::portsOpen);

    private Problems() {}

    /** The worst first. */
    static List<Problem> in(ClusterView view, Map<String, ConsolePage> pages) {
        return Stream.concat(RULES.stream().flatMap(rule -> rule.apply(view)), new ComponentProblems(view, pages).all())
                .sorted(Comparator.comparing(Problem::severity))
                .toList();
    }

    private static Problem critical(String component, String title, String text, String page) {
        return Problem.critical(title, text).about(component, page);
    }

    private static Problem warning(String component, String title, String text, String page) {
        return Problem.warning(title, text).about(component, page);
    }

    /** The nodes that a simulated cut separates from this one. They run, so starting them would not help. */
    private static List<String> cutOff(ClusterView view) {
        return view.self()
                .facts()
                .path("links")
                .valueStream()
                .filter(link -> link.path("cut").asBoolean())
                .map(link -> link.path("peer").asText())
                .sorted()
                .toList();
    }

    private static Stream<Problem> regionCut(ClusterView view) {
        List<String> cut = cutOff(view);
        if (cut.isEmpty()) {
            return Stream.empty();
        }
        NodeView isolated =
                view.spare() < 0 ? view.self() : view.node(cut.getFirst()).orElseGet(view::self);
        String region = isolated.text("region").isEmpty() ? "REGION" : isolated.text("region");
        return Stream.of(critical(
                        "nodes",
                        view.seenFrom() + " is cut off from " + Formats.list(cut),
                        "The links were cut by meridian region cut.",
                        "regions")
                .with("meridian region heal " + region, "restores the links"));
    }

    private static Stream<Problem> noMajority(ClusterView view) {
        if (view.spare() >= 0 || view.members(false).isEmpty() || !cutOff(view).isEmpty()) {
            return Stream.empty();
        }
        int voters = view.members(false).size();
        List<String> missing = view.members(false).stream()
                .filter(id -> view.node(id).filter(NodeView::isUp).isEmpty())
                .toList();
        return Stream.of(critical(
                        "nodes",
                        "Nothing can be written: " + missing.size() + " of " + voters
                                + " nodes with a vote are missing",
                        "Of " + Formats.list(missing) + ", " + -view.spare()
                                + " must come back. Nothing that was acknowledged is lost; reads that may be old still"
                                + " work.",
                        "regions")
                .with("meridian up", "on their machines; starts them from their data"));
    }

    private static Stream<Problem> noLeader(ClusterView view) {
        return view.spare() >= 0
                        && view.self().isUp()
                        && view.self().text("leader").isEmpty()
                ? Stream.of(critical(
                                "nodes",
                                "Nobody leads, so writes wait",
                                "The nodes choose a leader, which takes a second or two. If it takes longer, they do"
                                        + " not reach each other.",
                                "regions")
                        .with("meridian status", "shows what each node of a machine sees"))
                : Stream.empty();
    }

    private static Stream<Problem> alarms(ClusterView view) {
        return view.self().facts().path("alarms").valueStream().map(alarm -> {
            String text = alarm.asText();
            String node = text.substring(text.lastIndexOf(' ') + 1);
            return text.startsWith("CORRUPT")
                    ? critical(
                                    "keys",
                                    "The data of " + node + " differ from those of the others",
                                    "Nothing is written until that is settled: give " + node
                                            + " the others' data, then clear the alarm with meridian alarm --clear.",
                                    "keys")
                            .with(
                                    "meridian up --rejoin " + node,
                                    "on its machine; deletes its data and gets the others'")
                    : critical(
                                    "keys",
                                    "The store is full, so nothing is written",
                                    "Only deletions go through. Forget old history with meridian compact, give the"
                                            + " space back with meridian defrag, then let writes in again:",
                                    "keys")
                            .with("meridian alarm --clear", "on any node, when there is room again");
        });
    }

    private static Stream<Problem> nodesDown(ClusterView view) {
        if (view.spare() < 0) {
            return Stream.empty();
        }
        return view.down().stream()
                .filter(node -> !cutOff(view).contains(node.id()))
                .map(node -> critical(
                                "nodes",
                                node.since() == 0
                                        ? node.id() + " is down"
                                        : node.id() + " has been down for "
                                                + Formats.duration(view.at() - node.since()),
                                "The others do its work. " + HealthSummary.canLose(view),
                                "regions?node=" + node.id())
                        .with(
                                "meridian up",
                                "on its machine; starts it from its data, unless it runs and is paused or cut off"));
    }

    private static Stream<Problem> nodesSilent(ClusterView view) {
        return view.nodes().stream()
                .filter(node ->
                        node.state() == NodeView.State.UNKNOWN && !cutOff(view).contains(node.id()))
                .map(node -> warning(
                                "nodes",
                                node.id() + " is not responding",
                                "It is connected but sends no status: it is overloaded, its disk hangs, or its console is off.",
                                "regions?node=" + node.id())
                        .with("meridian status", "on its machine; asks it directly"));
    }

    private static Stream<Problem> linksMissing(ClusterView view) {
        Set<String> known = new TreeSet<>();
        return view.up().stream()
                .filter(node -> node.number("uptimeMillis") > START.toMillis())
                .flatMap(node -> node.facts()
                        .path("links")
                        .valueStream()
                        .filter(link -> !link.path("connected").asBoolean())
                        .flatMap(link -> view.node(link.path("peer").asText()).stream())
                        .filter(peer -> peer.isUp() && peer.number("uptimeMillis") > START.toMillis())
                        .filter(peer -> known.add(Formats.list(
                                Stream.of(node.id(), peer.id()).sorted().toList())))
                        .map(peer -> linkMissing(view, node, peer)));
    }

    private static Problem linkMissing(ClusterView view, NodeView node, NodeView peer) {
        String address = view.self()
                .facts()
                .path("members")
                .valueStream()
                .filter(member -> member.path("id").asText().equals(peer.id()))
                .map(member -> member.path("peer").asText())
                .findFirst()
                .orElse("");
        return warning(
                        "nodes",
                        node.id() + " does not reach " + peer.id() + ", though both run",
                        "As long as a majority reaches each other, all goes on. Look at the network and firewalls"
                                + " between them.",
                        "regions?node=" + node.id())
                .with(
                        "nc -vz " + address.replaceFirst(":(\\d+)$", " $1"),
                        "on the machine of " + node.id() + "; tells whether a connection comes about");
    }

    private static Stream<Problem> storeNearlyFull(ClusterView view) {
        return view.up().stream()
                .filter(node -> share(node) >= STORE_WARNING)
                .max(Comparator.comparingDouble(Problems::share))
                .filter(_ -> view.self().facts().path("alarms").isEmpty())
                .map(node -> storeNearlyFull(view, node))
                .stream();
    }

    private static double share(NodeView node) {
        return (double) node.number("databaseBytes") / Math.max(1, node.number("quotaBytes"));
    }

    private static Problem storeNearlyFull(ClusterView view, NodeView node) {
        long bytes = node.number("databaseBytes");
        boolean isMostlyEmpty = 2 * node.number("databaseBytesInUse") < bytes;
        long yesterday =
                Timestamp.of(view.at() - Duration.ofDays(1).toMillis(), 0).bits();
        boolean isYesterdayKept = node.number("compacted") < yesterday;
        Problem problem = new Problem(
                share(node) >= STORE_CRITICAL ? Problem.Severity.CRITICAL : Problem.Severity.WARNING,
                "keys",
                "Keys fill " + Formats.percent(share(node)) + " of their space",
                Formats.bytes(bytes) + " of " + Formats.bytes(node.number("quotaBytes"))
                        + "; when it is full, writes are refused. "
                        + (isMostlyEmpty
                                ? "Most of it can be given back:"
                                : "Forget old history, then give the space back with meridian defrag:"),
                Optional.empty(),
                "keys");
        return isMostlyEmpty
                ? problem.with("meridian defrag", "for one node after the other; reads and writes go on")
                : problem.with(
                        "meridian compact" + (isYesterdayKept ? " " + yesterday : ""),
                        isYesterdayKept ? "forgets what was more than a day ago" : "forgets all but what holds now");
    }

    private static Stream<Problem> disksNearlyFull(ClusterView view) {
        return view.up().stream().flatMap(node -> {
            JsonNode disk = node.facts().path("disk");
            double free = disk.path("free").asDouble() / disk.path("total").asDouble(1);
            return disk.path("total").asLong() == 0 || free >= DISK_WARNING
                    ? Stream.empty()
                    : Stream.of(new Problem(
                                    free < DISK_CRITICAL ? Problem.Severity.CRITICAL : Problem.Severity.WARNING,
                                    "nodes",
                                    "The disk of " + node.id() + " is nearly full",
                                    Formats.bytes(disk.path("free").asLong()) + " of "
                                            + Formats.bytes(disk.path("total").asLong())
                                            + " are left. A node that cannot write its log ends.",
                                    Optional.empty(),
                                    "regions?node=" + node.id())
                            .with(
                                    "du -xh --max-depth 2 " + node.text("data"),
                                    "on its machine; shows what of it is Meridian's"));
        });
    }

    private static Stream<Problem> certificatesEnd(ClusterView view) {
        return view.up().stream()
                .filter(node -> node.facts().has("certificate"))
                .flatMap(node -> {
                    long days = node.facts().at("/certificate/daysLeft").asLong();
                    return days >= CERTIFICATE_DAYS_WARNING ? Stream.empty() : Stream.of(certificateEnds(node, days));
                });
    }

    private static Problem certificateEnds(NodeView node, long days) {
        return new Problem(
                        days < CERTIFICATE_DAYS_CRITICAL ? Problem.Severity.CRITICAL : Problem.Severity.WARNING,
                        "access",
                        days < 0
                                ? "A certificate of " + node.id() + " has ended"
                                : "A certificate of " + node.id() + " ends in " + Formats.count(days, "day"),
                        node.facts().at("/certificate/file").asText()
                                + ": from then on neither clients nor other nodes connect to it. The node takes a new"
                                + " file without a restart.",
                        Optional.empty(),
                        "access")
                .with(
                        "meridian cert node " + node.id(),
                        "where the cluster's authorities are, with its --hosts; makes a new one");
    }

    private static Stream<Problem> versionsDiffer(ClusterView view) {
        Set<String> versions = new TreeSet<>();
        view.up().forEach(node -> versions.add(node.text("version")));
        return versions.size() < 2
                ? Stream.empty()
                : Stream.of(warning(
                        "nodes",
                        "The nodes run " + versions.size() + " versions",
                        Formats.list(List.copyOf(versions))
                                + ": what is new in the latest works once all have it. Upgrade one after the other.",
                        "regions"));
    }

    private static Stream<Problem> fileLimits(ClusterView view) {
        return view.up().stream().flatMap(node -> {
            long open = node.facts().at("/files/open").asLong();
            long max = node.facts().at("/files/max").asLong(Long.MAX_VALUE);
            return max >= OPEN_FILES_MIN && open < OPEN_FILES_WARNING * max
                    ? Stream.empty()
                    : Stream.of(warning(
                                    "nodes",
                                    node.id() + " may open too few files",
                                    open + " of " + max + " are open. Each connection takes one.",
                                    "regions?node=" + node.id())
                            .with("systemctl edit meridian", "on its machine; raise LimitNOFILE, then restart"));
        });
    }

    private static Stream<Problem> upgradeUnfinished(ClusterView view) {
        long level = view.self().number("featureLevel");
        return level > FeatureLevel.FIRST
                        && view.nodes().stream()
                                .allMatch(node -> node.isUp() && node.number("featureLevelKnown") > level)
                ? Stream.of(warning(
                                "nodes",
                                "An upgrade is not finished",
                                "All nodes run the new version. Its new features wait, so that you can go back.",
                                "regions")
                        .with("meridian upgrade finish", "once; there is no way back after it"))
                : Stream.empty();
    }

    private static Stream<Problem> portsOpen(ClusterView view) {
        return view.up().stream()
                .filter(node -> !node.facts().path("openPorts").isEmpty())
                .map(node -> warning(
                                "access",
                                "Everybody who reaches " + node.id() + " can read along",
                                Formats.list(node.facts()
                                                .path("openPorts")
                                                .valueStream()
                                                .map(JsonNode::asText)
                                                .toList())
                                        + " can be reached from other machines without TLS, because"
                                        + " client.allow-insecure is set. Configure client.tls and take it out.",
                                "access")
                        .with("meridian cert init", "makes the certificates for it"));
    }
}
