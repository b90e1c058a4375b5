package meridian.cache.command;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import meridian.cache.data.Keyspace;
import meridian.cache.engine.Call;
import meridian.cache.engine.Command;
import meridian.cache.engine.Command.Keys;
import meridian.cache.engine.CommandError;
import meridian.cache.engine.Event;
import meridian.cache.engine.Numbers;
import org.jspecify.annotations.Nullable;

/** Bitmap commands. Bit 0 is the highest bit of the first byte. */
final class BitmapCommands {
    private static final Command.Definitions OF = new Command.Definitions(Command.Group.BITMAP);
    private static final long BIT_MAX = (1L << 32) - 1;
    private static final String BAD_OFFSET = "ERR bit offset is not an integer or out of range";

    static final List<Command> ALL = List.of(
            OF.read("getbit", 3, "Returns a bit.", call -> {
                long bit = bit(call, 2);
                Keyspace.Text text = call.string(call.word(1));
                call.reply().number(text == null ? 0 : get(text, bit));
            }),
            OF.write("setbit", 4, "Sets a bit.", BitmapCommands::set),
            OF.read("bitcount", -2, "Counts the bits that are set.", BitmapCommands::count),
            OF.read("bitpos", -3, "Finds the first set or clear bit.", BitmapCommands::position),
            OF.write(
                    "bitop",
                    -4,
                    Keys.from(2, -1, 1),
                    "Performs a bitwise operation on several strings.",
                    BitmapCommands::combine),
            OF.write("bitfield", -2, "Reads and changes integer bit fields.", call -> fields(call, true)),
            OF.read("bitfield_ro", -2, "Reads integer bit fields.", call -> fields(call, false)));

    private BitmapCommands() {}

    private static long bit(Call call, int place) {
        long bit = call.number(place, BAD_OFFSET);
        if (bit < 0 || bit > BIT_MAX) {
            throw new CommandError(BAD_OFFSET);
        }
        return bit;
    }

    private static int get(Keyspace.Text text, long bit) {
        long at = bit >>> 3;
        return at >= text.length() ? 0 : text.array()[text.offset() + (int) at] >>> (7 - (bit & 7)) & 1;
    }

    /** The string at the key, grown to contain the bit. It may be modified in place. */
    private static Keyspace.Text reserve(Call call, byte[] key, long lastBit) {
        Keyspace.Text text = call.string(key);
        long length = (lastBit >>> 3) + 1;
        if (text != null && length <= text.length()) {
            // A field of 64 bits spans up to nine bytes.
            call.db().keys().saveText(key, (int) Math.max(0, length - Long.BYTES - 1), (int) length);
            return text;
        }
        call.requireCapacity(length);
        byte[] longer = new byte[(int) length];
        if (text != null) {
            System.arraycopy(text.array(), text.offset(), longer, 0, text.length());
        }
        call.db().replace(key, longer);
        return call.db().textAt(call.db().peek(key));
    }

    private static void put(Keyspace.Text text, long bit, long value) {
        int at = text.offset() + (int) (bit >>> 3);
        int mask = 1 << (7 - (bit & 7));
        text.array()[at] = (byte) (value == 0 ? text.array()[at] & ~mask : text.array()[at] | mask);
    }

    private static void set(Call call) {
        long bit = bit(call, 2);
        long value = call.number(3, "ERR bit is not an integer or out of range");
        if (value != 0 && value != 1) {
            throw new CommandError("ERR bit is not an integer or out of range");
        }
        byte[] key = call.word(1);
        Keyspace.Text text = reserve(call, key, bit);
        call.reply().number(get(text, bit));
        put(text, bit, value);
        call.changed(key, Event.STRING, "setbit");
    }

    /** A bit range with an exclusive end. */
    private record Stretch(long from, long to) {
        /** @param place the index of the start argument; offsets are bytes unless BIT follows */
        static Stretch read(Call call, int place, int length, boolean counting) {
            long total = length;
            long unit = Byte.SIZE;
            if (call.count() > place + 2) {
                switch (call.option(place + 2)) {
                    case "bit" -> {
                        total = (long) length * Byte.SIZE;
                        unit = 1;
                    }
                    case "byte" -> {
                        // As usual.
                    }
                    default -> throw CommandError.syntax();
                }
            }
            long from = call.number(place);
            long to = call.count() > place + 1 ? call.number(place + 1) : -1;
            if (counting && from < 0 && to < 0 && from > to) {
                return new Stretch(0, 0);
            }
            long first = from < 0 ? Math.max(0, total + from) : from;
            long last = Math.min(to < 0 ? Math.max(0, total + to) : to, total - 1);
            return first > last ? new Stretch(0, 0) : new Stretch(first * unit, (last + 1) * unit);
        }
    }

