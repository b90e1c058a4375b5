package meridian.console.cluster;

import com.fasterxml.jackson.databind.JsonNode;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import meridian.base.Formats;
import meridian.base.Timestamp;
import meridian.component.ConsolePage;
import meridian.component.Problem;
import meridian.store.log.FeatureLevel;

/**
 * Problem detection, with one rule per kind of failure. A rule reports the fault, its impact and the command that
 * helps. Each fault is reported once, without its consequences.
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
            Problems::portsOpen,
            Problems::sandboxGaps);

    private Problems() {}

    /** Returns the cluster's problems, the worst first. */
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

    /** Returns the nodes that a simulated cut separates from this one. They run, so starting them would not help. */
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
                .filter(id -> view.votersUp().stream().map(NodeView::id).noneMatch(id::equals))
                .toList();
        return Stream.of(critical(
                        "nodes",
                        "Writes are unavailable: " + missing.size() + " of " + voters + " voters are missing",
                        "Of " + Formats.list(missing) + ", " + -view.spare()
                                + " must come back. No acknowledged write is lost; stale reads still work.",
                        "regions")
                .with("meridian up", "on their machines; starts them from their data"));
    }

    private static Stream<Problem> noLeader(ClusterView view) {
        return view.spare() >= 0
                        && view.self().isUp()
                        && view.self().text("leader").isEmpty()
                ? Stream.of(critical(
                                "nodes",
                                "There is no leader, so writes are blocked",
                                "An election takes a second or two. If it takes longer, the nodes cannot reach each other.",
                                "regions")
                        .with("meridian status", "shows each local node's view"))
                : Stream.empty();
    }

    private static Stream<Problem> alarms(ClusterView view) {
        JsonNode corrupt = view.self().facts().path("corruptNodes");
        boolean isFull = view.self().facts().path("alarms").size() > corrupt.size();
        return Stream.concat(
                corrupt.valueStream().map(node -> corrupt(node.asText())),
                isFull ? Stream.of(storeFull()) : Stream.empty());
    }

    private static Problem corrupt(String node) {
        return critical(
                        "keys",
                        "The data of " + node + " differ from those of the others",
                        "Writes are blocked until this is fixed: resync " + node
                                + " from the other nodes, then clear the alarm with meridian alarm --clear.",
                        "keys")
                .with(
                        "meridian up --rejoin " + node,
                        "on its machine; deletes its data and resyncs from the other nodes");
    }

    private static Problem storeFull() {
        return critical(
                        "keys",
                        "The store is full, so writes are refused",
                        "Only deletions are accepted. Compact old history with meridian compact, free the space with meridian defrag, then clear the alarm:",
                        "keys")
                .with("meridian alarm --clear", "on any node, once space is free");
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
                                "The other nodes have taken over. " + HealthSummary.canLose(view),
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
                        .with("meridian status", "on its machine; queries it directly"));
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
                        "The cluster works as long as a majority is connected. Check the network and firewalls between them.",
                        "regions?node=" + node.id())
                .with(
                        "nc -vz " + address.replaceFirst(":(\\d+)$", " $1"),
                        "on the machine of " + node.id() + "; tests the connection");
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
        // 0 for none, also until the first leader has replicated it.
        long quota = node.number("quotaBytes");
        return quota == 0 ? 0 : (double) node.number("databaseBytes") / quota;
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
                "Keys fill " + Formats.percent(share(node)) + " of the quota",
                Formats.bytes(bytes) + " of " + Formats.bytes(node.number("quotaBytes"))
                        + "; when it is full, writes are refused. "
                        + (isMostlyEmpty
                                ? "Most of it can be reclaimed:"
                                : "Compact old history, then free the space with meridian defrag:"),
                Optional.empty(),
                "keys");
        return isMostlyEmpty
                ? problem.with("meridian defrag", "one node at a time; reads and writes continue")
                : problem.with(
                        "meridian compact" + (isYesterdayKept ? " " + yesterday : ""),
                        isYesterdayKept ? "discards history older than a day" : "discards all history");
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
                                            + " are left. A node that cannot write its log exits."
                                            + largestFolders(node, disk),
                                    Optional.empty(),
                                    "regions?node=" + node.id())
                            .with(
                                    "du -xh --max-depth 2 " + node.text("data"),
                                    "on its machine; shows Meridian's disk usage"));
        });
    }

    private static String largestFolders(NodeView node, JsonNode disk) {
        List<String> folders = node.facts()
                .path("largestFolders")
                .valueStream()
                .map(folder -> folder.path("path").asText() + " ("
                        + Formats.bytes(folder.path("bytes").asLong()) + ")")
                .toList();
        long used = disk.path("total").asLong() - disk.path("free").asLong();
        return folders.isEmpty()
                ? ""
                : " Of " + Formats.bytes(used) + " in use, Meridian's largest folders are " + Formats.list(folders)
                        + ".";
    }

    private static Stream<Problem> certificatesEnd(ClusterView view) {
        return view.up().stream()
                .filter(node -> node.facts().has("certificate"))
                .flatMap(node -> {
                    long days = node.facts().at("/certificate/daysLeft").asLong();
                    return days >= CERTIFICATE_DAYS_WARNING
                            ? Stream.empty()
                            : Stream.of(certificateExpires(node, days));
                });
    }

    private static Problem certificateExpires(NodeView node, long days) {
        return new Problem(
                        days < CERTIFICATE_DAYS_CRITICAL ? Problem.Severity.CRITICAL : Problem.Severity.WARNING,
                        "access",
                        days < 0
                                ? "A certificate of " + node.id() + " has expired"
                                : "A certificate of " + node.id() + " expires in " + Formats.count(days, "day"),
                        node.facts().at("/certificate/file").asText()
                                + ": after that, neither clients nor peers can connect to it. The node reloads a new file without a restart.",
                        Optional.empty(),
                        "access")
                .with(
                        "meridian cert node " + node.id(),
                        "on the machine with the cluster's CAs, with its --hosts; issues a new certificate");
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
                                + ": new features work once all run the latest. Upgrade one node at a time.",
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
                                    node.id() + " has a low open-file limit",
                                    open + " of " + max + " are open. Each connection takes one.",
                                    "regions?node=" + node.id())
                            .with("systemctl edit meridian", "on its machine; raise LimitNOFILE, then restart"));
        });
    }

    private static Stream<Problem> upgradeUnfinished(ClusterView view) {
        long level = view.self().number("featureLevel");
        return level > FeatureLevel.UNSET
                        && view.nodes().stream()
                                .allMatch(node -> node.isUp() && node.number("featureLevelKnown") > level)
                ? Stream.of(warning(
                                "nodes",
                                "An upgrade is not finished",
                                "All nodes run the new version. Its new features are disabled, so you can still roll back.",
                                "regions")
                        .with("meridian upgrade finish", "once; cannot be undone"))
                : Stream.empty();
    }

    private static Stream<Problem> portsOpen(ClusterView view) {
        return view.up().stream()
                .filter(node -> !node.facts().path("openPorts").isEmpty())
                .map(node -> warning(
                                "access",
                                "Anyone who can reach " + node.id() + " can read the traffic",
                                Formats.list(node.facts()
                                                .path("openPorts")
                                                .valueStream()
                                                .map(JsonNode::asText)
                                                .toList())
                                        + " can be reached from other machines without TLS, because node.allow-insecure is set. Configure client.tls and remove that setting.",
                                "access")
                        .with("meridian cert init", "creates the certificates"));
    }

    private static Stream<Problem> sandboxGaps(ClusterView view) {
        Map<String, List<String>> nodesByGaps = view.up().stream()
                .filter(node -> !node.facts().path("sandboxGaps").isEmpty())
                .collect(Collectors.groupingBy(
                        node -> node.facts()
                                .path("sandboxGaps")
                                .valueStream()
                                .map(JsonNode::asText)
                                .collect(Collectors.joining("; ")),
                        TreeMap::new,
                        Collectors.mapping(NodeView::id, Collectors.toList())));
        return nodesByGaps.entrySet().stream()
                .map(each -> Problem.advice(
                                "Child processes on " + Formats.list(each.getValue()) + " are not fully confined",
                                "Not restricted: " + each.getKey() + ".")
                        .about("access", "access"));
    }
}
