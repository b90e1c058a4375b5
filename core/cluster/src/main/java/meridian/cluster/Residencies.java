package meridian.cluster;

import static meridian.server.Refusal.Code.REFUSED;
import static meridian.server.Refusal.Code.UNAVAILABLE;

import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import meridian.base.Clock;
import meridian.base.NodeId;
import meridian.server.ApplicationText;
import meridian.server.Refusal;
import meridian.store.GroupControl;

/** Stores the {@link ResidencyTable}, and answers from this node's copy of it. Only the methods that change or refresh it block. */
public final class Residencies implements AutoCloseable {
    private static final String STATE = "residencies";
    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    private final Cluster cluster;
    private final SystemState state;
    private final Clock clock;
    private final Rpc<Boolean, Boolean> changed;
    private final List<Runnable> listeners = new CopyOnWriteArrayList<>();
    private final Runnable unwatch;
    private volatile ResidencyTable table = ResidencyTable.EMPTY;

    Residencies(Cluster cluster, GroupControl group, Clock clock) {
        this.cluster = cluster;
        this.state = new SystemState(group, STATE);
        this.clock = clock;
        refresh();
        this.changed = cluster.rpc(Rpc.Spec.of("residencies-changed", Boolean.class, Boolean.class), _ -> {
            catchUp();
            return true;
        });
        this.unwatch = state.watch("", this::refresh);
    }

    private JsonRow<ResidencyTable.Entry> row(ResourceId id) {
        return new JsonRow<>(state, id.toString(), ResidencyTable.Entry.class);
    }

    private synchronized void refresh() {
        Map<ResourceId, ResidencyTable.Entry> entries = new TreeMap<>();
        new JsonRow<>(state, "", ResidencyTable.Entry.class)
                .below()
                .forEach((key, entry) -> entries.put(ResourceId.parse(key), entry));
        ResidencyTable next = new ResidencyTable(entries);
        if (!next.equals(table)) {
            table = next;
            listeners.forEach(Runnable::run);
        }
    }

    /** Waits until this node knows of all acknowledged changes. */
    public void catchUp() {
        state.catchUp();
        refresh();
    }

    public ResidencyTable table() {
        return table;
    }

    public Residency of(ResourceId id) {
        return table.of(id);
    }

    /** Adds a listener for changes. Unless it is slow, it has run on all reachable nodes when a change returns. */
    public void onChange(Runnable listener) {
        listeners.add(listener);
    }

    /** Returns whether this node may store the resource's content. */
    public boolean allowsHere(ResourceId id) {
        return of(id).allows(cluster.self());
    }

    /** Returns why this node must not pass the resource's content to or from a client. */
    public Optional<String> strictRefusal(ResourceId id) {
        Residency residency = of(id);
        return residency.strict() && !residency.allows(cluster.self())
                ? Optional.of("The residency of " + table.ownerOf(id) + " is strict: use a node in "
                        + residency.describe() + ".")
                : Optional.empty();
    }

    /** Throws the {@link #strictRefusal}, if there is one. */
    public void requireServable(ResourceId id) {
        strictRefusal(id).ifPresent(reason -> {
            throw new Refusal(REFUSED, reason);
        });
    }

    /**
     * Returns the text for a response to a client, or else the {@link #strictRefusal}. The result must not be stored.
     */
    public String show(ResourceId id, ApplicationText text) {
        return text.isEmpty() ? "" : strictRefusal(id).orElseGet(text::reveal);
    }

    /** Returns what this node's logs may say about a request: its key or object name, or only the resource if those must not be stored here. */
    public String loggable(ResourceId id, String detail) {
        return allowsHere(id) ? detail : table.ownerOf(id).toString();
    }

    /** Returns the nearest live node that a residency allows, for work that stores content. */
    public NodeId nodeFor(Residency residency) {
        return cluster.members().stream()
                .filter(member -> member.isAlive() && residency.allows(member.site()))
                .min(Comparator.comparing(ClusterMember::draining)
                        .thenComparing(member -> member.roundTrip().orElse(TIMEOUT)))
                .orElseThrow(() -> new Refusal(UNAVAILABLE, "No node in " + residency.describe() + " is reachable."))
                .node();
    }

    /**
     * Sets a resource's residency, and waits briefly until all nodes know it. A resource that never had one gets no entry.
     *
     * @param hasContent whether the resource exists already
     */
    public void set(ResourceId id, Residency residency, List<ResourceId> parts, boolean hasContent) {
        catchUp();
        if (residency.equals(of(id))) {
            return;
        }
        long moved = hasContent && !residency.regions().equals(of(id).regions())
                ? Math.max(clock.unixMillis(), table.lastMove() + 1)
                : table.find(id).map(ResidencyTable.Entry::movedMillis).orElse(0L);
        change(txn -> row(id).put(txn, new ResidencyTable.Entry(residency, parts, moved)));
    }

    /** Deletes the entry of a resource that has been deleted. The nodes still erase what its last change has left on them. */
    public void delete(ResourceId id) {
        ResidencyTable.Entry entry = table.entries().get(id);
        if (entry == null) {
            return;
        }
        JsonRow<ResidencyTable.Entry> deleted =
                row(ResidencyTable.DELETED.id(entry.residency().describe()));
        change(txn -> {
            row(id).delete(txn);
            if (entry.movedMillis()
                    > deleted.get(txn).map(ResidencyTable.Entry::movedMillis).orElse(0L)) {
                deleted.put(txn, new ResidencyTable.Entry(entry.residency(), List.of(), entry.movedMillis()));
            }
        });
    }

    private void change(Consumer<Table.Txn> work) {
        state.update(work);
        catchUp();
        var _ = changed.callAll(true, TIMEOUT).join();
    }

    @Override
    public void close() {
        unwatch.run();
    }
}
