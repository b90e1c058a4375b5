package meridian.cache.command;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import meridian.cache.data.ByteHash;
import meridian.cache.data.ByteList;
import meridian.cache.data.ByteSet;
import meridian.cache.data.Collection;
import meridian.cache.data.Keyspace;
import meridian.cache.data.SortedSet;
import meridian.cache.data.Stream;
import meridian.cache.data.Type;
import meridian.cache.engine.Args;
import meridian.cache.engine.Cache;
import meridian.cache.engine.Call;
import meridian.cache.engine.Command;
import meridian.cache.engine.Command.Flag;
import meridian.cache.engine.Command.Keys;
import meridian.cache.engine.CommandError;
import meridian.cache.engine.Database;
import meridian.cache.engine.Event;
import meridian.cache.engine.Numbers;
import meridian.cache.engine.Pattern;

/** Generic key commands. */
final class KeyCommands {
    private static final Command.Definitions OF = new Command.Definitions(Command.Group.GENERIC);
    private static final int SECOND = 1000;

    static final List<Command> ALL = List.of(
            OF.shrink("del", -2, Keys.from(1, -1, 1), "Removes keys.", KeyCommands::delete),
            OF.shrink("unlink", -2, Keys.from(1, -1, 1), "Removes keys.", KeyCommands::delete),
            OF.read("exists", -2, Keys.from(1, -1, 1), "Counts the keys that exist.", KeyCommands::countThere),
            OF.read("touch", -2, Keys.from(1, -1, 1), "Updates the access time of keys.", KeyCommands::countThere),
            OF.read("type", 2, "Returns the type of a key.", call -> {
                long address = call.db().peek(call.word(1));
                call.reply()
                        .simple(
                                address == Keyspace.NONE
                                        ? "none"
                                        : type(call.db(), address).word());
            }),
            OF.read("ttl", 2, "Returns the TTL of a key in seconds.", call -> left(call, SECOND, true)),
            OF.read("pttl", 2, "Returns the TTL of a key in milliseconds.", call -> left(call, 1, true)),
            OF.read("expiretime", 2, "Returns the expiry of a key as Unix seconds.", call -> left(call, SECOND, false)),
            OF.read(
                    "pexpiretime",
                    2,
                    "Returns the expiry of a key as Unix milliseconds.",
                    call -> left(call, 1, false)),
            OF.shrink("expire", -3, "Sets the TTL of a key in seconds.", call -> expire(call, Expiry.EX)),
            OF.shrink("pexpire", -3, "Sets the TTL of a key in milliseconds.", call -> expire(call, Expiry.PX)),
            OF.shrink("expireat", -3, "Sets the expiry of a key as Unix seconds.", call -> expire(call, Expiry.EXAT)),
            OF.shrink(
                    "pexpireat",
                    -3,
                    "Sets the expiry of a key as Unix milliseconds.",
                    call -> expire(call, Expiry.PXAT)),
            OF.shrink("persist", 2, "Removes the expiry of a key.", KeyCommands::persist),
            OF.write("rename", 3, Keys.from(1, 2, 1), "Renames a key.", call -> {
                rename(call, false);
                call.reply().ok();
            }),
            OF.write(
                    "renamenx",
                    3,
                    Keys.from(1, 2, 1),
                    "Renames a key if the new name does not exist.",
                    call -> call.reply().truth(rename(call, true))),
            OF.write("copy", -3, Keys.from(1, 2, 1), "Copies a key.", KeyCommands::copy),
            OF.write("move", 3, "Moves a key to another database.", KeyCommands::move),
            OF.other("randomkey", 1, "Returns a random key.", KeyCommands::random, Flag.READONLY),
            OF.other("keys", 2, "Returns all keys that match a pattern.", KeyCommands::keys, Flag.READONLY),
            OF.other("scan", -2, "Iterates over the keys.", KeyCommands::scan, Flag.READONLY),
            OF.read("object", -2, Keys.from(2, 2, 1), "Returns the internals of a value.", KeyCommands::object),
            OF.read("dump", 2, "Returns the serialized value of a key.", call -> {
                long address = call.db().find(call.word(1));
                if (address == Keyspace.NONE) {
                    call.reply().nothing();
                } else {
                    call.reply().bulk(Dump.write(call.db().keys(), address));
                }
            }),
            OF.write("restore", -4, "Creates a key from a serialized value.", KeyCommands::restore),
            OF.write("sort", -2, Keys.withStore(2), "Sorts the elements of a collection.", SortCommand::run)
                    .with(Flag.MOVABLEKEYS),
            OF.read("sort_ro", -2, "Sorts the elements of a collection.", SortCommand::run)
                    .with(Flag.MOVABLEKEYS));

    private KeyCommands() {}

    static Type type(Database database, long address) {
        Collection collection = database.keys().collection(address);
        return collection == null ? Type.STRING : collection.type();
    }

