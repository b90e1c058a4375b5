package meridian.cache.command;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.BiConsumer;
import java.util.stream.IntStream;
import meridian.cache.data.ByteHash;
import meridian.cache.engine.Call;
import meridian.cache.engine.Command;
import meridian.cache.engine.CommandError;
import meridian.cache.engine.Event;
import meridian.cache.engine.Numbers;
import org.jspecify.annotations.Nullable;

/** Hash commands, with per-field expiry. */
final class HashCommands {
    private static final Command.Definitions OF = new Command.Definitions(Command.Group.HASH);
    private static final int SECOND = 1000;

    static final List<Command> ALL = List.of(
            OF.write("hset", -4, "Sets fields of a hash.", call -> call.reply().number(setAll(call))),
            OF.write("hmset", -4, "Sets fields of a hash.", call -> {
                setAll(call);
                call.reply().ok();
            }),
            OF.write("hsetnx", 4, "Sets a field of a hash if it does not exist.", HashCommands::setIfNone),
            OF.read("hget", 3, "Returns the value of a field.", call -> {
                ByteHash hash = hash(call);
                call.reply().bulkOrNull(hash == null ? null : hash.get(call.word(2)));
            }),
            OF.read("hmget", -3, "Returns the values of fields.", call -> values(call, call.from(2))),
            OF.read("hgetall", 2, "Returns all fields and values.", call -> {
                ByteHash hash = hash(call);
                call.reply().map(hash == null ? 0 : hash.size());
                if (hash != null) {
                    hash.forEach((field, value) -> {
                        call.reply().bulk(field);
                        call.reply().bulk(value);
                    });
                }
            }),
            OF.read("hkeys", 2, "Returns all fields.", call -> {
                ByteHash hash = hash(call);
                call.reply().array(hash == null ? 0 : hash.size());
                if (hash != null) {
                    hash.forEach((field, _) -> call.reply().bulk(field));
                }
            }),
            OF.read("hvals", 2, "Returns all values.", call -> {
                ByteHash hash = hash(call);
                call.reply().array(hash == null ? 0 : hash.size());
                if (hash != null) {
                    hash.forEach((_, value) -> call.reply().bulk(value));
                }
            }),
            OF.read("hlen", 2, "Returns the number of fields.", call -> {
                ByteHash hash = hash(call);
                call.reply().number(hash == null ? 0 : hash.size());
            }),
            OF.read("hexists", 3, "Returns whether a field exists.", call -> {
                ByteHash hash = hash(call);
                call.reply().truth(hash != null && hash.get(call.word(2)) != null);
            }),
            OF.read("hstrlen", 3, "Returns the length of a value.", call -> {
                ByteHash hash = hash(call);
                byte[] value = hash == null ? null : hash.get(call.word(2));
                call.reply().number(value == null ? 0 : value.length);
            }),
            OF.shrink("hdel", -3, "Removes fields.", HashCommands::delete),
            OF.write("hincrby", 4, "Increments the integer in a field.", HashCommands::add),
            OF.write("hincrbyfloat", 4, "Increments the float in a field.", HashCommands::addReal),
            OF.read("hrandfield", -2, "Returns random fields.", HashCommands::random),
            OF.read("hscan", -3, "Iterates over the fields.", HashCommands::scan),
            OF.write("hexpire", -6, "Sets the TTL of fields in seconds.", call -> expire(call, Expiry.EX)),
            OF.write("hpexpire", -6, "Sets the TTL of fields in milliseconds.", call -> expire(call, Expiry.PX)),
            OF.write("hexpireat", -6, "Sets the expiry of fields as Unix seconds.", call -> expire(call, Expiry.EXAT)),
            OF.write(
                    "hpexpireat",
                    -6,
                    "Sets the expiry of fields as Unix milliseconds.",
                    call -> expire(call, Expiry.PXAT)),
            OF.write("hsetex", -6, "Sets fields and their expiry.", HashCommands::setExpiring),
            OF.write("hgetex", -5, "Returns the values of fields and changes their expiry.", HashCommands::getExpiring),
            OF.shrink("hgetdel", -5, "Returns the values of fields and removes them.", HashCommands::getAndDelete),
            OF.write("hpersist", -5, "Removes the expiry of fields.", HashCommands::persist),
            OF.read("httl", -5, "Returns the TTL of fields in seconds.", call -> left(call, SECOND, true)),
            OF.read("hpttl", -5, "Returns the TTL of fields in milliseconds.", call -> left(call, 1, true)),
            OF.read(
                    "hexpiretime",
                    -5,
                    "Returns the expiry of fields as Unix seconds.",
                    call -> left(call, SECOND, false)),
            OF.read(
                    "hpexpiretime",
                    -5,
                    "Returns the expiry of fields as Unix milliseconds.",
                    call -> left(call, 1, false)));

