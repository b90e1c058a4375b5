package meridian.cache.script;

import java.nio.charset.StandardCharsets;
import org.luaj.vm2.LuaError;
import org.luaj.vm2.LuaString;
import org.luaj.vm2.LuaTable;
import org.luaj.vm2.LuaUserdata;
import org.luaj.vm2.LuaValue;
import org.luaj.vm2.lib.OneArgFunction;

/** The library {@code cjson}. */
final class Json {
    private static final LuaValue NULL = new LuaUserdata(Json.class);
    private static final int DEPTH_MAX = 1000;
    private static final String DIGITS = "0123456789abcdef";

    private Json() {}

    static LuaTable library() {
        LuaTable library = new LuaTable();
        library.set("null", NULL);
        library.set("encode", new OneArgFunction() {
            @Override
            public LuaValue call(LuaValue value) {
                ScriptOutput out = new ScriptOutput();
                write(value, out, 0);
                return out.text();
            }
        });
        library.set("decode", new OneArgFunction() {
            @Override
            public LuaValue call(LuaValue text) {
                Parser parser = new Parser(Conversion.bytes(text.checkstring()));
                LuaValue value = parser.value(0);
                parser.end();
                return value;
            }
        });
        return library;
    }

    private static void write(LuaValue value, ScriptOutput out, int depth) {
        if (depth > DEPTH_MAX) {
            throw new LuaError("Cannot serialise, excessive depth (" + depth + ")");
        }
        switch (value.type()) {
            case LuaValue.TNIL -> out.write("null");
            case LuaValue.TBOOLEAN -> out.write(value.toboolean() ? "true" : "false");
            case LuaValue.TNUMBER, LuaValue.TINT -> {
                double number = value.todouble();
                if (Double.isNaN(number) || Double.isInfinite(number)) {
                    throw new LuaError("Cannot serialise number: must not be NaN or Inf");
                }
                out.write(NumberFormat.of(number));
            }
            case LuaValue.TSTRING -> writeText(Conversion.bytes(value.checkstring()), out);
            case LuaValue.TTABLE -> writeTable((LuaTable) value, out, depth);
            default -> {
                if (!value.isuserdata(Json.class)) {
                    throw new LuaError("Cannot serialise " + value.typename() + ": type not supported");
                }
                out.write("null");
            }
        }
    }

    private static void writeText(byte[] text, ScriptOutput out) {
        out.write('"');
        for (byte c : text) {
            switch (c) {
                case '"' -> out.write("\\\"");
                case '\\' -> out.write("\\\\");
                case '/' -> out.write("\\/");
                case '\b' -> out.write("\\b");
                case '\f' -> out.write("\\f");
                case '\n' -> out.write("\\n");
                case '\r' -> out.write("\\r");
                case '\t' -> out.write("\\t");
                default -> {
                    if ((c >= 0 && c < ' ') || c == 0x7F) {
                        out.write("\\u00" + DIGITS.charAt(c >>> 4) + DIGITS.charAt(c & 15));
                    } else {
                        out.write(c);
                    }
                }
            }
        }
        out.write('"');
    }

    /** A list if its keys are numbers from 1 on. */
    private static void writeTable(LuaTable table, ScriptOutput out, int depth) {
        LuaValue[] keys = table.keys();
        int length = table.rawlen();
        if (length > 0 && length == keys.length) {
            out.write('[');
            for (int i = 1; i <= length; i++) {
                if (i > 1) {
                    out.write(',');
                }
                write(table.rawget(i), out, depth + 1);
            }
            out.write(']');
            return;
        }
        out.write('{');
        for (int i = 0; i < keys.length; i++) {
            if (i > 0) {
                out.write(',');
            }
            if (!keys[i].isstring()) {
                throw new LuaError("Cannot serialise table: table key must be a number or string");
            }
            writeText(Conversion.text(keys[i]), out);
            out.write(':');
            write(table.rawget(keys[i]), out, depth + 1);
        }
        out.write('}');
    }

    private static final class Parser {
        private final byte[] text;
        private int at;

        Parser(byte[] text) {
            this.text = text;
        }