    private static void delete(Call call) {
        call.reply().number(call.from(1).stream().filter(call::delete).count());
    }

    private static void countThere(Call call) {
        call.reply()
                .number(call.from(1).stream()
                        .filter(key -> call.db().find(key) != Keyspace.NONE)
                        .count());
    }

    private static void left(Call call, int unit, boolean relative) {
        long address = call.db().peek(call.word(1));
        long end = address == Keyspace.NONE ? Keyspace.NEVER : call.db().keys().end(address);
        if (end == Keyspace.NEVER) {
            call.reply().number(address == Keyspace.NONE ? -2 : -1);
        } else if (relative) {
            call.reply().number((end - call.cache().now() + unit / 2) / unit);
        } else {
            call.reply().number(end / unit);
        }
    }

    private static void expire(Call call, Expiry unit) {
        byte[] key = call.word(1);
        long value = call.number(2);
        boolean ifNone = false;
        boolean ifEnds = false;
        boolean ifLater = false;
        boolean ifSooner = false;
        for (int i = 3; i < call.count(); i++) {
            switch (call.option(i)) {
                case "nx" -> ifNone = true;
                case "xx" -> ifEnds = true;
                case "gt" -> ifLater = true;
                case "lt" -> ifSooner = true;
                default -> throw new CommandError("ERR Unsupported option " + call.text(i));
            }
        }
        if (ifNone && (ifEnds || ifLater || ifSooner)) {
            throw new CommandError("ERR NX and XX, GT or LT options at the same time are not compatible");
        }
        if (ifLater && ifSooner) {
            throw new CommandError("ERR GT and LT options at the same time are not compatible");
        }
        long end = unit.end(call, value);
        long address = call.db().find(key);
        if (address == Keyspace.NONE) {
            call.reply().number(0);
            return;
        }
        long before = call.db().keys().end(address);
        boolean ends = before != Keyspace.NEVER;
        if ((ifNone && ends)
                || (ifEnds && !ends)
                || (ifLater && (!ends || end <= before))
                || (ifSooner && ends && end >= before)) {
            call.reply().number(0);
            return;
        }
        if (end <= call.cache().now()) {
            call.delete(key);
        } else {
            call.db().keys().setEnd(address, end);
            call.changed(key, Event.GENERIC, "expire");
        }
        call.reply().number(1);
    }

    private static void persist(Call call) {
        long address = call.db().find(call.word(1));
        boolean ended = address != Keyspace.NONE && call.db().keys().end(address) != Keyspace.NEVER;
        if (ended) {
            call.db().keys().setEnd(address, Keyspace.NEVER);
            call.changed(call.word(1), Event.GENERIC, "persist");
        }
        call.reply().truth(ended);
    }

    private static boolean rename(Call call, boolean ifFree) {
        byte[] from = call.word(1);
        byte[] to = call.word(2);
        long address = call.db().find(from);
        if (address == Keyspace.NONE) {
            throw new CommandError(CommandError.NO_KEY);
        }
        if (Arrays.equals(from, to)) {
            return !ifFree;
        }
        if (ifFree && call.db().find(to) != Keyspace.NONE) {
            return false;
        }
        transfer(call.db(), from, call.db(), to);
        call.changed(from, Event.GENERIC, "rename_from");
        call.changed(to, Event.GENERIC, "rename_to");
        return true;
    }

    /** Including its expiry. */
    private static void transfer(Database source, byte[] from, Database target, byte[] to) {
        long address = source.find(from);
        long end = source.keys().end(address);
        Collection collection = source.keys().collection(address);
        byte[] text = collection == null ? source.keys().text(address).copy() : new byte[0];
        source.keys().remove(from);
        if (collection == null) {
            target.put(to, text, end);
        } else {
            target.put(to, collection, end);
        }
    }

    static Database database(Call call, long number) {
        if (number < 0 || number >= Cache.DATABASES) {
            throw new CommandError("ERR DB index is out of range");
        }
        return call.cache().database((int) number);
    }

    private static void copy(Call call) {
        Database target = call.db();
        boolean replace = false;
        for (int i = 3; i < call.count(); i++) {
            switch (call.option(i)) {
                case "db" -> target = database(call, call.number(++i));
                case "replace" -> replace = true;
                default -> throw CommandError.syntax();
            }
        }
        byte[] from = call.word(1);
        byte[] to = call.word(2);
        if (target == call.db() && Arrays.equals(from, to)) {
            throw new CommandError("ERR source and destination objects are the same");
        }
        long address = call.db().find(from);
        if (address == Keyspace.NONE || (!replace && target.find(to) != Keyspace.NONE)) {
            call.reply().number(0);
            return;
        }
        long end = call.db().keys().end(address);
        Dump.read(Dump.write(call.db().keys(), address), target, to, end);
        call.changed(target, to, Event.GENERIC, "copy_to");
        call.reply().number(1);
    }

