package meridian.store.apply;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import meridian.base.Address;
import meridian.base.Bytes;
import meridian.raft.Position;
import meridian.raft.UnstartedMember;
import meridian.store.KeyValue;
import meridian.store.Store;
import meridian.store.rocks.Version;

/** The numbers of a {@link State} while an entry changes them. */
public final class StateCounters {
    /** Includes started members: their reservations are deleted when they are removed. */
    public static final int PLACES_MAX = 128;

    private final State before;
    private long revision;
    private long compacted;
    private long keys;
    private long written;
    private long dead;
    private long reclaimed;
    private long lastSession;
    private long quota;
    private String quotaNode;
    private final List<Store.Alarm> alarms;
    private List<UnstartedMember> unstarted;
    private int featureLevel;
    private CatalogueRows catalogue;
    private long[] deadAfter = new long[16];
    private int changes;

    public StateCounters(State before) {
        this.before = before;
        this.revision = before.revision();
        this.compacted = before.compacted();
        this.keys = before.keys();
        this.written = before.written();
        this.dead = before.dead();
        this.reclaimed = before.reclaimed();
        this.lastSession = before.lastSession();
        this.quota = before.quota();
        this.quotaNode = before.quotaNode();
        this.alarms = new ArrayList<>(before.alarms());
        this.unstarted = before.unstarted();
        this.featureLevel = before.featureLevel();
        this.catalogue = before.catalogue();
    }

    public State state(Position applied) {
        List<Store.Alarm> kept = alarms.equals(before.alarms()) ? before.alarms() : alarms;
        return new State(
                applied,
                revision,
                compacted,
                keys,
                written,
                dead,
                reclaimed,
                lastSession,
                quota,
                quotaNode,
                kept,
                unstarted,
                featureLevel,
                catalogue);
    }

    long revision() {
        return revision;
    }

    void raiseRevision(long to) {
        revision = Math.max(revision, to);
    }

    /** Raises the numbers that must not go back when this state replaces that of a merged shard. */
    public void continueAfter(State parent) {
        raiseRevision(parent.revision());
        raiseFeatureLevel(parent.featureLevel());
        compacted = Math.max(compacted, parent.compacted());
    }

    /** Drops what belongs to the group rather than to its keys. */
    public void leaveGroup() {
        lastSession = 0;
        setQuota("", 0);
        alarms.clear();
        unstarted = List.of();
    }

    /** Takes back the change from one version of a key to the next. */
    void undo(Optional<KeyValue> previous, Optional<KeyValue> next) {
        previous.ifPresent(version -> {
            dead -= State.sizeOf(version.key(), version.value());
            keys++;
        });
        next.ifPresent(version -> {
            written -= State.sizeOf(version.key(), version.value());
            keys--;
        });
    }

    /** One change was made at the revision. */
    void advance(long changedAt) {
        raiseRevision(changedAt);
        if (changes == deadAfter.length) {
            deadAfter = Arrays.copyOf(deadAfter, 2 * changes);
        }
        deadAfter[changes++] = dead;
    }

    void wrote(Version version, boolean isNew) {
        written += State.sizeOf(version);
        keys += isNew ? 1 : 0;
    }

    void deleted() {
        keys--;
    }

    void ended(Version version) {
        dead += State.sizeOf(version);
    }

    long dead() {
        return dead;
    }

    /** Restarts the numbering of {@link #deadAfter}, because the changes so far have been written. */
    void changesWritten() {
        changes = 0;
    }

    /** Returns what {@link #dead} was after the unwritten change of this number, from 0. */
    long deadAfter(int change) {
        return deadAfter[change];
    }

    long compacted() {
        return compacted;
    }

    long reclaimed() {
        return reclaimed;
    }

    void compact(long newCompacted, long newReclaimed) {
        compacted = newCompacted;
        reclaimed = newReclaimed;
    }

    long size() {
        return written - reclaimed;
    }

    /** An id that no session ever had. */
    long newSession(long atLeast) {
        lastSession = Math.max(atLeast, lastSession + 1);
        return lastSession;
    }

    long quota() {
        return quota;
    }

    String quotaNode() {
        return quotaNode;
    }

    void setQuota(String node, long bytes) {
        quotaNode = node;
        quota = bytes;
    }

    List<Store.Alarm> alarms() {
        return List.copyOf(alarms);
    }

    boolean hasAlarm(Store.Alarm.Kind kind) {
        for (Store.Alarm alarm : alarms) {
            if (alarm.kind() == kind) {
                return true;
            }
        }
        return false;
    }

    void raise(Store.Alarm alarm) {
        if (!alarms.contains(alarm)) {
            alarms.add(alarm);
        }
    }

    void clear(Store.Alarm alarm) {
        alarms.remove(alarm);
    }

    boolean changeCatalogue(long expectedVersion, Map<Bytes, Bytes> rows) {
        boolean unchanged = catalogue.version() == expectedVersion;
        if (unchanged) {
            catalogue = catalogue.with(rows);
        }
        return unchanged;
    }

    /** It never decreases: log entries are permanent. */
    int raiseFeatureLevel(int level) {
        featureLevel = Math.max(featureLevel, level);
        return featureLevel;
    }

    /** Without a change if there are too many already: they are written with every entry. */
    List<UnstartedMember> addMember(UnstartedMember member) {
        if (unstarted.size() < PLACES_MAX) {
            unstarted = Stream.concat(forgetMember(member.peer()).stream(), Stream.of(member))
                    .toList();
        }
        return unstarted;
    }

    List<UnstartedMember> forgetMember(Address peer) {
        unstarted =
                unstarted.stream().filter(member -> !member.peer().equals(peer)).toList();
        return unstarted;
    }
}
