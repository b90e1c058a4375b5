package meridian.cache.script;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import meridian.base.Hashes;
import meridian.cache.data.UndoLog;
import meridian.cache.engine.Cache;
import meridian.cache.engine.Call;
import meridian.cache.engine.CommandError;
import meridian.cache.engine.Database;
import org.luaj.vm2.Globals;
import org.luaj.vm2.LuaClosure;
import org.luaj.vm2.LuaError;
import org.luaj.vm2.LuaString;
import org.luaj.vm2.LuaTable;
import org.luaj.vm2.LuaValue;
import org.luaj.vm2.Prototype;
import org.luaj.vm2.Varargs;
import org.luaj.vm2.compiler.LuaC;
import org.luaj.vm2.lib.BaseLib;
import org.luaj.vm2.lib.PackageLib;
import org.luaj.vm2.lib.TwoArgFunction;
import org.luaj.vm2.lib.jse.JseMathLib;

/** The script cache, and the interpreter that runs scripts. No Lua value that a script can change outlives its run. */
final class Scripts {
    private static final String CHUNK = "@user_script";
    private static final Pattern LINE = Pattern.compile("^@user_script:(\\d+) ");
    private static final Pattern SHEBANG = Pattern.compile("#!lua(?: +flags=(\\S*))? *\r?");
    static final Set<String> FLAGS =
            Set.of("", "no-writes", "allow-oom", "allow-stale", "no-cluster", "allow-cross-slot-keys");
    private static final int KEPT_MAX = 10_000;

    /** Of their sources. Compiled they take up to some twenty times as much. */
    private static final int KEPT_BYTES_MAX = 4 << 20;

    /** LuaJ's own global functions that scripts get. */
    private static final List<String> FROM_LUAJ = List.of(
            "getmetatable",
            "setmetatable",
            "ipairs",
            "pairs",
            "next",
            "rawequal",
            "rawget",
            "rawset",
            "select",
            "type",
            "math");

    /** For the random number generator, so that a script on another thread does not change a seeded sequence. */
    private static final ThreadLocal<LuaValue> MATH = ThreadLocal.withInitial(() -> luaj().get("math"));

    private static final LuaTable LIBRARIES = libraries();

    private final SequencedMap<String, Compiled> known = new LinkedHashMap<>();
    /** By digest. They are not evicted like scripts, but compiled again when they have been dropped. */
    private final Map<String, Prototype> libraries = new HashMap<>();

    private int keptBytes;
    private int libraryBytes;

    // Clients that use EVAL send the same script again and again, and comparing it is cheaper than hashing it.
    private byte[] lastSource = {};
    private String lastDigest = digest(lastSource);

    private record Compiled(Prototype code, boolean readOnly, int sourceBytes) {}

    private static Globals luaj() {
        Globals luaj = new Globals();
        luaj.load(new BaseLib());
        luaj.load(new PackageLib());
        luaj.load(new JseMathLib());
        return luaj;
    }

    private static LuaTable libraries() {
        Globals luaj = luaj();
        LuaTable all = new LuaTable();
        FROM_LUAJ.forEach(name -> all.set(name, luaj.get(name)));
        new Library(all.get("math"))
                .define("random", arguments -> MATH.get().get("random").invoke(arguments))
                .define("randomseed", arguments -> MATH.get().get("randomseed").invoke(arguments))
                .define("log10", arguments -> LuaValue.valueOf(Math.log10(arguments.checkdouble(1))))
                .define("mod", all.get("math").get("fmod")::invoke);
        BaseLibrary.install(all);
        all.set("_VERSION", "Lua 5.1");
        all.set("string", StringLibrary.library());
        all.set("table", TableLibrary.library());
        all.set("redis", RedisLibrary.library());
        all.set("cjson", Json.library());
        all.set("cmsgpack", MessagePack.library());
        all.set("struct", Struct.library());
        all.set("bit", Bits.library());
        LuaTable shared = ReadOnlyTable.copy(all);
        LuaString.s_metatable =
                ReadOnlyTable.copy(LuaValue.tableOf(new LuaValue[] {LuaValue.INDEX, shared.get("string")}));
        return shared;
    }

    boolean knows(String digest) {
        return known.containsKey(digest);
    }

    void clear() {
        known.clear();
        keptBytes = 0;
    }

    static String digest(byte[] text) {
        return HexFormat.of().formatHex(Hashes.named("SHA-1").digest(text));
    }

