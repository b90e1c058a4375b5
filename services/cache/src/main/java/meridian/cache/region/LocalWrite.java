package meridian.cache.region;

import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import meridian.base.Bytes;
import meridian.cache.data.Collection;
import meridian.cache.data.Keyspace;
import meridian.cache.data.ValueCodec;
import meridian.cache.engine.Cache;
import meridian.cache.engine.Command;
import org.jspecify.annotations.Nullable;

/** Derives the delta of a local command by comparing a key's visible value with its state. */
final class LocalWrite {
    private static final Set<String> EXPIRY = Set.of("expire", "persist");
    private static final Set<String> INCREMENTS =
            Set.of("incr", "decr", "incrby", "decrby", "incrbyfloat", "hincrby", "hincrbyfloat", "zincrby");

    /** They change only fields named in their arguments. For other commands all fields are compared. */
    private static final Set<String> NAMING = Set.of(
            "hset",
            "hmset",
            "hsetnx",
            "hdel",
            "hincrby",
            "hincrbyfloat",
            "hexpire",
            "hpexpire",
            "hexpireat",
            "hpexpireat",
            "hpersist",
            "hsetex",
            "hgetex",
            "sadd",
            "srem",
            "smove",
            "zadd",
            "zrem",
            "zincrby",
            "geoadd");

    private static final Set<Command.Group> BY_FIELD =
            EnumSet.of(Command.Group.HASH, Command.Group.SET, Command.Group.SORTED_SET, Command.Group.GEO);

    private final States states;
    private final Key key;
    private final KeyHeader head;
    private final WriteTimestamp stamp;
    private final long now;
    private final Keyspace keys;
    private final long address;
    private final @Nullable Collection collection;

    LocalWrite(Cache cache, States states, Key key, KeyHeader head, WriteTimestamp stamp) {
        this.states = states;
        this.key = key;
        this.head = head;
        this.stamp = stamp;
        this.now = cache.now();
        this.keys = cache.database(key.database()).keys();
        this.address = keys.find(key.bytes());
        this.collection = address == Keyspace.NONE ? null : keys.collection(address);
    }

    /** @param events the key's keyspace notifications */
    Delta delta(Command command, byte[][] args, Set<String> events) {
        if (EXPIRY.containsAll(events)) {
            return new Delta(key, new KeyHeader(head.whole(), head.last(), expiry()), Map.of());
        }
        RegisterLayout shape = address == Keyspace.NONE ? head.shape() : RegisterLayout.of(collection);
        boolean blank = head.whole().shown() == null && states.fieldCount(key) == 0;
        if (shape != head.shape() && !blank) {
            return replacement();
        }
        if (shape != RegisterLayout.WHOLE && BY_FIELD.contains(command.group())) {
            return changed(head.whole(), shape, fields(shape, command.name(), args));
        }
        if (INCREMENTS.contains(command.name()) && address != Keyspace.NONE) {
            return head.whole()
                    .incrementedTo(text(), stamp)
                    .map(counter -> changed(counter, shape, Map.of()))
                    .orElseGet(this::replacement);
        }
        return replacement();
    }

    private Delta changed(Register whole, RegisterLayout shape, Map<Bytes, Register> fields) {
        return new Delta(
                key,
                new KeyHeader(
                        whole, Register.empty(stamp, shape.number), end() == head.end() ? head.expiry() : expiry()),
                fields);
    }

    private Delta replacement() {
        if (address == Keyspace.NONE) {
            return new Delta(key, KeyHeader.tombstone(stamp), Map.of());
        }
        RegisterLayout shape = RegisterLayout.of(collection);
        Register whole = Register.empty(stamp, 0);
        if (collection == null) {
            whole = Register.of(stamp, text(), 0);
        } else if (shape == RegisterLayout.WHOLE) {
            whole = Register.of(stamp, Bytes.wrap(ValueCodec.write(keys, address)), KeyHeader.PACKED);
        }
        return new Delta(
                key,
                new KeyHeader(whole, Register.empty(stamp, shape.number), expiry()),
                RegisterLayout.names(collection).stream().collect(Collectors.toMap(name -> name, this::written)));
    }

    private Map<Bytes, Register> fields(RegisterLayout shape, String command, byte[][] args) {
        // Setting the same value is a write too: it wins over an earlier one of another region.
        boolean sets = command.equals("hset") || command.equals("hmset");
        Set<Bytes> names = new HashSet<>();
        if (NAMING.contains(command)) {
            for (int i = 2; i < args.length; i += sets ? 2 : 1) {
                names.add(shape.name(args[i]));
            }
        } else {
            names.addAll(RegisterLayout.names(collection));
            states.names(key).stream().filter(shape::has).forEach(names::add);
        }
        Map<Bytes, Register> changed = new HashMap<>();
        for (Bytes name : names) {
            Register before = states.field(key, name);
            Optional<RegisterLayout.Field> after = RegisterLayout.find(collection, name);
            if (sets || !after.equals(shape.shown(before, now))) {
                changed.put(
                        name,
                        after.filter(field -> INCREMENTS.contains(command) && field.end() == before.tag())
                                .flatMap(field -> before.incrementedTo(field.value(), stamp))
                                .orElseGet(() -> written(name)));
            }
        }
        return changed;
    }

    private Register written(Bytes name) {
        return RegisterLayout.find(collection, name)
                .map(field -> Register.of(stamp, field.value(), field.end()))
                .orElseGet(() -> Register.empty(stamp, 0));
    }

    private Bytes text() {
        return Bytes.wrap(keys.text(address).copy());
    }

    private long end() {
        return address == Keyspace.NONE ? Keyspace.NEVER : keys.end(address);
    }

    private Register expiry() {
        return Register.empty(stamp, end());
    }
}