        private LuaError wrong(String expected) {
            return new LuaError("Expected " + expected + " but found " + (at < text.length ? "invalid token" : "T_END")
                    + " at character " + (at + 1));
        }

        private int peek() {
            while (at < text.length && " \t\r\n".indexOf(text[at]) >= 0) {
                at++;
            }
            return at < text.length ? text[at] : -1;
        }

        void end() {
            if (peek() >= 0) {
                throw wrong("the end");
            }
        }

        LuaValue value(int depth) {
            Limits.current().step();
            if (depth > DEPTH_MAX) {
                throw new LuaError("Found too many nested data structures (" + depth + ")");
            }
            return switch (peek()) {
                case '{' -> object(depth);
                case '[' -> list(depth);
                case '"' -> string();
                case 't' -> word("true", LuaValue.TRUE);
                case 'f' -> word("false", LuaValue.FALSE);
                case 'n' -> word("null", NULL);
                default -> number();
            };
        }

        private LuaValue word(String word, LuaValue value) {
            for (int i = 0; i < word.length(); i++) {
                if (at >= text.length || text[at] != word.charAt(i)) {
                    throw wrong("value");
                }
                at++;
            }
            return value;
        }

        private LuaValue number() {
            int begin = at;
            while (at < text.length && "+-.0123456789eE".indexOf(text[at]) >= 0) {
                at++;
            }
            try {
                return LuaValue.valueOf(
                        Double.parseDouble(new String(text, begin, at - begin, StandardCharsets.US_ASCII)));
            } catch (NumberFormatException _) {
                at = begin;
                throw wrong("value");
            }
        }

        private LuaTable object(int depth) {
            LuaTable table = new LuaTable();
            at++;
            if (peek() == '}') {
                at++;
                return table;
            }
            while (true) {
                if (peek() != '"') {
                    throw wrong("object key string");
                }
                LuaValue key = string();
                if (peek() != ':') {
                    throw wrong("colon");
                }
                at++;
                table.rawset(key, value(depth + 1));
                int next = peek();
                at++;
                if (next == '}') {
                    return table;
                }
                if (next != ',') {
                    at--;
                    throw wrong("comma or object end");
                }
            }
        }

        private LuaTable list(int depth) {
            LuaTable table = new LuaTable();
            at++;
            if (peek() == ']') {
                at++;
                return table;
            }
            for (int i = 1; true; i++) {
                table.rawset(i, value(depth + 1));
                int next = peek();
                at++;
                if (next == ']') {
                    return table;
                }
                if (next != ',') {
                    at--;
                    throw wrong("comma or array end");
                }
            }
        }

        private LuaString string() {
            ScriptOutput out = new ScriptOutput();
            at++;
            while (at < text.length && text[at] != '"') {
                byte c = text[at++];
                if (c != '\\') {
                    out.write(c);
                } else if (at < text.length) {
                    escaped(out);
                }
            }
            if (at >= text.length) {
                throw wrong("string end");
            }
            at++;
            return out.text();
        }

        private void escaped(ScriptOutput out) {
            byte c = text[at++];
            switch (c) {
                case 'b' -> out.write('\b');
                case 'f' -> out.write('\f');
                case 'n' -> out.write('\n');
                case 'r' -> out.write('\r');
                case 't' -> out.write('\t');
                case 'u' -> {
                    int unit = unit();
                    boolean pair = Character.isHighSurrogate((char) unit)
                            && at + 1 < text.length
                            && text[at] == '\\'
                            && text[at + 1] == 'u';
                    if (pair) {
                        at += 2;
                        unit = Character.toCodePoint((char) unit, (char) unit());
                    }
                    out.writeBytes(Character.toString(unit).getBytes(StandardCharsets.UTF_8));
                }
                default -> out.write(c);
            }
        }

        private int unit() {
            if (at + 4 > text.length) {
                throw wrong("four digits");
            }
            int unit = 0;
            for (int i = 0; i < 4; i++) {
                int digit = Character.digit(text[at++], 16);
                if (digit < 0) {
                    throw wrong("four digits");
                }
                unit = unit << 4 | digit;
            }
            return unit;
        }
    }
}
