package meridian.cache.script;

import java.util.function.UnaryOperator;
import org.luaj.vm2.LuaDouble;
import org.luaj.vm2.LuaError;
import org.luaj.vm2.LuaString;
import org.luaj.vm2.LuaTable;
import org.luaj.vm2.LuaValue;
import org.luaj.vm2.Varargs;
import org.luaj.vm2.lib.VarArgFunction;

/** A table of functions for scripts. */
final class Library {
    /** As in Lua 5.1. */
    private static final int RESULTS_MAX = 8_000;

    private final LuaTable table;

    Library() {
        this(new LuaTable());
    }

    /** Adds to a table that has functions already, or replaces them. */
    Library(LuaValue table) {
        this.table = table.checktable();
    }

    Library define(String name, UnaryOperator<Varargs> body) {
        table.set(name, function(body));
        return this;
    }

    LuaTable table() {
        return table;
    }

    /** One call can allocate megabytes, so each checks the limits. */
    static LuaValue function(UnaryOperator<Varargs> body) {
        return new VarArgFunction() {
            @Override
            public Varargs invoke(Varargs arguments) {
                Limits.current().check();
                return body.apply(arguments);
            }
        };
    }

    /** A string, or a number as Lua 5.1 converts it. */
    static LuaString string(LuaValue value) {
        return value instanceof LuaDouble number
                ? LuaValue.valueOf(NumberFormat.of(number.todouble()))
                : value.checkstring();
    }

    static void requireFewResults(long count, String message) {
        if (count >= RESULTS_MAX) {
            throw new LuaError(message);
        }
    }
}