    private static void count(Call call) {
        if (call.count() == 3 || call.count() > 5) {
            throw CommandError.syntax();
        }
        Keyspace.Text text = call.string(call.word(1));
        int length = text == null ? 0 : text.length();
        Stretch stretch =
                call.count() > 2 ? Stretch.read(call, 2, length, true) : new Stretch(0, (long) length * Byte.SIZE);
        long found = 0;
        long bit = stretch.from;
        while (text != null && bit < stretch.to) {
            if ((bit & 7) == 0 && bit + Byte.SIZE <= stretch.to) {
                found += Integer.bitCount(text.array()[text.offset() + (int) (bit >>> 3)] & 0xFF);
                bit += Byte.SIZE;
            } else {
                found += get(text, bit++);
            }
        }
        call.reply().number(found);
    }

    private static void position(Call call) {
        long wanted = call.number(2);
        if (wanted != 0 && wanted != 1) {
            throw new CommandError("ERR The bit argument must be 1 or 0.");
        }
        if (call.count() > 6) {
            throw CommandError.syntax();
        }
        Keyspace.Text text = call.string(call.word(1));
        if (text == null) {
            call.reply().number(wanted == 0 ? 0 : -1);
            return;
        }
        long all = (long) text.length() * Byte.SIZE;
        Stretch stretch = call.count() > 3 ? Stretch.read(call, 3, text.length(), false) : new Stretch(0, all);
        int skipped = wanted == 0 ? -1 : 0;
        long bit = stretch.from;
        while (bit < stretch.to) {
            if ((bit & 7) == 0
                    && bit + Byte.SIZE <= stretch.to
                    && text.array()[text.offset() + (int) (bit >>> 3)] == skipped) {
                bit += Byte.SIZE;
            } else if (get(text, bit) == wanted) {
                call.reply().number(bit);
                return;
            } else {
                bit++;
            }
        }
        // Without an explicit end, the string counts as padded with zeros.
        boolean open = wanted == 0 && call.count() < 5 && stretch.to > stretch.from;
        call.reply().number(open ? all : -1);
    }

    private static void combine(Call call) {
        String operation = call.option(1);
        if (!List.of("and", "or", "xor", "not").contains(operation)) {
            throw CommandError.syntax();
        }
        if (operation.equals("not") && call.count() != 4) {
            throw new CommandError("ERR BITOP NOT must be called with a single source key.");
        }
        List<byte[]> sources = new ArrayList<>();
        for (byte[] key : call.from(3)) {
            byte[] source = StringCommands.copy(call.string(key));
            sources.add(source == null ? new byte[0] : source);
        }
        int length = sources.stream().mapToInt(source -> source.length).max().orElse(0);
        byte[] result = Arrays.copyOf(sources.getFirst(), length);
        for (int i = 0; i < length; i++) {
            if (operation.equals("not")) {
                result[i] = (byte) ~result[i];
            }
            for (byte[] source : sources.subList(1, sources.size())) {
                int other = i < source.length ? source[i] : 0;
                result[i] = (byte)
                        switch (operation) {
                            case "and" -> result[i] & other;
                            case "or" -> result[i] | other;
                            default -> result[i] ^ other;
                        };
            }
        }
        byte[] target = call.word(2);
        if (length == 0) {
            call.delete(target);
        } else {
            call.db().put(target, result, Keyspace.NEVER);
            call.changed(target, Event.STRING, "set");
        }
        call.reply().number(length);
    }

    /** The overflow behaviour. */
    private enum Overflow {
        WRAP,
        SAT,
        FAIL
    }

    /** A bit field: its offset, width and signedness. */
    private record Field(long offset, int bits, boolean signed) {
        private static final int BITS_MAX = 64;

