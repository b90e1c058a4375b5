package meridian.cache.script;

import java.util.List;
import org.luaj.vm2.LuaError;
import org.luaj.vm2.LuaString;
import org.luaj.vm2.LuaTable;
import org.luaj.vm2.LuaValue;
import org.luaj.vm2.Varargs;
import org.luaj.vm2.lib.VarArgFunction;

/** Lua's functions for texts, of which one call could take more time or memory than there is: what it would take is reckoned before. */
final class TextLibrary {
    private static final double SEARCH_MAX = 1e11;

    private final Limits limits;

    private TextLibrary(Limits limits) {
        this.limits = limits;
    }

    static void limit(LuaValue globals, Limits limits) {
        TextLibrary library = new TextLibrary(limits);
        LuaValue text = globals.get("string");
        text.set("rep", library.repeat(text.get("rep")));
        text.set("format", library.format(text.get("format")));
        text.set("gsub", library.replace(text.get("gsub")));
        for (String name : List.of("find", "match", "gmatch", "gsub")) {
            text.set(name, search(text.get(name)));
        }
        LuaValue table = globals.get("table");
        table.set("concat", library.join(table.get("concat")));
        globals.set("load", library.load(globals.get("load")));
    }

    /** Of a text, as in Lua 5.1: a function could hand over pieces without end. */
    private VarArgFunction load(LuaValue original) {
        return new VarArgFunction() {
            @Override
            public Varargs invoke(Varargs arguments) {
                int length = arguments.checkstring(1).length();
                Limits.requireShortSource(length);
                limits.text(length);
                return original.invoke(arguments);
            }
        };
    }

    private VarArgFunction repeat(LuaValue original) {
        return new VarArgFunction() {
            @Override
            public Varargs invoke(Varargs arguments) {
                limits.text((long) arguments.checkstring(1).length() * Math.max(0, arguments.checkint(2)));
                return original.invoke(arguments);
            }
        };
    }

    private VarArgFunction format(LuaValue original) {
        return new VarArgFunction() {
            @Override
            public Varargs invoke(Varargs arguments) {
                long length = 0;
                for (int i = 1; i <= arguments.narg(); i++) {
                    length += Limits.length(arguments.arg(i));
                }
                limits.text(length);
                return original.invoke(arguments);
            }
        };
    }

    private VarArgFunction join(LuaValue original) {
        return new VarArgFunction() {
            @Override
            public Varargs invoke(Varargs arguments) {
                LuaTable table = arguments.checktable(1);
                long separator = arguments.optstring(2, LuaValue.EMPTYSTRING).length();
                int last = arguments.optint(4, table.length());
                long length = 0;
                for (int i = arguments.optint(3, 1); i <= last; i++) {
                    LuaValue element = table.get(i);
                    if (element.isnil()) {
                        // It says so itself.
                        break;
                    }
                    length += separator + Limits.length(element);
                }
                limits.text(length);
                return original.invoke(arguments);
            }
        };
    }

    /** What a function or a table puts in is reckoned as it comes. */
    private VarArgFunction replace(LuaValue original) {
        return new VarArgFunction() {
            @Override
            public Varargs invoke(Varargs arguments) {
                long length = arguments.checkstring(1).length();
                LuaValue replacement = arguments.arg(3);
                limits.text(length);
                if (replacement instanceof LuaString text) {
                    limits.text((length + 1) * text.length() + length * captures(text));
                    return original.invoke(arguments);
                }
                if (!replacement.istable() && !replacement.isfunction()) {
                    return original.invoke(arguments);
                }
                LuaValue counted = counted(replacement);
                LuaValue most = arguments.arg(4);
                return original.invoke(
                        most.isnil()
                                ? varargsOf(new LuaValue[] {arguments.arg(1), arguments.arg(2), counted})
                                : varargsOf(new LuaValue[] {arguments.arg(1), arguments.arg(2), counted, most}));
            }
        };
    }

    private static int captures(LuaString text) {
        int count = 0;
        for (int i = 0; i < text.length(); i++) {
            count += text.luaByte(i) == '%' ? 1 : 0;
        }
        return count;
    }

    private LuaValue counted(LuaValue replacement) {
        return new VarArgFunction() {
            private long length;

            @Override
            public Varargs invoke(Varargs captures) {
                LuaValue found = replacement.istable()
                        ? replacement.get(captures.arg1())
                        : replacement.invoke(captures).arg1();
                length += Limits.length(found);
                limits.text(length);
                return found;
            }
        };
    }

    /** A search cannot be ended from outside, so one that could take minutes is not begun. */
    private static VarArgFunction search(LuaValue original) {
        return new VarArgFunction() {
            @Override
            public Varargs invoke(Varargs arguments) {
                String pattern = arguments.checkjstring(2);
                long repetitions =
                        pattern.chars().filter(c -> "*+-".indexOf(c) >= 0).count();
                if (Math.pow(arguments.checkstring(1).length(), (double) repetitions) > SEARCH_MAX) {
                    throw new LuaError("pattern too complex for a text of this length");
                }
                return original.invoke(arguments);
            }
        };
    }
}