    private static void move(Call call) {
        byte[] key = call.word(1);
        Database target = database(call, call.number(2));
        if (target == call.db()) {
            throw new CommandError("ERR source and destination objects are the same");
        }
        boolean possible = call.db().find(key) != Keyspace.NONE && target.find(key) == Keyspace.NONE;
        if (possible) {
            transfer(call.db(), key, target, key);
            call.changed(key, Event.GENERIC, "move_from");
            call.changed(target, key, Event.GENERIC, "move_to");
        }
        call.reply().truth(possible);
    }

    private static void random(Call call) {
        while (true) {
            long address = call.db().keys().random(call.cache().randomness());
            if (address == Keyspace.NONE) {
                call.reply().nothing();
                return;
            }
            byte[] key = call.db().keys().key(address);
            if (call.db().peek(key) != Keyspace.NONE) {
                call.reply().bulk(key);
                return;
            }
        }
    }

    private static void keys(Call call) {
        byte[] pattern = call.word(1);
        List<byte[]> found = new ArrayList<>();
        call.db().keys().scan(0, Integer.MAX_VALUE, address -> {
            byte[] key = call.db().keys().key(address);
            if (Pattern.matches(pattern, key)) {
                found.add(key);
            }
        });
        retainVisible(call, found);
        call.reply().bulks(found);
    }

    /** Removes the keys that have expired, and those that the client may not read. */
    private static void retainVisible(Call call, List<byte[]> keys) {
        if (!call.isAllowed(Args.of("randomkey"))) {
            keys.removeIf(key -> !call.isAllowed(Args.of("get", key)));
        }
        keys.removeIf(key -> call.db().peek(key) == Keyspace.NONE);
    }

    private static void scan(Call call) {
        ScanOptions walk = ScanOptions.read(call, 1);
        List<byte[]> found = new ArrayList<>();
        long next = call.db().keys().scan(walk.cursor(), walk.count(), address -> {
            byte[] key = call.db().keys().key(address);
            if (walk.wants(key) && walk.wants(type(call.db(), address))) {
                found.add(key);
            }
        });
        retainVisible(call, found);
        walk.reply(call.reply(), next, found);
    }

    private static void object(Call call) {
        String what = call.option(1);
        if (what.equals("help")) {
            call.reply().array(1);
            call.reply().simple("OBJECT ENCODING|FREQ|IDLETIME|REFCOUNT <key>");
            return;
        }
        if (!List.of("encoding", "freq", "idletime", "refcount").contains(what)) {
            throw CommandError.unknownSubcommand(call);
        }
        if (call.count() != 3) {
            throw CommandError.arity("object|" + what);
        }
        byte[] key = call.word(2);
        long address = call.db().peek(key);
        if (address == Keyspace.NONE) {
            call.reply().nothing();
            return;
        }
        switch (what) {
            case "encoding" -> call.reply().bulk(encoding(call.db(), address));
            case "freq" -> call.reply().number(call.cache().frequency(key));
            case "idletime" -> call.reply().number(call.cache().idleSeconds(call.db(), address));
            default -> call.reply().number(1);
        }
    }

    /** Redis' name for the encoding, which some clients rely on. */
    private static String encoding(Database database, long address) {
        Collection collection = database.keys().collection(address);
        return switch (collection) {
            case null -> {
                byte[] text = database.keys().text(address).copy();
                yield Numbers.parse(text) != null ? "int" : text.length <= 44 ? "embstr" : "raw";
            }
            case ByteList list -> list.bytes() < 8192 ? "listpack" : "quicklist";
            case ByteSet _ -> "hashtable";
            case SortedSet set -> set.size() <= 128 ? "listpack" : "skiplist";
            case ByteHash hash -> hash.size() <= 128 ? "listpack" : "hashtable";
            case Stream _ -> "stream";
        };
    }

    private static void restore(Call call) {
        byte[] key = call.word(1);
        long time = call.number(2);
        boolean replace = false;
        boolean absolute = false;
        for (int i = 4; i < call.count(); i++) {
            switch (call.option(i)) {
                case "replace" -> replace = true;
                case "absttl" -> absolute = true;
                case "idletime", "freq" -> call.number(++i);
                default -> throw CommandError.syntax();
            }
        }
        if (time < 0) {
            throw new CommandError("ERR Invalid TTL value, must be >= 0");
        }
        if (!replace && call.db().find(key) != Keyspace.NONE) {
            throw new CommandError("BUSYKEY Target key name already exists.");
        }
        long end = time == 0 ? Keyspace.NEVER : (absolute ? Expiry.PXAT : Expiry.PX).end(call, time);
        Dump.read(call.word(3), call.db(), key, end);
        call.changed(key, Event.GENERIC, "restore");
        call.reply().ok();
    }
}
