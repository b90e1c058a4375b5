package meridian.component;

import static meridian.server.Refusal.Code.REFUSED;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import meridian.api.Endpoints;
import meridian.base.Disk;
import meridian.base.Formats;
import meridian.base.LruMap;
import meridian.cluster.Cluster;
import meridian.cluster.Job;
import meridian.cluster.Jobs;
import meridian.cluster.Rpc;
import meridian.command.ApiCall;
import meridian.component.CrashRecords.Crashes;
import meridian.server.Refusal;
import meridian.server.Tasks;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a stored item that crashes nodes from crashing all of them, and from doing so again after each restart. An item
 * that was being started during two crashes is quarantined: no node starts it until root releases it.
 *
 * <p>The name of an item includes its version, as in {@code jobs/shop.report@3}, so a corrected one starts as usual.
 * Each node keeps its own crashes on its disk, and repeats them to the others. So this needs no majority, which two
 * crashes may have taken.
 */
public final class Quarantine implements RunningComponent {
    /** The name of its status, and of its folder in the data folder. */
    public static final String NAME = "quarantine";

    public static final ApiCall<ApiCall.None, Entry[]> LIST = ApiCall.of(
            "GET quarantine",
            "Lists the items that are not started, because nodes crashed while starting them.",
            Entry[].class);
    public static final ApiCall<String, Boolean> RELEASE = ApiCall.named(
            "POST quarantine/{name}/release", "Lets the nodes start a quarantined item again.", Boolean.class);

    private static final Logger LOG = LoggerFactory.getLogger(Quarantine.class);
    private static final int CRASHES_MAX = 2;
    private static final int SURVIVED_KEPT = 10_000;

    /** A report that withdraws the last crash is repeated, in case that a node has missed it. */
    private static final int EMPTY_REPORTS_MAX = 30;

    private static final Duration REPORT_INTERVAL = Duration.ofSeconds(1);
    private static final Duration TIMEOUT = Duration.ofSeconds(2);

    private final String self;
    private final CrashRecords records;
    private final Rpc<Report, String[]> reports;
    private final Rpc<String, Boolean> releases;
    private final Job reporting;
    private final List<Runnable> listeners = new CopyOnWriteArrayList<>();

    private final Map<String, Crashes> own;
    /** Holds the last report of each other node, also while that is down. */
    private final Map<String, Map<String, Crashes>> others = new HashMap<>();
    /** Counts the starts of each item that are in progress. */
    private final Map<String, Integer> starting = new HashMap<>();
    /** Has the items that this node has started without a crash as its keys. */
    private final Map<String, Boolean> survived = new LruMap<>(SURVIVED_KEPT);

    private int emptyReports;

    /** Says whose crashes count together. */
    public enum Scope {
        /** Those of all nodes do, for an item that moves to another node after a crash. */
        CLUSTER,
        /** Each node counts its own, for an item that all nodes start at the same time. */
        NODE
    }

    /** @param nodes those that have crashed */
    public record Entry(String name, List<String> nodes) {}

    /** Tells the other nodes of a node's crashes, by item. They reply with those of the items that they have survived. */
    private record Report(String node, Map<String, Crashes> crashes) {}

    /** Ends a start that the node has survived, whether or not the item runs. Further calls do nothing. */
    public interface Start extends AutoCloseable {
        @Override
        void close();
    }

    public Quarantine(Cluster cluster, Jobs jobs, Disk disk, Path dataFolder) {
        this.self = cluster.self().node().name();
        this.records = new CrashRecords(disk, dataFolder.resolve(NAME));
        this.own = records.read();
        own.forEach((item, crashes) ->
                LOG.warn("This node has crashed while starting {} (crashes: {})", item, crashes.count()));
        this.reports = cluster.rpc(Rpc.Spec.of("quarantine-report", Report.class, String[].class), this::receive);
        this.releases = cluster.rpc(Rpc.Spec.of("quarantine-release", String.class, Boolean.class), this::releaseHere);
        this.reporting = jobs.every("report", REPORT_INTERVAL, this::report);
    }

    /** Adds its endpoints and its metric. */
    public void register(NodeContext node) {
        Endpoints api = node.api().forRoot();
        api.local(LIST, (_, _) -> entries().toArray(Entry[]::new));
        api.local(RELEASE, (request, item) -> request.audited("Quarantine/release", item, () -> release(item)));
        node.metrics()
                .observe(() -> this)
                .gauge(
                        "meridian.quarantine.items",
                        "Items that are not started, because nodes crashed while starting them",
                        each -> each.entries().size());
    }

