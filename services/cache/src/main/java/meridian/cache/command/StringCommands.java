package meridian.cache.command;

import java.math.BigDecimal;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import meridian.cache.data.Keyspace;
import meridian.cache.engine.Call;
import meridian.cache.engine.Command;
import meridian.cache.engine.Command.Keys;
import meridian.cache.engine.CommandError;
import meridian.cache.engine.Event;
import meridian.cache.engine.Numbers;
import org.jspecify.annotations.Nullable;

/** String commands. */
final class StringCommands {
    private static final Command.Definitions OF = new Command.Definitions(Command.Group.STRING);

    private static final long STRING_BYTES_MAX = 512 << 20;

    static final List<Command> ALL = List.of(
            OF.read("get", 2, "Returns the string at a key.", StringCommands::get),
            OF.write("set", -3, "Sets the string at a key.", StringCommands::set),
            OF.write("setnx", 3, "Sets a string if the key does not exist.", call -> {
                boolean free = call.db().find(call.word(1)) == Keyspace.NONE;
                if (free) {
                    put(call, call.word(1), call.word(2), Keyspace.NEVER);
                }
                call.reply().truth(free);
            }),
            OF.write("setex", 4, "Sets a string with a TTL in seconds.", call -> setExpiring(call, Expiry.EX)),
            OF.write("psetex", 4, "Sets a string with a TTL in milliseconds.", call -> setExpiring(call, Expiry.PX)),
            OF.write("getset", 3, "Sets a string and returns the previous one.", call -> {
                call.reply().bulkOrNull(copy(call.string(call.word(1))));
                put(call, call.word(1), call.word(2), Keyspace.NEVER);
            }),
            OF.shrink("getdel", 2, "Returns a string and removes its key.", call -> {
                byte[] found = copy(call.string(call.word(1)));
                call.reply().bulkOrNull(found);
                call.delete(call.word(1));
            }),
            OF.write("getex", -2, "Returns a string and changes its expiry.", StringCommands::getEx),
            OF.read("mget", -2, Keys.from(1, -1, 1), "Returns the strings at several keys.", StringCommands::getMany),
            OF.write("mset", -3, Keys.from(1, -1, 2), "Sets several strings at once.", call -> {
                setMany(call);
                call.reply().ok();
            }),
            OF.write("msetnx", -3, Keys.from(1, -1, 2), "Sets several strings if none of the keys exists.", call -> {
                requirePairs(call);
                boolean free = true;
                for (int i = 1; i < call.count(); i += 2) {
                    free &= call.db().find(call.word(i)) == Keyspace.NONE;
                }
                if (free) {
                    setMany(call);
                }
                call.reply().truth(free);
            }),
            OF.write("append", 3, "Appends to a string.", StringCommands::append),
            OF.read("strlen", 2, "Returns the length of a string.", call -> {
                Keyspace.Text text = call.string(call.word(1));
                call.reply().number(text == null ? 0 : text.length());
            }),
            OF.read("getrange", 4, "Returns a substring.", StringCommands::range),
            OF.read("substr", 4, "Returns a substring.", StringCommands::range),
            OF.write("setrange", 4, "Overwrites a part of a string.", StringCommands::setRange),
            OF.write("incr", 2, "Increments an integer by one.", call -> add(call, 1)),
            OF.write("decr", 2, "Decrements an integer by one.", call -> add(call, -1)),
            OF.write("incrby", 3, "Increments an integer.", call -> add(call, call.number(2))),
            OF.write("decrby", 3, "Decrements an integer.", call -> {
                long by = call.number(2);
                if (by == Long.MIN_VALUE) {
                    throw new CommandError("ERR decrement would overflow");
                }
                add(call, -by);
            }),
            OF.write("incrbyfloat", 3, "Increments a float.", StringCommands::addReal),
            OF.read("lcs", -3, Keys.from(1, 2, 1), "Finds the longest common subsequence.", StringCommands::common));

    private StringCommands() {}

    static byte @Nullable [] copy(Keyspace.@Nullable Text text) {
        return text == null ? null : text.copy();
    }

    private static void get(Call call) {
        Keyspace.Text text = call.string(call.word(1));
        if (text == null) {
            call.reply().nothing();
        } else {
            call.reply().bulk(text);
        }
    }

    private static void put(Call call, byte[] key, byte[] value, long end) {
        call.db().put(key, value, end);
        call.changed(key, Event.STRING, "set");
        if (end != Keyspace.NEVER) {
            call.changed(key, Event.GENERIC, "expire");
        }
    }

