package meridian.cache.region;

import java.util.Arrays;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import meridian.base.Bytes;
import meridian.base.HybridClock;
import meridian.base.Timestamp;
import meridian.cache.data.Collection;
import meridian.cache.data.Keyspace;
import meridian.cache.data.UndoLog;
import meridian.cache.data.ValueCodec;
import meridian.cache.engine.Cache;
import meridian.cache.engine.ChangeListener;
import meridian.cache.engine.Command;
import meridian.cache.engine.CommandError;
import meridian.cache.engine.Database;
import org.jspecify.annotations.Nullable;

/**
 * One region's replica of a shard, while this node is its primary: keeps CRDT states and visible values in sync. Used
 * by the shard's thread.
 */
final class RegionReplica implements ChangeListener {
    private static final Set<String> DELETIONS = Set.of("del", "unlink", "getdel");
    private static final int SWEPT_AT_ONCE = 2000;

    /** Tombstones may take about a quarter of the memory. */
    private static final int MEMORY_PER_TOMBSTONE = 512;

    private final Cache cache;
    private final States states;
    private final Projection projection;
    private final Regions regions;
    private final String region;
    private final HybridClock clock;
    private final long writer;
    private final BiConsumer<Delta, String> news;
    private final Map<Key, Set<String>> changed = new LinkedHashMap<>();
    private final Set<Key> expired = new LinkedHashSet<>();
    private States.Scan sweep;

    /** @param news gets each change, and the region that it came from */
    RegionReplica(Cache cache, States states, Regions regions, String region, BiConsumer<Delta, String> news) {
        this.cache = cache;
        this.states = states;
        this.projection = new Projection(cache, states);
        this.regions = regions;
        this.region = region;
        this.clock = new HybridClock(cache::now);
        this.writer = cache.randomness().nextLong() >>> Short.SIZE | 1;
        this.news = (delta, from) -> UndoLog.onCommit(() -> news.accept(delta, from));
        this.sweep = states.scan();
    }

    /** Unique for each primary. */
    long writer() {
        return writer;
    }

    @Override
    public void admit(Command command) {
        changed.clear();
        if (regions.mode() == Regions.Mode.HOME
                && !regions.home().equals(region)
                && !DELETIONS.contains(command.name())) {
            throw new CommandError(
                    "READONLY this region has a read-only replica of the cache: write in " + regions.home());
        }
        if (regions.shareValues() && command.name().equals("swapdb")) {
            throw new CommandError("ERR databases cannot be swapped where regions share them");
        }
    }

    @Override
    public void changed(Database database, byte[] key, String event) {
        if (!regions.shareValues() || event.equals("evicted") || event.equals("hexpired")) {
            return;
        }
        if (event.equals("expired")) {
            expired.add(new Key(database, key));
        } else {
            changed.computeIfAbsent(new Key(database, key), _ -> new HashSet<>())
                    .add(event);
        }
    }

    @Override
    public void wrote(Database database, Command command, byte[][] args) {
        if (DELETIONS.contains(command.name())) {
            // Also keys that do not exist here: another region may have them.
            Arrays.stream(command.keys().find(args)).forEach(place -> remove(new Key(database, args[place])));
        } else if (regions.shareValues() && command.name().startsWith("flush")) {
            for (States.Scan scan = states.scan(); scan.hasMore(); ) {
                scan.next(SWEPT_AT_ONCE).stream()
                        .filter(key -> cache.database(key.database()).keys().size() == 0)
                        .forEach(this::remove);
            }
        } else {
            if (regions.shareValues() && command.group() == Command.Group.STREAM) {
                Arrays.stream(command.keys().find(args)).forEach(place -> compareStream(database, args[place]));
            }
            new LinkedHashMap<>(changed).forEach((key, events) -> record(key, command, args, events));
        }
    }

    /** Consumer group changes cause no notification. */
    private void compareStream(Database database, byte[] key) {
        long address = database.keys().find(key);
        if (address != Keyspace.NONE
                && !Objects.equals(
                        Bytes.wrap(ValueCodec.write(database.keys(), address)),
                        states.head(new Key(database, key)).whole().value())) {
            changed(database, key, "xgroup");
        }
    }

