package meridian.cache.script;

import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.luaj.vm2.LuaError;
import org.luaj.vm2.LuaString;
import org.luaj.vm2.LuaTable;
import org.luaj.vm2.LuaValue;
import org.luaj.vm2.Varargs;
import org.luaj.vm2.lib.VarArgFunction;

/** The library {@code cmsgpack}. */
final class MessagePack {
    private static final int DEPTH_MAX = 16;

    private MessagePack() {}

    static LuaTable library() {
        LuaTable library = new LuaTable();
        library.set("pack", new VarArgFunction() {
            @Override
            public Varargs invoke(Varargs arguments) {
                Output out = new Output();
                for (int i = 1; i <= arguments.narg(); i++) {
                    write(arguments.arg(i), out, 0);
                }
                return out.text();
            }
        });
        library.set("unpack", new VarArgFunction() {
            @Override
            public Varargs invoke(Varargs arguments) {
                ByteBuffer in = ByteBuffer.wrap(Conversion.bytes(arguments.checkstring(1)));
                List<LuaValue> values = new ArrayList<>();
                try {
                    while (in.hasRemaining()) {
                        values.add(read(in));
                        Library.requireFewResults(values.size(), "too many return values at once");
                    }
                } catch (BufferUnderflowException _) {
                    throw new LuaError("Missing bytes in input.");
                }
                return varargsOf(values.toArray(LuaValue[]::new));
            }
        });
        return library;
    }

    /** Big-endian output. */
    static final class Output extends ScriptOutput {
        void number(long value, int bytes) {
            for (int i = bytes - 1; i >= 0; i--) {
                write((int) (value >>> (i * Byte.SIZE)));
            }
        }
    }

    private static void write(LuaValue value, Output out, int depth) {
        switch (value.type()) {
            case LuaValue.TBOOLEAN -> out.write(value.toboolean() ? 0xC3 : 0xC2);
            case LuaValue.TNUMBER, LuaValue.TINT -> writeNumber(value.todouble(), out);
            case LuaValue.TSTRING -> {
                byte[] text = Conversion.bytes(value.checkstring());
                writeHead(text.length, out, 0xA0, 32, 0xD9, 0xDA);
                out.writeBytes(text);
            }
            case LuaValue.TTABLE -> {
                if (depth < DEPTH_MAX) {
                    writeTable((LuaTable) value, out, depth + 1);
                } else {
                    out.write(0xC0);
                }
            }
            default -> out.write(0xC0);
        }
    }

    /** @param eight the head for a length of eight bits, or 0 if there is none; the next ones are for 16 and 32 bits */
    private static void writeHead(int length, Output out, int small, int smallMax, int eight, int sixteen) {
        if (length < smallMax) {
            out.write(small | length);
        } else if (eight != 0 && length <= 0xFF) {
            out.write(eight);
            out.write(length);
        } else if (length <= 0xFFFF) {
            out.write(sixteen);
            out.number(length, Short.BYTES);
        } else {
            out.write(sixteen + 1);
            out.number(length, Integer.BYTES);
        }
    }

    private static void writeNumber(double number, Output out) {
        long whole = (long) number;
        if (whole != number) {
            boolean single = (float) number == number;
            out.write(single ? 0xCA : 0xCB);
            out.number(
                    single ? Float.floatToIntBits((float) number) : Double.doubleToLongBits(number),
                    single ? Float.BYTES : Double.BYTES);
        } else if (whole >= 0) {
            if (whole <= 0x7F) {
                out.write((int) whole);
            } else {
                int size = whole <= 0xFF ? 0 : whole <= 0xFFFF ? 1 : whole <= 0xFFFF_FFFFL ? 2 : 3;
                out.write(0xCC + size);
                out.number(whole, 1 << size);
            }
        } else if (whole >= -32) {
            out.write((int) whole);
        } else {
            int size = whole >= Byte.MIN_VALUE ? 0 : whole >= Short.MIN_VALUE ? 1 : whole >= Integer.MIN_VALUE ? 2 : 3;
            out.write(0xD0 + size);
            out.number(whole, 1 << size);
        }
    }

    private static void writeTable(LuaTable table, Output out, int depth) {
        LuaValue[] keys = table.keys();
        if (table.rawlen() == keys.length) {
            writeHead(keys.length, out, 0x90, 16, 0, 0xDC);
            for (int i = 1; i <= keys.length; i++) {
                write(table.rawget(i), out, depth);
            }
        } else {
            writeHead(keys.length, out, 0x80, 16, 0, 0xDE);
            for (LuaValue key : keys) {
                write(key, out, depth);
                write(table.rawget(key), out, depth);
            }
        }
    }

    private static LuaValue read(ByteBuffer in) {
        Limits.current().step();
        int head = in.get() & 0xFF;
        if (head <= 0x7F) {
            return LuaValue.valueOf(head);
        }
        if (head >= 0xE0) {
            return LuaValue.valueOf((byte) head);
        }
        if (head >= 0xA0 && head <= 0xBF) {
            return text(in, head & 0x1F);
        }
        if (head >= 0x90 && head <= 0x9F) {
            return list(in, head & 0xF);
        }
        if (head <= 0x8F) {
            return map(in, head & 0xF);
        }
        return switch (head) {
            case 0xC0 -> LuaValue.NIL;
            case 0xC2 -> LuaValue.FALSE;
            case 0xC3 -> LuaValue.TRUE;
            case 0xC4, 0xD9 -> text(in, in.get() & 0xFF);
            case 0xC5, 0xDA -> text(in, in.getShort() & 0xFFFF);
            case 0xC6, 0xDB -> text(in, in.getInt());
            case 0xCA -> LuaValue.valueOf(in.getFloat());
            case 0xCB -> LuaValue.valueOf(in.getDouble());
            case 0xCC -> LuaValue.valueOf(in.get() & 0xFF);
            case 0xCD -> LuaValue.valueOf(in.getShort() & 0xFFFF);
            case 0xCE -> LuaValue.valueOf((double) (in.getInt() & 0xFFFF_FFFFL));
            case 0xCF, 0xD3 -> LuaValue.valueOf((double) in.getLong());
            case 0xD0 -> LuaValue.valueOf(in.get());
            case 0xD1 -> LuaValue.valueOf(in.getShort());
            case 0xD2 -> LuaValue.valueOf(in.getInt());
            case 0xDC -> list(in, in.getShort() & 0xFFFF);
            case 0xDD -> list(in, in.getInt());
            case 0xDE -> map(in, in.getShort() & 0xFFFF);
            case 0xDF -> map(in, in.getInt());
            default -> throw new LuaError("Bad data format in input.");
        };
    }

    private static void requireLeft(ByteBuffer in, int count) {
        if (count < 0 || count > in.remaining()) {
            throw new LuaError("Missing bytes in input.");
        }
    }

    private static LuaValue text(ByteBuffer in, int length) {
        requireLeft(in, length);
        byte[] text = new byte[length];
        in.get(text);
        return LuaString.valueUsing(text);
    }

    private static LuaTable list(ByteBuffer in, int size) {
        requireLeft(in, size);
        LuaTable list = new LuaTable();
        for (int i = 1; i <= size; i++) {
            list.rawset(i, read(in));
        }
        return list;
    }

    private static LuaTable map(ByteBuffer in, int size) {
        requireLeft(in, size);
        LuaTable map = new LuaTable();
        for (int i = 0; i < size; i++) {
            LuaValue key = read(in);
            LuaValue value = read(in);
            if (!key.isnil()) {
                map.rawset(key, value);
            }
        }
        return map;
    }
}