    private static void setExpiring(Call call, Expiry unit) {
        put(call, call.word(1), call.word(3), unit.future(call, call.number(2)));
        call.reply().ok();
    }

    private static void set(Call call) {
        byte[] key = call.word(1);
        boolean ifNone = false;
        boolean ifThere = false;
        boolean old = false;
        boolean keep = false;
        long end = Keyspace.NEVER;
        for (int i = 3; i < call.count(); i++) {
            switch (call.option(i)) {
                case "nx" -> ifNone = true;
                case "xx" -> ifThere = true;
                case "get" -> old = true;
                case "keepttl" -> keep = true;
                case "ex", "px", "exat", "pxat" -> {
                    if (end != Keyspace.NEVER) {
                        throw CommandError.syntax();
                    }
                    end = expiry(call, i).future(call, call.number(i + 1));
                    i++;
                }
                default -> throw CommandError.syntax();
            }
        }
        if ((ifNone && ifThere) || (keep && end != Keyspace.NEVER)) {
            throw CommandError.syntax();
        }
        long address = call.db().find(key);
        if (old) {
            call.reply().bulkOrNull(copy(call.string(key)));
        }
        if (address == Keyspace.NONE ? ifThere : ifNone) {
            if (!old) {
                call.reply().nothing();
            }
            return;
        }
        if (keep && address != Keyspace.NONE) {
            end = call.db().keys().end(address);
        }
        put(call, key, call.word(2), end);
        if (!old) {
            call.reply().ok();
        }
    }

    private static Expiry expiry(Call call, int place) {
        return Expiry.valueOf(call.option(place).toUpperCase(Locale.ROOT));
    }

    private static void getEx(Call call) {
        byte[] key = call.word(1);
        long end = Keyspace.NEVER;
        boolean persist = false;
        if (call.count() > 2) {
            switch (call.option(2)) {
                case "persist" -> persist = call.count() == 3;
                case "ex", "px", "exat", "pxat" ->
                    end = call.count() == 4 ? expiry(call, 2).future(call, call.number(3)) : Keyspace.NEVER;
                default -> throw CommandError.syntax();
            }
            if (!persist && end == Keyspace.NEVER) {
                throw CommandError.syntax();
            }
        }
        byte[] found = copy(call.string(key));
        call.reply().bulkOrNull(found);
        long address = call.db().find(key);
        if (found != null && address != Keyspace.NONE && call.count() > 2) {
            boolean ended = call.db().keys().end(address) != Keyspace.NEVER;
            if (end != Keyspace.NEVER && end <= call.cache().now()) {
                call.delete(key);
            } else if (!persist || ended) {
                call.db().keys().setEnd(address, end);
                call.changed(key, Event.GENERIC, persist ? "persist" : "expire");
            }
        }
    }

    private static void getMany(Call call) {
        call.reply().array(call.count() - 1);
        for (int i = 1; i < call.count(); i++) {
            long address = call.db().find(call.word(i));
            if (address == Keyspace.NONE || call.db().keys().collection(address) != null) {
                call.reply().nothing();
            } else {
                call.reply().bulk(call.db().keys().text(address));
            }
        }
    }

    private static void requirePairs(Call call) {
        if (call.count() % 2 == 0) {
            throw CommandError.arity(call.option(0));
        }
    }

    private static void setMany(Call call) {
        requirePairs(call);
        for (int i = 1; i < call.count(); i += 2) {
            put(call, call.word(i), call.word(i + 1), Keyspace.NEVER);
        }
    }

    private static void append(Call call) {
        byte[] key = call.word(1);
        Keyspace.Text text = call.string(key);
        byte[] more = call.word(2);
        byte[] all = more;
        if (text != null) {
            call.requireCapacity((long) text.length() + more.length);
            all = Arrays.copyOfRange(text.array(), text.offset(), text.offset() + text.length() + more.length);
            System.arraycopy(more, 0, all, text.length(), more.length);
        }
        call.db().replace(key, all);
        call.changed(key, Event.STRING, "append");
        call.reply().number(all.length);
    }

    private static void range(Call call) {
        long from = call.number(2);
        long to = call.number(3);
        Keyspace.Text text = call.string(call.word(1));
        int length = text == null ? 0 : text.length();
        long first = from < 0 ? Math.max(0, length + from) : from;
        long last = Math.min(to < 0 ? Math.max(0, length + to) : to, length - 1L);
        if (text == null || length == 0 || (from < 0 && to < 0 && from > to) || first > last) {
            call.reply().bulk(new byte[0]);
        } else {
            int begin = text.offset() + (int) first;
            call.reply().bulk(Arrays.copyOfRange(text.array(), begin, begin + (int) (last - first) + 1));
        }
    }

