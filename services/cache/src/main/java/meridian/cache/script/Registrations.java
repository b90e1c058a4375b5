package meridian.cache.script;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.luaj.vm2.LuaError;
import org.luaj.vm2.LuaValue;
import org.luaj.vm2.Varargs;

/** The calls of {@code redis.register_function} in one run of a library's source. */
final class Registrations {
    static final String NAME = "[A-Za-z0-9_]+";

    private final Map<String, LuaValue> callbacks = new HashMap<>();
    private final List<FunctionLibrary.Function> functions = new ArrayList<>();

    /** The arguments are a name and a callback, or one table of named arguments. */
    Varargs register(Varargs arguments) {
        boolean named = arguments.narg() == 1;
        LuaValue table = named ? arguments.checktable(1) : LuaValue.tableOf();
        String name = (named ? table.rawget("function_name") : arguments.arg(1)).checkjstring();
        LuaValue callback = (named ? table.rawget("callback") : arguments.arg(2)).checkfunction();
        if (!name.matches(NAME)) {
            throw new LuaError(
                    "Function names can only contain letters, numbers, or underscores(_) and must be at least one character long");
        }
        if (callbacks.putIfAbsent(name, callback) != null) {
            throw new LuaError("Function already exists in the library");
        }
        functions.add(new FunctionLibrary.Function(
                name, table.rawget("description").optjstring(""), flags(table.rawget("flags"))));
        return LuaValue.NONE;
    }

    private static List<String> flags(LuaValue table) {
        List<String> flags = IntStream.rangeClosed(
                        1, table.isnil() ? 0 : table.checktable().rawlen())
                .mapToObj(i -> table.rawget(i).checkjstring())
                .distinct()
                .toList();
        if (!Scripts.FLAGS.containsAll(flags)) {
            throw new LuaError("unknown flag given");
        }
        return flags;
    }

    List<FunctionLibrary.Function> functions() {
        return List.copyOf(functions);
    }

    LuaValue callback(String name) {
        return callbacks.getOrDefault(name, LuaValue.NIL);
    }
}
