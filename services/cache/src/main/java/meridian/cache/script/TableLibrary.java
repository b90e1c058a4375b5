package meridian.cache.script;

import java.util.Arrays;
import org.luaj.vm2.LuaError;
import org.luaj.vm2.LuaString;
import org.luaj.vm2.LuaTable;
import org.luaj.vm2.LuaValue;
import org.luaj.vm2.Varargs;

/** Lua 5.1's library {@code table}. */
final class TableLibrary {
    private TableLibrary() {}

    static LuaTable library() {
        return new Library()
                .define("concat", TableLibrary::concat)
                .define("insert", TableLibrary::insert)
                .define("remove", TableLibrary::remove)
                .define("sort", TableLibrary::sort)
                .define(
                        "getn",
                        arguments -> LuaValue.valueOf(arguments.checktable(1).rawlen()))
                .define(
                        "maxn",
                        arguments -> LuaValue.valueOf(
                                Arrays.stream(arguments.checktable(1).keys())
                                        .filter(key -> key.type() == LuaValue.TNUMBER)
                                        .mapToDouble(LuaValue::todouble)
                                        .reduce(0, Math::max)))
                .define(
                        "foreach",
                        arguments -> forEach(arguments, arguments.checktable(1).keys()))
                .define("foreachi", arguments -> {
                    LuaValue[] indexes = new LuaValue[length(arguments.checktable(1))];
                    Arrays.setAll(indexes, i -> LuaValue.valueOf(i + 1));
                    return forEach(arguments, indexes);
                })
                .table();
    }

    /** Its length is checked, because a table with a few dozen elements can have a length of two billion. */
    private static int length(LuaTable table) {
        int length = table.rawlen();
        Limits.current().reserve(length);
        return length;
    }

    private static Varargs concat(Varargs arguments) {
        LuaTable table = arguments.checktable(1);
        LuaString separator = Library.string(arguments.optvalue(2, LuaValue.EMPTYSTRING));
        int last = arguments.optint(4, table.rawlen());
        ScriptOutput out = new ScriptOutput();
        for (long i = arguments.optint(3, 1); i <= last; i++) {
            LuaValue element = table.rawget((int) i);
            if (!element.isstring()) {
                throw new LuaError(
                        "invalid value (" + element.typename() + ") at index " + i + " in table for 'concat'");
            }
            out.write(Library.string(element));
            if (i < last) {
                out.write(separator);
            }
        }
        return out.text();
    }

    private static Varargs insert(Varargs arguments) {
        LuaTable table = arguments.checktable(1);
        if (arguments.narg() != 2 && arguments.narg() != 3) {
            throw new LuaError("wrong number of arguments to 'insert'");
        }
        int end = table.rawlen() + 1;
        int position = arguments.narg() == 2 ? end : arguments.checkint(2);
        Limits limits = Limits.current();
        for (int i = end; i > position; i--) {
            limits.step();
            table.rawset(i, table.rawget(i - 1));
        }
        table.rawset(position, arguments.arg(arguments.narg()));
        return LuaValue.NONE;
    }

    private static Varargs remove(Varargs arguments) {
        LuaTable table = arguments.checktable(1);
        int last = length(table);
        int position = arguments.optint(2, last);
        if (position < 1 || position > last) {
            return LuaValue.NONE;
        }
        LuaValue removed = table.rawget(position);
        for (int i = position; i < last; i++) {
            table.rawset(i, table.rawget(i + 1));
        }
        table.rawset(last, LuaValue.NIL);
        return removed;
    }

    private static Varargs sort(Varargs arguments) {
        LuaTable table = arguments.checktable(1);
        LuaValue order = arguments.isnoneornil(2) ? LuaValue.NIL : arguments.checkfunction(2);
        LuaValue[] elements = new LuaValue[length(table)];
        Arrays.setAll(elements, i -> table.rawget(i + 1));
        try {
            Arrays.sort(elements, (a, b) -> isLess(order, a, b) ? -1 : isLess(order, b, a) ? 1 : 0);
        } catch (IllegalArgumentException _) {
            throw new LuaError("invalid order function for sorting");
        }
        for (int i = 0; i < elements.length; i++) {
            table.rawset(i + 1, elements[i]);
        }
        return LuaValue.NONE;
    }

    private static boolean isLess(LuaValue order, LuaValue a, LuaValue b) {
        Limits.current().step();
        return order.isnil() ? a.lt_b(b) : order.call(a, b).toboolean();
    }

    private static Varargs forEach(Varargs arguments, LuaValue[] keys) {
        for (LuaValue key : keys) {
            Limits.current().step();
            LuaValue result =
                    arguments.checkfunction(2).call(key, arguments.arg1().rawget(key));
            if (!result.isnil()) {
                return result;
            }
        }
        return LuaValue.NONE;
    }
}
