package meridian.cache.command;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import meridian.cache.data.ByteSet;
import meridian.cache.engine.Call;
import meridian.cache.engine.Command;
import meridian.cache.engine.Command.Keys;
import meridian.cache.engine.CommandError;
import meridian.cache.engine.Event;
import org.jspecify.annotations.Nullable;

/** Set commands. */
final class SetCommands {
    private static final Command.Definitions OF = new Command.Definitions(Command.Group.SET);

    private static final byte[] REMOVE = {'s', 'r', 'e', 'm'};

    static final List<Command> ALL = List.of(
            OF.write("sadd", -3, "Adds members to a set.", SetCommands::add),
            OF.shrink("srem", -3, "Removes members from a set.", SetCommands::remove),
            OF.read("smembers", 2, "Returns all members.", call -> reply(call, members(call, call.word(1)))),
            OF.read("sismember", 3, "Returns whether a value is a member.", call -> {
                ByteSet set = set(call, call.word(1));
                call.reply().truth(set != null && set.contains(call.word(2)));
            }),
            OF.read("smismember", -3, "Returns whether each value is a member.", call -> {
                ByteSet set = set(call, call.word(1));
                call.reply().array(call.count() - 2);
                call.from(2).forEach(each -> call.reply().truth(set != null && set.contains(each)));
            }),
            OF.read("scard", 2, "Returns the number of members.", call -> {
                ByteSet set = set(call, call.word(1));
                call.reply().number(set == null ? 0 : set.size());
            }),
            OF.shrink("spop", -2, "Removes random members.", SetCommands::pop),
            OF.read("srandmember", -2, "Returns random members.", SetCommands::random),
            OF.write("smove", 4, Keys.from(1, 2, 1), "Moves a member to another set.", SetCommands::move),
            OF.read(
                    "sinter",
                    -2,
                    Keys.from(1, -1, 1),
                    "Returns the intersection of sets.",
                    call -> reply(call, inAll(call, call.from(1)))),
            OF.read(
                    "sunion",
                    -2,
                    Keys.from(1, -1, 1),
                    "Returns the union of sets.",
                    call -> reply(call, inAny(call, call.from(1)).all())),
            OF.read(
                    "sdiff",
                    -2,
                    Keys.from(1, -1, 1),
                    "Returns the difference of sets.",
                    call -> reply(call, inFirst(call, call.from(1)))),
            OF.write(
                    "sinterstore",
                    -3,
                    Keys.from(1, -1, 1),
                    "Stores the intersection of sets.",
                    call -> store(call, inAll(call, call.from(2)))),
            OF.write(
                    "sunionstore",
                    -3,
                    Keys.from(1, -1, 1),
                    "Stores the union of sets.",
                    call -> store(call, inAny(call, call.from(2)).all())),
            OF.write(
                    "sdiffstore",
                    -3,
                    Keys.from(1, -1, 1),
                    "Stores the difference of sets.",
                    call -> store(call, inFirst(call, call.from(2)))),
            OF.read(
                    "sintercard",
                    -3,
                    Keys.counted(1),
                    "Returns the size of the intersection.",
                    SetCommands::countInAll),
            OF.read("sscan", -3, "Iterates over the members.", SetCommands::scan));

    private SetCommands() {}

    private static @Nullable ByteSet set(Call call, byte[] key) {
        return call.find(key, ByteSet.class);
    }

    private static List<byte[]> members(Call call, byte[] key) {
        ByteSet set = set(call, key);
        return set == null ? List.of() : set.all();
    }

    private static void reply(Call call, List<byte[]> members) {
        call.reply().set(members.size());
        members.forEach(call.reply()::bulk);
    }

    private static void add(Call call) {
        ByteSet set = call.findOr(call.word(1), ByteSet.class, ByteSet::new);
        long added = call.from(2).stream().filter(set::add).count();
        if (added > 0) {
            call.settle(call.word(1), set, Event.SET, "sadd");
        }
        call.reply().number(added);
    }

    private static void remove(Call call) {
        ByteSet set = set(call, call.word(1));
        long removed =
                set == null ? 0 : call.from(2).stream().filter(set::remove).count();
        if (set != null && removed > 0) {
            call.settle(call.word(1), set, Event.SET, "srem");
        }
        call.reply().number(removed);
    }

    private static List<byte[]> choose(Call call, ByteSet set, long count) {
        return new RandomChoice(set.size(), () -> set.random(call.cache().randomness()), set::forEach)
                .choose(count, call.cache().randomness());
    }