    /**
     * Notes that this node begins to start an item. The start should not include a long wait, during which the node may
     * crash for another reason.
     *
     * @throws Refusal if the item is quarantined
     */
    public synchronized Start begin(String item, Scope scope) {
        Refusal.unless(
                !contains(item),
                REFUSED,
                item
                        + " is quarantined, because nodes have crashed twice while starting it: deploy another version, or see `meridian quarantine --help`");
        if (starting.merge(item, 1, Integer::sum) == 1) {
            records.write(item, new Crashes(isSuspect(item) ? CRASHES_MAX : 1, scope));
        }
        AtomicBoolean ended = new AtomicBoolean();
        return () -> {
            if (!ended.getAndSet(true)) {
                end(item);
            }
        };
    }

    private synchronized void end(String item) {
        starting.computeIfPresent(item, (_, count) -> count == 1 ? null : count - 1);
        if (!starting.containsKey(item)) {
            records.delete(item);
            own.remove(item);
            survived.put(item, true);
        }
    }

    /** Returns whether this node's last start of the item has ended in a crash. */
    public synchronized boolean isSuspect(String item) {
        return own.containsKey(item);
    }

    /** Returns whether this node refuses to start the item. */
    public synchronized boolean contains(String item) {
        Crashes here = own.get(item);
        int inCluster = crashesOf(item).values().stream()
                .filter(each -> each.scope() == Scope.CLUSTER)
                .mapToInt(Crashes::count)
                .sum();
        return inCluster >= CRASHES_MAX || (here != null && here.count() >= CRASHES_MAX);
    }

    /** Returns the item's crashes by node. */
    private Map<String, Crashes> crashesOf(String item) {
        Map<String, Map<String, Crashes>> all = new HashMap<>(others);
        all.put(self, own);
        Map<String, Crashes> found = new TreeMap<>();
        all.forEach((node, crashes) -> found.compute(node, (_, _) -> crashes.get(item)));
        return found;
    }

    /** Returns the items that any node refuses to start. */
    private synchronized List<Entry> entries() {
        Set<String> items = new TreeSet<>(own.keySet());
        others.values().forEach(crashes -> items.addAll(crashes.keySet()));
        List<Entry> entries = new ArrayList<>();
        for (String item : items) {
            Map<String, Crashes> crashes = crashesOf(item);
            if (contains(item) || crashes.values().stream().anyMatch(each -> each.count() >= CRASHES_MAX)) {
                entries.add(new Entry(item, List.copyOf(crashes.keySet())));
            }
        }
        return entries;
    }

    /** Calls the listener after root has released an item. */
    public void onRelease(Runnable listener) {
        listeners.add(listener);
    }

    private void report() {
        Map<String, Crashes> crashes;
        synchronized (this) {
            crashes = Map.copyOf(own);
        }
        reports.callAll(new Report(self, crashes), TIMEOUT).join().values().forEach(this::blameOnlyThisNode);
        // Crashes are added only when the node starts, so there will be no more to report.
        if (crashes.isEmpty() && ++emptyReports == EMPTY_REPORTS_MAX) {
            reporting.cancel();
        }
    }

    /** Another node has started these items, so a crash of this one says nothing about the others. */
    private synchronized void blameOnlyThisNode(String[] items) {
        for (String item : items) {
            own.computeIfPresent(item, (_, crashes) -> new Crashes(crashes.count(), Scope.NODE));
        }
    }

    private synchronized String[] receive(Report report) {
        if (!report.node.equals(self)) {
            others.put(report.node, new HashMap<>(report.crashes));
        }
        return report.crashes.keySet().stream().filter(survived::containsKey).toArray(String[]::new);
    }

    private boolean release(String item) {
        if (!releases.callAll(item, TIMEOUT).join().containsValue(true)) {
            throw Refusal.notFound("quarantined item", item);
        }
        return true;
    }

    /** Returns whether this node has known of a crash. */
    private boolean releaseHere(String item) {
        boolean wasKnown;
        synchronized (this) {
            wasKnown = !crashesOf(item).isEmpty();
            records.delete(item);
            own.remove(item);
            others.values().forEach(crashes -> crashes.remove(item));
        }
        listeners.forEach(Tasks::run);
        return wasKnown;
    }

    /** This needs no login, so it names no item. {@code meridian status} adds their names for root. */
    @Override
    public Optional<ComponentStatus> status() {
        int count = entries().size();
        if (count == 0) {
            return Optional.empty();
        }
        String summary = Formats.count(count, "item") + " in quarantine";
        return Optional.of(new ComponentStatus(ComponentStatus.State.READY, summary)
                .with(Problem.warning(
                                "The cluster has " + summary,
                                "Nodes have crashed twice while starting a service, a job, a pipeline or routes, and no longer start that version.")
                        .with("meridian quarantine list", "Shows which.")));
    }

    /** A start that an orderly stop interrupts is no crash. */
    @Override
    public void close() {
        reporting.close();
        synchronized (this) {
            for (String item : starting.keySet()) {
                records.delete(item);
            }
        }
    }
}
