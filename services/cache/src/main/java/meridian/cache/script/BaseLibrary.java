package meridian.cache.script;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.regex.Pattern;
import meridian.cache.engine.Numbers;
import org.luaj.vm2.LuaError;
import org.luaj.vm2.LuaString;
import org.luaj.vm2.LuaTable;
import org.luaj.vm2.LuaValue;
import org.luaj.vm2.Varargs;

/** Lua 5.1's global functions, where LuaJ's differ from them or have no limit. */
final class BaseLibrary {
    private static final Pattern LUAJ_POSITION = Pattern.compile("^[@=]?([^\\s:]+):(\\d+) ");
    private static final Pattern DECIMAL = Pattern.compile("[+-]?+(\\d++\\.?+\\d*+|\\.\\d++)([eE][+-]?+\\d++)?+");
    private static final Pattern HEXADECIMAL = Pattern.compile("[+-]?0[xX]\\p{XDigit}{1,64}");

    private BaseLibrary() {}

    /** What {@code error} raises: its value reaches {@code pcall} unchanged. */
    static final class Raised extends LuaError {
        private static final long serialVersionUID = 1;

        Raised(LuaValue value) {
            super(value);
        }
    }

    static void install(LuaTable globals) {
        new Library(globals)
                .define("error", BaseLibrary::error)
                .define("assert", BaseLibrary::assertion)
                .define("pcall", BaseLibrary::protectedCall)
                .define("xpcall", BaseLibrary::callWithHandler)
                .define("tostring", arguments -> toText(arguments.checkvalue(1)))
                .define("tonumber", BaseLibrary::toNumber)
                .define("unpack", BaseLibrary::unpack)
                .define("collectgarbage", _ -> LuaValue.ZERO);
    }

    /** The value that {@code pcall} returns for an error. */
    static LuaValue valueOf(LuaError error) {
        if (error instanceof Raised) {
            return error.getMessageObject();
        }
        return LuaValue.valueOf(LUAJ_POSITION
                .matcher(String.valueOf(error.getMessage()).stripTrailing())
                .replaceFirst("$1:$2: "));
    }

    private static Varargs error(Varargs arguments) {
        LuaValue value = arguments.arg1();
        String position = Limits.current().position(arguments.optint(2, 1));
        throw new Raised(
                value.isstring() && !position.isEmpty()
                        ? LuaValue.valueOf(position).concat(Library.string(value))
                        : value);
    }

    private static Varargs assertion(Varargs arguments) {
        if (arguments.checkvalue(1).toboolean()) {
            return arguments;
        }
        return error(arguments.optstring(2, LuaValue.valueOf("assertion failed!")));
    }

    private static Varargs protectedCall(Varargs arguments) {
        try {
            return LuaValue.varargsOf(
                    LuaValue.TRUE, Limits.current().nestedCall(arguments.checkvalue(1), arguments.subargs(2)));
        } catch (LuaError e) {
            // As in Redis 7, the error of a command is returned as a string.
            LuaValue value = valueOf(e);
            return LuaValue.varargsOf(
                    LuaValue.FALSE, value.istable() && value.rawget("err").isstring() ? value.rawget("err") : value);
        }
    }

    private static Varargs callWithHandler(Varargs arguments) {
        LuaValue handler = arguments.checkvalue(2);
        try {
            return LuaValue.varargsOf(LuaValue.TRUE, Limits.current().nestedCall(arguments.arg1(), LuaValue.NONE));
        } catch (LuaError e) {
            return LuaValue.varargsOf(LuaValue.FALSE, handler.call(valueOf(e)));
        }
    }

    private static LuaValue toText(LuaValue value) {
        LuaValue custom = value.metatag(LuaValue.TOSTRING);
        if (!custom.isnil()) {
            return custom.call(value);
        }
        return value.isstring() ? Library.string(value) : LuaValue.valueOf(value.tojstring());
    }

    private static LuaValue toNumber(Varargs arguments) {
        LuaValue value = arguments.checkvalue(1);
        int base = arguments.optint(2, 10);
        if (base != 10) {
            arguments.argcheck(base >= Character.MIN_RADIX && base <= Character.MAX_RADIX, 2, "base out of range");
            return Library.string(value).tonumber(base);
        }
        if (!(value instanceof LuaString string)) {
            return value.tonumber();
        }
        byte[] bytes = Conversion.bytes(string);
        Long integer = Numbers.parse(bytes);
        if (integer != null) {
            return LuaValue.valueOf(integer.doubleValue());
        }
        String text = new String(bytes, StandardCharsets.ISO_8859_1).strip();
        if (DECIMAL.matcher(text).matches()) {
            return LuaValue.valueOf(Double.parseDouble(text));
        }
        if (HEXADECIMAL.matcher(text).matches()) {
            return LuaValue.valueOf(Double.parseDouble(text + "p0"));
        }
        Double infinite = Numbers.parseReal(bytes);
        return infinite == null ? LuaValue.NIL : LuaValue.valueOf(infinite);
    }

    private static Varargs unpack(Varargs arguments) {
        LuaTable table = arguments.checktable(1);
        int first = arguments.optint(2, 1);
        long count = (long) arguments.optint(3, table.rawlen()) - first + 1;
        Library.requireFewResults(count, "too many results to unpack");
        LuaValue[] values = new LuaValue[(int) Math.max(0, count)];
        Arrays.setAll(values, i -> table.rawget(first + i));
        return LuaValue.varargsOf(values);
    }
}
