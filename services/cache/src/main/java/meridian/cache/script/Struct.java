package meridian.cache.script;

import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.List;
import org.luaj.vm2.LuaError;
import org.luaj.vm2.LuaString;
import org.luaj.vm2.LuaTable;
import org.luaj.vm2.LuaValue;
import org.luaj.vm2.Varargs;
import org.luaj.vm2.lib.VarArgFunction;

/** The library {@code struct}: packs values as C structs. */
final class Struct {
    private static final int NUMBER_MAX = 8;

    private Struct() {}

    static LuaTable library() {
        LuaTable library = new LuaTable();
        library.set("pack", new VarArgFunction() {
            @Override
            public Varargs invoke(Varargs arguments) {
                Format format = new Format(arguments.checkjstring(1));
                ByteArrayOutputStream out = new ScriptOutput();
                int next = 2;
                while (format.next(out.size())) {
                    out.writeBytes(new byte[format.padding]);
                    if (format.kind != 'x') {
                        format.write(arguments.arg(next++), out);
                    } else {
                        out.write(0);
                    }
                }
                return LuaString.valueUsing(out.toByteArray());
            }
        });
        library.set("unpack", new VarArgFunction() {
            @Override
            public Varargs invoke(Varargs arguments) {
                Format format = new Format(arguments.checkjstring(1));
                byte[] text = Conversion.bytes(arguments.checkstring(2));
                int at = arguments.optint(3, 1) - 1;
                List<LuaValue> values = new ArrayList<>();
                while (format.next(at)) {
                    at += format.padding;
                    at = format.read(text, at, values);
                    Library.requireFewResults(values.size(), "too many results");
                }
                values.add(valueOf(at + 1));
                return varargsOf(values.toArray(LuaValue[]::new));
            }
        });
        library.set("size", new VarArgFunction() {
            @Override
            public Varargs invoke(Varargs arguments) {
                Format format = new Format(arguments.checkjstring(1));
                int size = 0;
                while (format.next(size)) {
                    if (format.kind == 's' || (format.kind == 'c' && format.size == 0)) {
                        throw new LuaError("variable-size format in 'struct.size'");
                    }
                    size += format.padding + format.size;
                }
                return valueOf(size);
            }
        });
        return library;
    }

    /** Iterates over the items of a format. */
    private static final class Format {
        private final String text;
        private int at;
        private boolean little = true;
        private int alignment = 1;
        private char kind;
        private int size;
        private int padding;

        Format(String text) {
            this.text = text;
        }

        /** @param offset where the next value would be */
        boolean next(int offset) {
            while (at < text.length()) {
                kind = text.charAt(at++);
                switch (kind) {
                    case '>' -> little = false;
                    case '<', '=' -> little = true;
                    case '!' -> alignment = digits(NUMBER_MAX);
                    case ' ' -> {
                        // Nothing.
                    }
                    default -> {
                        size = size();
                        int border = Math.min(size, alignment);
                        boolean aligned = border > 1 && kind != 'c' && kind != 's' && kind != 'x';
                        padding = aligned ? (border - offset % border) % border : 0;
                        return true;
                    }
                }
            }
            return false;
        }

        private int digits(int otherwise) {
            int begin = at;
            while (at < text.length() && Character.isDigit(text.charAt(at)) && at - begin < NUMBER_MAX) {
                at++;
            }
            return at == begin ? otherwise : Integer.parseInt(text.substring(begin, at));
        }

        private int size() {
            return switch (kind) {
                case 'b', 'B', 'x' -> 1;
                case 'h', 'H' -> Short.BYTES;
                case 'l', 'L', 'T', 'd', 'n' -> Long.BYTES;
                case 'f' -> Float.BYTES;
                case 'i', 'I' -> {
                    int given = digits(Integer.BYTES);
                    if (given < 1 || given > NUMBER_MAX) {
                        throw new LuaError("integral size " + given + " is larger than limit of " + NUMBER_MAX);
                    }
                    yield given;
                }
                case 'c' -> digits(1);
                case 's' -> 0;
                default -> throw new LuaError("invalid format option '" + kind + "'");
            };
        }

        void write(LuaValue value, ByteArrayOutputStream out) {
            switch (kind) {
                case 's', 'c' -> {
                    byte[] given = Conversion.bytes(Library.string(value));
                    int length = kind == 's' || size == 0 ? given.length : size;
                    if (given.length < length) {
                        throw new LuaError("string too short");
                    }
                    out.write(given, 0, length);
                    if (kind == 's') {
                        out.write(0);
                    }
                }
                case 'f' -> write(Float.floatToIntBits((float) value.checkdouble()), out);
                case 'd', 'n' -> write(Double.doubleToLongBits(value.checkdouble()), out);
                default -> write((long) value.checkdouble(), out);
            }
        }

        private void write(long number, ByteArrayOutputStream out) {
            for (int i = 0; i < size; i++) {
                int shift = (little ? i : size - 1 - i) * Byte.SIZE;
                out.write((int) (number >>> shift));
            }
        }

        /** Returns where the next value is. */
        int read(byte[] from, int place, List<LuaValue> values) {
            if (kind == 's') {
                int end = place;
                while (end < from.length && from[end] != 0) {
                    end++;
                }
                if (end >= from.length) {
                    throw new LuaError("unfinished string in data");
                }
                values.add(LuaString.valueOf(from, place, end - place));
                return end + 1;
            }
            int length = size;
            if (kind == 'c' && size == 0) {
                // Its length is the value before it.
                if (values.isEmpty() || !values.getLast().isnumber()) {
                    throw new LuaError("format 'c0' needs a previous size");
                }
                length = values.removeLast().toint();
            }
            if (place < 0 || length < 0 || place + length > from.length) {
                throw new LuaError("data string too short");
            }
            switch (kind) {
                case 'x' -> {
                    // Nothing is there.
                }
                case 'c' -> values.add(LuaString.valueOf(from, place, length));
                case 'f' -> values.add(LuaValue.valueOf(Float.intBitsToFloat((int) number(from, place))));
                case 'd', 'n' -> values.add(LuaValue.valueOf(Double.longBitsToDouble(number(from, place))));
                default -> values.add(LuaValue.valueOf((double) integer(from, place)));
            }
            return place + length;
        }

        private long number(byte[] from, int place) {
            long number = 0;
            for (int i = 0; i < size; i++) {
                number = number << Byte.SIZE | (from[place + (little ? size - 1 - i : i)] & 0xFF);
            }
            return number;
        }

        private long integer(byte[] from, int place) {
            long number = number(from, place);
            int unused = Long.SIZE - size * Byte.SIZE;
            return Character.isUpperCase(kind) ? number : number << unused >> unused;
        }
    }
}