    /** Returns the digest by which the script can be called. */
    String add(byte[] source) {
        String digest = Arrays.equals(source, lastSource) ? lastDigest : digest(source);
        if (!known.containsKey(digest)) {
            int header = headerLength(source);
            boolean readOnly = header > 0 && flags(header(source)).contains("no-writes");
            try {
                known.put(digest, new Compiled(compile(source, header, CHUNK), readOnly, source.length));
            } catch (LuaError e) {
                throw new CommandError("ERR Error compiling script (new function): " + e.getMessage());
            }
            keptBytes += source.length;
            while (known.size() > KEPT_MAX || keptBytes > KEPT_BYTES_MAX) {
                keptBytes -= known.pollFirstEntry().getValue().sourceBytes;
            }
        }
        lastSource = source;
        lastDigest = digest;
        return digest;
    }

    /** Of a first line that starts with {@code #!}, without its newline. */
    private static int headerLength(byte[] source) {
        int length = 0;
        if (source.length > 1 && source[0] == '#' && source[1] == '!') {
            while (length < source.length && source[length] != '\n') {
                length++;
            }
        }
        return length;
    }

    static String header(byte[] source) {
        return new String(source, 0, headerLength(source), StandardCharsets.ISO_8859_1);
    }

    private static List<String> flags(String header) {
        Matcher shebang = SHEBANG.matcher(header);
        List<String> flags = shebang.matches() && shebang.group(1) != null
                ? List.of(shebang.group(1).split(",", FLAGS.size() + 1))
                : List.of();
        if (!shebang.matches() || !FLAGS.containsAll(flags)) {
            throw new CommandError("ERR Unexpected engine, option or flag in script shebang");
        }
        return flags;
    }

    /** Only source code: LuaJ does not verify bytecode. */
    private static Prototype compile(byte[] source, int from, String name) {
        Limits.requireShortSource(source.length);
        try {
            return LuaC.instance.compile(new Source(source, from), name);
        } catch (LuaError e) {
            throw e;
        } catch (IOException | RuntimeException e) {
            // LuaJ reports some errors this way, such as too many local variables.
            throw new LuaError(e);
        } catch (StackOverflowError _) {
            // LuaJ limits the nesting of blocks and expressions, but not the length of an assignment.
            throw new LuaError("the source is too complex");
        }
    }

    /** After the escape {@code \z}, LuaJ skips the end of the source as white space, and would never stop. */
    @SuppressWarnings("InputStreamSlowMultibyteRead") // LuaJ reads single bytes.
    private static final class Source extends ByteArrayInputStream {
        private static final int READS_AT_END_MAX = 100;

        private int readsAtEnd;

        Source(byte[] source, int from) {
            super(source, from, source.length - from);
        }

        @Override
        public synchronized int read() {
            int next = super.read();
            if (next < 0 && ++readsAtEnd > READS_AT_END_MAX) {
                throw new LuaError("unfinished string");
            }
            return next;
        }
    }

    /** A script that raises an error keeps its writes, as in Redis. One that exceeds a limit is rolled back. */
    void run(Call call, String digest, boolean readOnly) {
        Compiled script = known.get(digest);
        if (script == null) {
            throw new CommandError("NOSCRIPT No matching script. Please use EVAL.");
        }
        int firstArg = firstArg(call);
        execute(call, digest, new RedisLibrary(call, readOnly || script.readOnly), (environment, redis) -> {
            environment.rawset("KEYS", list(call, 3, firstArg));
            environment.rawset("ARGV", list(call, firstArg, call.count()));
            redis.reply(new LuaClosure(script.code, environment).call());
        });
    }

    /** The library's source runs again for each call, so that no value outlives it. */
    void runFunction(Call call, byte[] source, String digest, FunctionLibrary.Function function) {
        int firstArg = firstArg(call);
        Prototype code = library(source, digest);
        execute(call, function.name(), new RedisLibrary(call, function.isReadOnly()), (environment, redis) -> {
            LuaValue callback = redis.load(new LuaClosure(code, environment)).callback(function.name());
            redis.reply(callback.call(list(call, 3, firstArg), list(call, firstArg, call.count())));
        });
    }

    /** Runs a library's source, which cannot call commands. */
    List<FunctionLibrary.Function> functionsOf(Call call, byte[] source) {
        Prototype code = library(source, digest(source));
        List<FunctionLibrary.Function> functions = new ArrayList<>();
        execute(call, "load", new RedisLibrary(call, true), (environment, redis) -> {
            try {
                functions.addAll(redis.load(new LuaClosure(code, environment)).functions());
            } catch (LuaError e) {
                throw new CommandError(
                        "ERR Error registering functions: " + Conversion.oneLine(String.valueOf(e.getMessage())));
            }
        });
        return functions;
    }