    private void record(Key key, Command command, byte[][] args, Set<String> events) {
        boolean ended = expire(key);
        KeyHeader head = states.head(key);
        // Another region's writes after the key's expiry survive, and the command has not seen them.
        boolean survivors = ended && head.whole().stamp().isBefore(head.last().stamp());
        write(new LocalWrite(cache, states, key, head, stampBehind(head)).delta(command, args, events));
        if (survivors) {
            projection.rebuild(key);
        }
    }

    /** In all regions, or they would diverge permanently. */
    @Override
    public void evicted(Database database, byte[] key) {
        if (regions.shareValues()) {
            remove(new Key(database, key));
        }
    }

    private void remove(Key key) {
        if (key.name().length() <= Keyspace.KEY_BYTES_MAX) {
            write(new Delta(
                    key, KeyHeader.tombstone(stampBehind(states.head(key).at(cache.now()))), Map.of()));
        }
    }

    private WriteTimestamp stampBehind(KeyHeader head) {
        clock.observe(head.newest());
        return new WriteTimestamp(clock.next().bits(), writer);
    }

    /** Returns whether anything has changed. */
    private boolean write(Delta delta) {
        Optional<Delta> merged = states.merge(delta);
        merged.ifPresent(each -> news.accept(each, region));
        return merged.isPresent();
    }

    /** Returns whether the key's state has just expired. */
    private boolean expire(Key key) {
        return write(new Delta(key, KeyHeader.UNWRITTEN, Map.of()));
    }

    private void settle(Key key) {
        if (expire(key)) {
            projection.rebuild(key);
        }
    }

    void receive(Delta delta, String from) {
        cache.freeCapacity();
        settle(delta.key());
        KeyHeader before = states.head(delta.key());
        clock.observe(delta.head().newest());
        states.merge(delta).ifPresent(merged -> {
            projection.update(before, merged);
            // An expiry in transit is news to the sender too.
            news.accept(merged, merged.head().equals(before.merge(delta.head())) ? from : region);
        });
    }

    /**
     * Called several times a second. Returns how many tombstones were dropped early for lack of memory.
     *
     * @param before tombstones older than this, in Unix milliseconds, may be dropped…
     * @param known …if all regions have their key's full state
     */
    int sweep(long before, Predicate<Key> known) {
        List.copyOf(expired).forEach(this::settle);
        expired.clear();
        changed.clear();
        long values = regions.shareValues()
                ? cache.databases().stream()
                        .mapToLong(each -> each.keys().size())
                        .sum()
                : 0;
        boolean tooMany = states.size() - values > cache.settings().memory() / MEMORY_PER_TOMBSTONE;
        sweep = sweep.hasMore() ? sweep : states.scan();
        int early = 0;
        for (Key key : sweep.next(SWEPT_AT_ONCE)) {
            Keyspace keys = cache.database(key.database()).keys();
            long address = regions.shareValues() ? keys.find(key.bytes()) : Keyspace.NONE;
            if (address == Keyspace.NONE) {
                boolean settled = known.test(key) && states.head(key).newest().unixMillis() < before;
                if (settled || tooMany) {
                    states.forget(key);
                    early += settled ? 0 : 1;
                }
            } else if (hasManyTombstones(key, keys.collection(address)) && known.test(key)) {
                sweepFields(key, before);
            }
        }
        return early;
    }

    private boolean hasManyTombstones(Key key, @Nullable Collection value) {
        return value != null && states.fieldCount(key) > value.size() + value.size() / 4;
    }

    private void sweepFields(Key key, long before) {
        for (Bytes name : states.names(key)) {
            Register field = states.field(key, name);
            if (RegisterLayout.HASH.shown(field, before).isEmpty()
                    && new Timestamp(field.stamp().time()).unixMillis() < before) {
                states.put(key, name, Register.UNWRITTEN);
            }
        }
    }
}