    private static void setRange(Call call) {
        byte[] key = call.word(1);
        long offset = call.number(2);
        byte[] part = call.word(3);
        if (offset < 0) {
            throw new CommandError("ERR offset is out of range");
        }
        Keyspace.Text text = call.string(key);
        int length = text == null ? 0 : text.length();
        if (part.length == 0) {
            call.reply().number(length);
            return;
        }
        if (offset > STRING_BYTES_MAX - part.length) {
            throw new CommandError("ERR string exceeds maximum allowed size (proto-max-bulk-len)");
        }
        call.requireCapacity(offset + part.length);
        byte[] next = new byte[Math.max(length, (int) offset + part.length)];
        if (text != null) {
            System.arraycopy(text.array(), text.offset(), next, 0, length);
        }
        System.arraycopy(part, 0, next, (int) offset, part.length);
        call.db().replace(key, next);
        call.changed(key, Event.STRING, "setrange");
        call.reply().number(next.length);
    }

    private static void add(Call call, long by) {
        byte[] key = call.word(1);
        Keyspace.Text text = call.string(key);
        Long before = text == null ? Long.valueOf(0) : Numbers.parse(text.copy());
        if (before == null) {
            throw new CommandError(CommandError.NO_INTEGER);
        }
        long sum;
        try {
            sum = Math.addExact(before, by);
        } catch (ArithmeticException _) {
            throw new CommandError("ERR increment or decrement would overflow");
        }
        call.db().replace(key, Numbers.bytes(sum));
        call.changed(key, Event.STRING, "incrby");
        call.reply().number(sum);
    }

    /** Exact decimal addition. Also used for hash fields. */
    static byte[] sum(byte @Nullable [] before, byte[] by, String noNumber) {
        Double old = before == null ? Double.valueOf(0) : Numbers.parseReal(before);
        Double more = Numbers.parseReal(by);
        if (old == null) {
            throw new CommandError(noNumber);
        }
        if (more == null) {
            throw new CommandError(CommandError.NO_FLOAT);
        }
        if (old.isInfinite() || more.isInfinite()) {
            throw new CommandError("ERR increment would produce NaN or Infinity");
        }
        BigDecimal sum = (before == null ? BigDecimal.ZERO : decimal(before)).add(decimal(by));
        if (Double.isInfinite(sum.doubleValue())) {
            throw new CommandError("ERR increment would produce NaN or Infinity");
        }
        return Numbers.bytes(sum);
    }

    private static BigDecimal decimal(byte[] text) {
        BigDecimal number = Numbers.parseDecimal(text);
        if (number == null) {
            throw new CommandError(CommandError.NO_FLOAT);
        }
        return number;
    }

    private static void addReal(Call call) {
        byte[] key = call.word(1);
        byte[] sum = sum(copy(call.string(key)), call.word(2), CommandError.NO_FLOAT);
        call.db().replace(key, sum);
        call.changed(key, Event.STRING, "incrbyfloat");
        call.reply().bulk(sum);
    }

    private static void common(Call call) {
        boolean onlyLength = false;
        boolean places = false;
        boolean lengths = false;
        long shortest = 0;
        for (int i = 3; i < call.count(); i++) {
            switch (call.option(i)) {
                case "len" -> onlyLength = true;
                case "idx" -> places = true;
                case "withmatchlen" -> lengths = true;
                case "minmatchlen" -> shortest = Math.max(0, call.number(++i));
                default -> throw CommandError.syntax();
            }
        }
        if (places && onlyLength) {
            throw new CommandError("ERR If you want both the length and indexes, please just use IDX.");
        }
        for (int i = 1; i <= 2; i++) {
            long address = call.db().find(call.word(i));
            if (address != Keyspace.NONE && call.db().keys().collection(address) != null) {
                throw new CommandError("ERR The specified keys must contain string values");
            }
        }
        byte[] one = copy(call.string(call.word(1)));
        byte[] other = copy(call.string(call.word(2)));
        Lcs parts = Lcs.of(one == null ? new byte[0] : one, other == null ? new byte[0] : other);
        if (onlyLength) {
            call.reply().number(parts.length());
        } else if (places) {
            parts.write(call.reply(), shortest, lengths);
        } else {
            call.reply().bulk(parts.text());
        }
    }
}