    private HashCommands() {}

    private static @Nullable ByteHash hash(Call call) {
        return call.find(call.word(1), ByteHash.class);
    }

    private static ByteHash hashOrNew(Call call) {
        return call.findOr(call.word(1), ByteHash.class, ByteHash::new);
    }

    private static int setAll(Call call) {
        if (call.count() % 2 != 0) {
            throw CommandError.arity(call.option(0));
        }
        ByteHash hash = hashOrNew(call);
        int added = 0;
        for (int i = 2; i < call.count(); i += 2) {
            added += hash.put(call.word(i), call.word(i + 1)) ? 1 : 0;
        }
        call.settle(call.word(1), hash, Event.HASH, "hset");
        return added;
    }

    private static void setIfNone(Call call) {
        ByteHash hash = hashOrNew(call);
        boolean free = hash.get(call.word(2)) == null;
        if (free) {
            hash.put(call.word(2), call.word(3));
            call.settle(call.word(1), hash, Event.HASH, "hset");
        }
        call.reply().truth(free);
    }

    private static void delete(Call call) {
        ByteHash hash = hash(call);
        long removed =
                hash == null ? 0 : call.from(2).stream().filter(hash::remove).count();
        if (hash != null && removed > 0) {
            call.settle(call.word(1), hash, Event.HASH, "hdel");
        }
        call.reply().number(removed);
    }

    private static void add(Call call) {
        long by = call.number(3);
        ByteHash hash = hash(call);
        byte[] old = hash == null ? null : hash.get(call.word(2));
        Long before = old == null ? Long.valueOf(0) : Numbers.parse(old);
        if (before == null) {
            throw new CommandError("ERR hash value is not an integer");
        }
        long sum;
        try {
            sum = Math.addExact(before, by);
        } catch (ArithmeticException _) {
            throw new CommandError("ERR increment or decrement would overflow");
        }
        replace(call, Numbers.bytes(sum), "hincrby");
        call.reply().number(sum);
    }

    private static void replace(Call call, byte[] value, String event) {
        ByteHash hash = hashOrNew(call);
        hash.replace(call.word(2), value);
        call.settle(call.word(1), hash, Event.HASH, event);
    }

    private static void addReal(Call call) {
        if (Double.isInfinite(call.real(3))) {
            throw new CommandError("ERR value is NaN or Infinity");
        }
        ByteHash hash = hash(call);
        byte[] sum = StringCommands.sum(
                hash == null ? null : hash.get(call.word(2)), call.word(3), "ERR hash value is not a float");
        replace(call, sum, "hincrbyfloat");
        call.reply().bulk(sum);
    }

    private static void random(Call call) {
        boolean values = call.count() == 4;
        if (call.count() > 4 || (values && !call.option(3).equals("withvalues"))) {
            throw CommandError.syntax();
        }
        long count = call.count() > 2 ? call.number(2) : 1;
        ByteHash hash = hash(call);
        if (call.count() == 2) {
            call.reply()
                    .bulkOrNull(hash == null ? null : hash.random(call.cache().randomness()));
            return;
        }
        List<byte[]> fields = hash == null
                ? List.of()
                : new RandomChoice(
                                hash.size(),
                                () -> hash.random(call.cache().randomness()),
                                take -> hash.forEach((field, _) -> take.accept(field)))
                        .choose(count, call.cache().randomness());
        boolean pairs = values && call.reply().isResp3();
        call.reply().array(values && !pairs ? fields.size() * 2 : fields.size());
        for (byte[] field : fields) {
            if (pairs) {
                call.reply().array(2);
            }
            call.reply().bulk(field);
            if (values && hash != null) {
                call.reply().bulkOrNull(hash.get(field));
            }
        }
    }