        static Field read(Call call, int place) {
            String type = call.option(place);
            Integer bits = null;
            try {
                bits = Integer.valueOf(type.substring(1));
            } catch (NumberFormatException | StringIndexOutOfBoundsException _) {
                // Reported below.
            }
            boolean signed = type.startsWith("i");
            if (bits == null || (!signed && !type.startsWith("u")) || bits < 1 || bits > (signed ? BITS_MAX : 63)) {
                throw new CommandError("ERR Invalid bitfield type. Use something like i16 u8. Note that u64 is not"
                        + " supported but i64 is.");
            }
            String offset = call.text(place + 1);
            boolean counted = offset.startsWith("#");
            Long number = Numbers.parse((counted ? offset.substring(1) : offset).getBytes(StandardCharsets.UTF_8));
            int unit = counted ? bits : 1;
            if (number == null || number < 0 || number > BIT_MAX / unit) {
                throw new CommandError(BAD_OFFSET);
            }
            return new Field(number * unit, bits, signed);
        }

        long last() {
            return offset + bits - 1;
        }

        long get(Keyspace.@Nullable Text text) {
            long value = 0;
            for (int i = 0; i < bits; i++) {
                value = value << 1 | (text == null ? 0 : BitmapCommands.get(text, offset + i));
            }
            return shorten(value);
        }

        void put(Keyspace.Text text, long value) {
            for (int i = 0; i < bits; i++) {
                BitmapCommands.put(text, offset + i, value >>> (bits - 1 - i) & 1);
            }
        }

        /** Truncated to the field's width. */
        private long shorten(long value) {
            int unused = BITS_MAX - bits;
            return signed ? value << unused >> unused : value << unused >>> unused;
        }

        /** The sum after overflow handling; null if it fails. */
        @Nullable
        Long fit(long one, long other, Overflow overflow) {
            long sum = one + other;
            boolean beyond = ((one ^ sum) & (other ^ sum)) < 0;
            long min = signed ? -1L << (bits - 1) : 0;
            long max = signed ? ~min : (1L << bits) - 1;
            boolean high = beyond ? one > 0 : sum > max;
            boolean low = beyond ? one < 0 : sum < min;
            if (!high && !low) {
                return sum;
            }
            return switch (overflow) {
                case WRAP -> shorten(sum);
                case SAT -> high ? max : min;
                case FAIL -> null;
            };
        }
    }

    private static void fields(Call call, boolean mayWrite) {
        List<Runnable> steps = new ArrayList<>();
        byte[] key = call.word(1);
        Overflow overflow = Overflow.WRAP;
        for (int i = 2; i < call.count(); i++) {
            String operation = call.option(i);
            if (operation.equals("overflow") && mayWrite) {
                overflow = switch (call.option(++i)) {
                    case "wrap" -> Overflow.WRAP;
                    case "sat" -> Overflow.SAT;
                    case "fail" -> Overflow.FAIL;
                    default -> throw new CommandError("ERR Invalid OVERFLOW type specified");
                };
            } else if (operation.equals("get") && i + 2 < call.count()) {
                Field field = Field.read(call, i + 1);
                steps.add(() -> call.reply().number(field.get(call.string(key))));
                i += 2;
            } else if ((operation.equals("set") || operation.equals("incrby")) && i + 3 < call.count()) {
                if (!mayWrite) {
                    throw new CommandError("ERR BITFIELD_RO only supports the GET subcommand");
                }
                Field field = Field.read(call, i + 1);
                long value = call.number(i + 3);
                Overflow rule = overflow;
                boolean add = operation.equals("incrby");
                steps.add(() -> change(call, key, field, value, add, rule));
                i += 3;
            } else {
                throw CommandError.syntax();
            }
        }
        call.reply().array(steps.size());
        steps.forEach(Runnable::run);
    }

    private static void change(Call call, byte[] key, Field field, long value, boolean add, Overflow overflow) {
        Keyspace.Text old = call.string(key);
        Keyspace.Text text = reserve(call, key, field.last());
        long before = field.get(text);
        Long next = field.fit(add ? before : 0, value, overflow);
        if (next == null) {
            if (old == null || old.length() < text.length()) {
                call.changed(key, Event.STRING, "setbit");
            }
            call.reply().nothing();
            return;
        }
        field.put(text, next);
        call.changed(key, Event.STRING, "setbit");
        call.reply().number(add ? next : before);
    }
}
