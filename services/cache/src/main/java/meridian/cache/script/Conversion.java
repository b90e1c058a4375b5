package meridian.cache.script;

import io.netty.buffer.ByteBuf;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import meridian.cache.engine.Numbers;
import meridian.cache.engine.Reply;
import org.luaj.vm2.LuaString;
import org.luaj.vm2.LuaTable;
import org.luaj.vm2.LuaValue;

/**
 * Converts replies to Lua values, and Lua values to replies.
 *
 * @param resp3 whether the script has called {@code redis.setresp(3)}
 */
record Conversion(Reply reply, boolean resp3) {
    private static final int LINE_LENGTH_MAX = 64 << 10;
    private static final int DEPTH_MAX = 200;
    private static final double WHOLE_MAX = 1e15;

    static byte[] bytes(LuaString text) {
        Limits.current().requireMemory(text.m_length);
        return Arrays.copyOfRange(text.m_bytes, text.m_offset, text.m_offset + text.m_length);
    }

    /** As a command argument: numbers are formatted as in Lua. */
    static byte[] text(LuaValue value) {
        return value instanceof LuaString text
                ? bytes(text)
                : format(value.todouble()).getBytes(StandardCharsets.US_ASCII);
    }

    /** At most 17 digits, and no more than it takes. */
    static String format(double value) {
        if (value == Math.rint(value) && Math.abs(value) < WHOLE_MAX * 100) {
            return Long.toString((long) value);
        }
        return Numbers.format(value);
    }

    static LuaValue read(ByteBuf in) {
        Limits.current().step();
        byte kind = in.readByte();
        String line = line(in);
        return switch (kind) {
            case '+' -> table("ok", LuaValue.valueOf(line));
            case '-' -> table("err", LuaValue.valueOf(line));
            case ':' -> LuaValue.valueOf(Double.parseDouble(line));
            case '$' -> line.equals("-1") ? LuaValue.FALSE : bulk(in, Integer.parseInt(line));
            case '*' -> line.equals("-1") ? LuaValue.FALSE : collection(in, kind, Integer.parseInt(line));
            case '%' -> table("map", collection(in, kind, Integer.parseInt(line)));
            case '~' -> table("set", collection(in, kind, Integer.parseInt(line)));
            case ',' -> table("double", LuaValue.valueOf(Double.parseDouble(line.replace("inf", "Infinity"))));
            case '=' -> {
                LuaString text = bulk(in, Integer.parseInt(line));
                LuaTable verbatim = table("format", text.substring(0, "txt".length()));
                verbatim.rawset("string", text.substring("txt:".length(), text.length()));
                yield table("verbatim_string", verbatim);
            }
            case '_' -> LuaValue.NIL;
            default -> throw new IllegalStateException("a reply begins with " + (char) kind);
        };
    }

    private static LuaString bulk(ByteBuf in, int length) {
        byte[] text = new byte[length];
        in.readBytes(text).skipBytes(2);
        return LuaString.valueUsing(text);
    }

    private static LuaTable collection(ByteBuf in, byte kind, int size) {
        LuaTable table = new LuaTable(kind == '*' ? size : 0, 0);
        for (int i = 1; i <= size; i++) {
            LuaValue key = kind == '*' ? LuaValue.valueOf(i) : read(in);
            table.rawset(key, kind == '~' ? LuaValue.TRUE : read(in));
        }
        return table;
    }

    private static String line(ByteBuf in) {
        int end = in.bytesBefore((byte) '\r');
        String line = in.readCharSequence(end, StandardCharsets.UTF_8).toString();
        in.skipBytes(2);
        return line;
    }

    static LuaTable table(String field, LuaValue value) {
        LuaTable table = new LuaTable();
        table.rawset(field, value);
        return table;
    }

    void write(LuaValue value, int depth) {
        Limits.current().step();
        if (reply.hasOverflowed()) {
            // The script takes effect, and the client is told that its reply was too large.
            return;
        }
        if (depth > DEPTH_MAX || reply.isFull()) {
            throw new Limits.Exceeded("Script aborted: its reply is too large or too deeply nested");
        }
        switch (value.type()) {
            case LuaValue.TSTRING -> reply.bulk(bytes(value.checkstring()));
            case LuaValue.TNUMBER, LuaValue.TINT -> reply.number((long) value.todouble());
            case LuaValue.TBOOLEAN -> {
                if (resp3) {
                    reply.bool(value.toboolean());
                } else if (value.toboolean()) {
                    reply.number(1);
                } else {
                    reply.nothing();
                }
            }
            case LuaValue.TTABLE -> writeTable((LuaTable) value, depth + 1);
            default -> reply.nothing();
        }
    }

    private void writeTable(LuaTable table, int depth) {
        if (table.rawget("err").isstring()) {
            reply.error(oneLine(table.rawget("err").tojstring()));
        } else if (table.rawget("ok").isstring()) {
            reply.simple(oneLine(table.rawget("ok").tojstring()));
        } else if (table.rawget("double").isnumber()) {
            reply.real(table.rawget("double").todouble());
        } else if (table.rawget("map") instanceof LuaTable map) {
            LuaValue[] keys = map.keys();
            reply.map(keys.length);
            for (LuaValue key : keys) {
                write(key, depth);
                write(map.rawget(key), depth);
            }
        } else if (table.rawget("set") instanceof LuaTable set) {
            LuaValue[] members = set.keys();
            reply.set(members.length);
            Arrays.stream(members).forEach(member -> write(member, depth));
        } else {
            List<LuaValue> elements = new ArrayList<>();
            for (int i = 1; !table.rawget(i).isnil(); i++) {
                elements.add(table.rawget(i));
            }
            reply.array(elements.size());
            elements.forEach(element -> write(element, depth));
        }
    }

    /** A line break would end the reply early, and the rest would pass for another one. */
    static String oneLine(String text) {
        return text.substring(0, Math.min(text.length(), LINE_LENGTH_MAX))
                .replace('\r', ' ')
                .replace('\n', ' ');
    }
}