    private static void scan(Call call) {
        ScanOptions walk = ScanOptions.read(call, 2);
        ByteHash hash = hash(call);
        List<byte[]> found = new ArrayList<>();
        long next = hash == null
                ? 0
                : hash.scan(walk.cursor(), walk.count(), (field, value) -> {
                    if (walk.wants(field)) {
                        found.add(field);
                        if (!walk.isOnlyNames()) {
                            found.add(value);
                        }
                    }
                });
        walk.reply(call.reply(), next, found);
    }

    // Field expiry. -2: no such field; -1: no expiry.

    /** {@code FIELDS n field…} from that place on. */
    private static List<byte[]> fields(Call call, int place) {
        return fields(call, place, 1);
    }

    /** @param step the number of arguments per field */
    private static List<byte[]> fields(Call call, int place, int step) {
        if (!call.option(place).equals("fields")) {
            throw new CommandError("ERR Mandatory argument FIELDS is missing or not at the right position");
        }
        long count = call.number(place + 1, "ERR Number of fields must be a positive integer");
        if (count <= 0) {
            throw new CommandError("ERR Number of fields must be a positive integer");
        }
        List<byte[]> fields = call.from(place + 2);
        if (fields.size() % step != 0 || fields.size() / step != count) {
            throw new CommandError("ERR The `numfields` parameter must match the number of arguments");
        }
        return fields;
    }

    private static void expire(Call call, Expiry unit) {
        long value = call.number(2);
        if (value < 0) {
            throw new CommandError("ERR invalid expire time, must be >= 0");
        }
        String condition = call.option(3).equals("fields") ? "" : call.option(3);
        if (!List.of("", "nx", "xx", "gt", "lt").contains(condition)) {
            throw new CommandError("ERR Mandatory argument FIELDS is missing or not at the right position");
        }
        List<byte[]> fields = fields(call, condition.isEmpty() ? 3 : 4);
        long end = unit.end(call, value);
        ByteHash hash = hash(call);
        call.reply().array(fields.size());
        for (byte[] field : fields) {
            call.reply()
                    .number(
                            hash == null
                                    ? -2
                                    : expire(
                                            hash,
                                            field,
                                            end,
                                            condition,
                                            call.cache().now()));
        }
        if (hash != null) {
            call.settle(call.word(1), hash, Event.HASH, "hexpire");
        }
    }

    private static int expire(ByteHash hash, byte[] field, long end, String condition, long now) {
        if (hash.get(field) == null) {
            return -2;
        }
        long before = hash.end(field);
        boolean ends = before != ByteHash.NEVER;
        boolean wanted = switch (condition) {
            case "nx" -> !ends;
            case "xx" -> ends;
            case "gt" -> ends && end > before;
            case "lt" -> !ends || end < before;
            default -> true;
        };
        if (!wanted) {
            return 0;
        }
        if (end <= now) {
            hash.remove(field);
            return 2;
        }
        hash.setEnd(field, end);
        return 1;
    }

    /** EX, PX, EXAT or PXAT with its value, in Unix milliseconds. */
    private static long expiry(Call call, int place) {
        long value = call.number(place + 1);
        if (value < 0) {
            throw new CommandError("ERR invalid expire time, must be >= 0");
        }
        return Math.max(
                ByteHash.NEVER + 1,
                Expiry.valueOf(call.option(place).toUpperCase(Locale.ROOT)).end(call, value));
    }