    private static void pop(Call call) {
        if (call.count() > 3) {
            throw CommandError.syntax();
        }
        long count = 1;
        if (call.count() == 3) {
            count = call.number(2, "ERR value is out of range, must be positive");
            if (count < 0) {
                throw new CommandError("ERR value is out of range, must be positive");
            }
        }
        ByteSet set = set(call, call.word(1));
        List<byte[]> going = set == null ? List.of() : choose(call, set, count);
        if (set != null && !going.isEmpty()) {
            going.forEach(set::remove);
            List<byte[]> removal = new ArrayList<>(List.of(REMOVE, call.word(1)));
            removal.addAll(going);
            call.propagateAs(removal);
            call.settle(call.word(1), set, Event.SET, "spop");
        }
        if (going.isEmpty()) {
            call.propagateAs(List.of());
        }
        if (call.count() == 3) {
            reply(call, going);
        } else {
            call.reply().bulkOrNull(going.isEmpty() ? null : going.getFirst());
        }
    }

    private static void random(Call call) {
        if (call.count() > 3) {
            throw CommandError.syntax();
        }
        long count = call.count() == 3 ? call.number(2) : 1;
        ByteSet set = set(call, call.word(1));
        List<byte[]> chosen = set == null ? List.of() : choose(call, set, count);
        if (call.count() == 3) {
            call.reply().bulks(chosen);
        } else {
            call.reply().bulkOrNull(chosen.isEmpty() ? null : chosen.getFirst());
        }
    }

    private static void move(Call call) {
        byte[] from = call.word(1);
        byte[] to = call.word(2);
        byte[] member = call.word(3);
        ByteSet source = set(call, from);
        if (source == null) {
            call.reply().number(0);
            return;
        }
        ByteSet target = set(call, to);
        if (!source.contains(member)) {
            call.reply().number(0);
            return;
        }
        if (source != target) {
            source.remove(member);
            call.settle(from, source, Event.SET, "srem");
            ByteSet next = call.findOr(to, ByteSet.class, ByteSet::new);
            next.add(member);
            call.settle(to, next, Event.SET, "sadd");
        }
        call.reply().number(1);
    }

    private static List<byte[]> inAll(Call call, List<byte[]> keys) {
        List<ByteSet> sets = new ArrayList<>();
        boolean empty = false;
        for (byte[] key : keys) {
            ByteSet set = set(call, key);
            empty |= set == null;
            if (set != null) {
                sets.add(set);
            }
        }
        if (empty) {
            return List.of();
        }
        sets.sort(Comparator.comparingInt(ByteSet::size));
        List<byte[]> found = sets.getFirst().all();
        found.removeIf(member -> !sets.stream().allMatch(set -> set.contains(member)));
        return found;
    }

    private static ByteSet inAny(Call call, List<byte[]> keys) {
        ByteSet all = new ByteSet();
        keys.forEach(key -> members(call, key).forEach(all::add));
        return all;
    }

    private static List<byte[]> inFirst(Call call, List<byte[]> keys) {
        List<byte[]> found = new ArrayList<>(members(call, keys.getFirst()));
        for (byte[] key : keys.subList(1, keys.size())) {
            ByteSet set = set(call, key);
            if (set != null) {
                found.removeIf(set::contains);
            }
        }
        return found;
    }

    private static void store(Call call, List<byte[]> members) {
        ByteSet set = new ByteSet();
        members.forEach(set::add);
        call.store(call.word(1), set, Event.SET, call.option(0));
        call.reply().number(set.size());
    }

    private static void countInAll(Call call) {
        if (call.number(1, "ERR numkeys should be greater than 0") > call.count() - 2) {
            throw new CommandError("ERR Number of keys can't be greater than number of args");
        }
        List<byte[]> keys = ListCommands.countedKeys(call, 1);
        int next = 2 + keys.size();
        long most = 0;
        if (next < call.count()) {
            if (!call.option(next).equals("limit") || call.count() != next + 2) {
                throw CommandError.syntax();
            }
            most = call.number(next + 1, "ERR LIMIT can't be negative");
            if (most < 0) {
                throw new CommandError("ERR LIMIT can't be negative");
            }
        }
        int found = inAll(call, keys).size();
        call.reply().number(most == 0 ? found : Math.min(found, most));
    }

    private static void scan(Call call) {
        ScanOptions walk = ScanOptions.read(call, 2);
        ByteSet set = set(call, call.word(1));
        List<byte[]> found = new ArrayList<>();
        long next = set == null
                ? 0
                : set.scan(walk.cursor(), walk.count(), member -> {
                    if (walk.wants(member)) {
                        found.add(member);
                    }
                });
        walk.reply(call.reply(), next, found);
    }
}