    private Prototype library(byte[] source, String digest) {
        Prototype code = libraries.get(digest);
        if (code == null) {
            try {
                code = compile(source, headerLength(source), CHUNK);
            } catch (LuaError e) {
                throw new CommandError("ERR Error compiling function: " + e.getMessage());
            }
            libraryBytes += source.length;
            if (libraryBytes > KEPT_BYTES_MAX) {
                libraries.clear();
                libraryBytes = source.length;
            }
            libraries.put(digest, code);
        }
        return code;
    }

    /** @param name of the script or function, for errors */
    private static void execute(Call call, String name, RedisLibrary redis, BiConsumer<Globals, RedisLibrary> body) {
        Limits limits = new Limits();
        // LuaJ calls the limits only for functions whose environment is a Globals.
        Globals environment = new Globals();
        environment.debuglib = limits;
        environment.setmetatable(Protection.METATABLE);
        Database selected = call.db();
        Cache cache = call.cache();
        long usedBefore = cache.usedBytes();
        try {
            UndoLog.atomically(() -> limits.enforce(() -> redis.serve(() -> {
                try {
                    body.accept(environment, redis);
                } catch (LuaError e) {
                    call.reply().error(message(e, name));
                }
                if (cache.persistence().isEnabled() && cache.isFarOverLimit() && cache.usedBytes() > usedBefore) {
                    throw new Limits.Exceeded("Script aborted: the cache is full");
                }
            })));
        } catch (Limits.Exceeded e) {
            throw new CommandError("ERR " + e.getMessage() + "; its writes were rolled back. script: " + name);
        } catch (StackOverflowError _) {
            throw new CommandError("ERR Script aborted: stack overflow; its writes were rolled back. script: " + name);
        } finally {
            call.client().use(selected);
        }
    }

    /** The position of the first argument after the keys. */
    private static int firstArg(Call call) {
        long keys = call.number(2);
        if (keys < 0) {
            throw new CommandError("ERR Number of keys can't be negative");
        }
        if (keys > call.count() - 3) {
            throw new CommandError("ERR Number of keys can't be greater than number of args");
        }
        return 3 + (int) keys;
    }

    private static LuaTable list(Call call, int from, int to) {
        LuaTable list = new LuaTable(to - from, 0);
        for (int i = from; i < to; i++) {
            list.rawset(i - from + 1, LuaString.valueUsing(call.word(i)));
        }
        return list;
    }

    private static String message(LuaError error, String digest) {
        LuaValue value = BaseLibrary.valueOf(error);
        LuaValue coded = value.istable() ? value.rawget("err") : LuaValue.NIL;
        String text = coded.isstring() ? coded.tojstring() : "ERR " + value.tojstring();
        Matcher line = LINE.matcher(String.valueOf(error.getMessage()));
        return Conversion.oneLine(text) + " script: " + digest + ", on " + CHUNK + ":"
                + (line.find() ? line.group(1) : "1") + ".";
    }

    /** Gives a script's environment the libraries, and refuses new global variables. */
    private static final class Protection {
        private static final LuaTable METATABLE = metatable();

        private static LuaTable metatable() {
            LuaTable metatable = new Library()
                    .define("__newindex", _ -> {
                        throw new LuaError("Attempt to modify a readonly table");
                    })
                    .table();
            metatable.set(LuaValue.INDEX, new TwoArgFunction() {
                @Override
                public LuaValue call(LuaValue environment, LuaValue name) {
                    LuaValue found = LIBRARIES.rawget(name);
                    return found.isnil() ? boundTo(environment, name.tojstring()) : found;
                }
            });
            metatable.set(LuaValue.METATABLE, LuaValue.FALSE);
            return metatable;
        }

        private static LuaValue boundTo(LuaValue environment, String name) {
            return switch (name) {
                case "_G" -> environment;
                case "loadstring" -> Library.function(arguments -> load(arguments.checkstring(1), environment));
                default -> throw new LuaError("Script attempted to access nonexistent global variable '" + name + "'");
            };
        }

        private static Varargs load(LuaString source, LuaValue environment) {
            Limits.requireShortSource(source.length());
            try {
                return new LuaClosure(compile(Conversion.bytes(source), 0, "@loadstring"), environment);
            } catch (LuaError e) {
                return LuaValue.varargsOf(LuaValue.NIL, BaseLibrary.valueOf(e));
            }
        }
    }
}