    private static void setExpiring(Call call) {
        String condition = "";
        boolean keep = false;
        long end = ByteHash.NEVER;
        int next = 2;
        for (; !call.option(next).equals("fields"); next++) {
            String option = call.option(next);
            if (option.matches("f[nx]x") && condition.isEmpty()) {
                condition = option;
            } else if (option.matches("[ep]x(at)?|keepttl") && !keep && end == ByteHash.NEVER) {
                keep = option.equals("keepttl");
                end = keep ? end : expiry(call, next++);
            } else {
                throw CommandError.syntax();
            }
        }
        List<byte[]> pairs = fields(call, next, 2);
        ByteHash found = hash(call);
        long existing = IntStream.range(0, pairs.size() / 2)
                .filter(i -> found != null && found.get(pairs.get(2 * i)) != null)
                .count();
        boolean allowed = condition.isEmpty() || existing == (condition.equals("fnx") ? 0 : pairs.size() / 2);
        if (allowed) {
            setExpiring(call, pairs, keep, end);
        }
        call.reply().truth(allowed);
    }

    private static void setExpiring(Call call, List<byte[]> pairs, boolean keepExpiry, long end) {
        ByteHash hash = hashOrNew(call);
        for (int i = 0; i < pairs.size(); i += 2) {
            hash.replace(pairs.get(i), pairs.get(i + 1));
            if (!keepExpiry) {
                setExpiry(call, hash, pairs.get(i), end);
            }
        }
        call.settle(call.word(1), hash, Event.HASH, "hset");
    }

    /** @param end {@link ByteHash#NEVER} for none; a time in the past removes the field */
    private static void setExpiry(Call call, ByteHash hash, byte[] field, long end) {
        if (end != ByteHash.NEVER && end <= call.cache().now()) {
            hash.remove(field);
        } else {
            hash.setEnd(field, end);
        }
    }

    private static void getExpiring(Call call) {
        String option = call.option(2);
        boolean expires = option.matches("[ep]x(at)?");
        boolean persists = option.equals("persist");
        long end = expires ? expiry(call, 2) : ByteHash.NEVER;
        List<byte[]> fields = fields(call, expires ? 4 : persists ? 3 : 2);
        if (expires || persists) {
            getAndChange(
                    call, fields, expires ? "hexpire" : "hpersist", (hash, field) -> setExpiry(call, hash, field, end));
        } else {
            values(call, fields);
        }
    }

    private static void getAndDelete(Call call) {
        getAndChange(call, fields(call, 2), "hdel", ByteHash::remove);
    }

    private static void values(Call call, List<byte[]> fields) {
        ByteHash hash = hash(call);
        call.reply().array(fields.size());
        fields.forEach(field -> call.reply().bulkOrNull(hash == null ? null : hash.get(field)));
    }

    private static void getAndChange(
            Call call, List<byte[]> fields, String event, BiConsumer<ByteHash, byte[]> change) {
        ByteHash hash = hash(call);
        boolean changed = false;
        call.reply().array(fields.size());
        for (byte[] field : fields) {
            byte[] value = hash == null ? null : hash.get(field);
            call.reply().bulkOrNull(value);
            if (hash != null && value != null) {
                change.accept(hash, field);
                changed = true;
            }
        }
        if (hash != null && changed) {
            call.settle(call.word(1), hash, Event.HASH, event);
        }
    }

    private static void persist(Call call) {
        List<byte[]> fields = fields(call, 2);
        ByteHash hash = hash(call);
        call.reply().array(fields.size());
        for (byte[] field : fields) {
            if (hash == null || hash.get(field) == null) {
                call.reply().number(-2);
            } else if (hash.end(field) == ByteHash.NEVER) {
                call.reply().number(-1);
            } else {
                hash.setEnd(field, ByteHash.NEVER);
                call.reply().number(1);
            }
        }
        if (hash != null) {
            call.settle(call.word(1), hash, Event.HASH, "hpersist");
        }
    }

    private static void left(Call call, int unit, boolean relative) {
        List<byte[]> fields = fields(call, 2);
        ByteHash hash = hash(call);
        call.reply().array(fields.size());
        for (byte[] field : fields) {
            if (hash == null || hash.get(field) == null) {
                call.reply().number(-2);
            } else if (hash.end(field) == ByteHash.NEVER) {
                call.reply().number(-1);
            } else if (relative) {
                call.reply().number((hash.end(field) - call.cache().now() + unit - 1) / unit);
            } else {
                call.reply().number(hash.end(field) / unit);
            }
        }
    }
}
