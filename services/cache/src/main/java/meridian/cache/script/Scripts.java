package meridian.cache.script;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import meridian.cache.engine.Call;
import meridian.cache.engine.CommandError;
import meridian.cache.engine.Reply;
import org.jspecify.annotations.Nullable;
import org.luaj.vm2.Globals;
import org.luaj.vm2.LoadState;
import org.luaj.vm2.LuaClosure;
import org.luaj.vm2.LuaError;
import org.luaj.vm2.LuaString;
import org.luaj.vm2.LuaTable;
import org.luaj.vm2.LuaValue;
import org.luaj.vm2.Prototype;
import org.luaj.vm2.Varargs;
import org.luaj.vm2.compiler.LuaC;
import org.luaj.vm2.lib.BaseLib;
import org.luaj.vm2.lib.MathLib;
import org.luaj.vm2.lib.PackageLib;
import org.luaj.vm2.lib.StringLib;
import org.luaj.vm2.lib.TableLib;
import org.luaj.vm2.lib.TwoArgFunction;
import org.luaj.vm2.lib.VarArgFunction;
import org.luaj.vm2.lib.ZeroArgFunction;

/** The scripts that were sent, and the Lua that runs them. A script changes nothing that another one can see. */
final class Scripts {
    private static final String CHUNK = "@user_script";
    private static final Pattern PLACE = Pattern.compile("@?user_script:(\\d+):? ");
    private static final int KEPT_MAX = 10_000;

    /** Of their sources. Compiled they take up to some twenty times as much. */
    private static final int KEPT_BYTES_MAX = 4 << 20;

    /** What leads out of a script, or lets one change what others use. */
    private static final List<String> FORBIDDEN =
            List.of("dofile", "loadfile", "package", "require", "print", "_G", "collectgarbage");

    private final Globals globals = new Globals();
    private final LuaTable visible;
    private final Limits limits = new Limits();
    private final SequencedMap<String, Compiled> known = new LinkedHashMap<>();
    private int keptBytes;
    private @Nullable Call running;

    private record Compiled(Prototype code, int sourceBytes) {}

    @SuppressWarnings("StaticAssignmentInConstructor") // That is how the library has it.
    Scripts() {
        globals.load(new BaseLib());
        globals.load(new PackageLib());
        globals.load(new TableLib());
        globals.load(new StringLib());
        globals.load(new MathLib());
        LoadState.install(globals);
        LuaC.install(globals);
        globals.set("redis", redis());
        globals.set("cjson", Json.library());
        globals.set("cmsgpack", MessagePack.library());
        globals.set("struct", Struct.library());
        globals.set("bit", Bits.library());
        globals.set("unpack", globals.get("table").get("unpack"));
        TextLibrary.limit(globals, limits);
        globals.set("loadstring", globals.get("load"));
        FORBIDDEN.forEach(name -> globals.set(name, LuaValue.NIL));
        globals.debuglib = limits;
        visible = ReadOnlyTable.copy(globals);
        LuaString.s_metatable =
                ReadOnlyTable.copy(LuaValue.tableOf(new LuaValue[] {LuaValue.INDEX, visible.get("string")}));
    }

    // What was sent.

    boolean knows(String digest) {
        return known.containsKey(digest);
    }

    void clear() {
        known.clear();
        keptBytes = 0;
    }

    static String digest(byte[] text) {
        try {
            return HexFormat.of().formatHex(MessageDigest.getInstance("SHA-1").digest(text));
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException(e);
        }
    }

    /** Returns by what it can be called. */
    String add(byte[] text) {
        String digest = digest(text);
        if (!known.containsKey(digest)) {
            try {
                Limits.requireShortSource(text.length);
                Prototype compiled = globals.compilePrototype(new ByteArrayInputStream(text), CHUNK);
                known.put(digest, new Compiled(compiled, text.length));
                keptBytes += text.length;
                while (known.size() > KEPT_MAX || keptBytes > KEPT_BYTES_MAX) {
                    keptBytes -= known.pollFirstEntry().getValue().sourceBytes;
                }
            } catch (LuaError | IOException e) {
                throw new CommandError("ERR Error compiling script (new function): " + e.getMessage());
            }
        }
        return digest;
    }

    // What runs.

    void run(Call call, String digest) {
        Compiled script = known.get(digest);
        if (script == null) {
            throw new CommandError("NOSCRIPT No matching script. Please use EVAL.");
        }
        long keys = call.number(2);
        if (keys < 0) {
            throw new CommandError("ERR Number of keys can't be negative");
        }
        if (keys > call.count() - 3) {
            throw new CommandError("ERR Number of keys can't be greater than number of args");
        }
        // Only within such a table is anybody asked before each instruction.
        Globals environment = new Globals();
        environment.debuglib = limits;
        environment.rawset("KEYS", list(call, 3, 3 + (int) keys));
        environment.rawset("ARGV", list(call, 3 + (int) keys, call.count()));
        environment.setmetatable(new Outside(visible));
        running = call;
        limits.begin();
        try {
            LuaValue result = new LuaClosure(script.code, environment).call();
            new Conversion(call.reply()).write(result);
        } catch (LuaError e) {
            throw new CommandError(message(e, digest));
        } catch (Limits.Exceeded | StackOverflowError | OutOfMemoryError e) {
            throw new CommandError(
                    "ERR " + (e instanceof Limits.Exceeded ? e.getMessage() : "the script needs too much memory")
                            + " script: " + digest);
        } finally {
            running = null;
        }
    }

    private static LuaTable list(Call call, int from, int to) {
        LuaTable list = new LuaTable(to - from, 0);
        for (int i = from; i < to; i++) {
            list.rawset(i - from + 1, LuaString.valueUsing(call.word(i)));
        }
        return list;
    }

    private static String message(LuaError error, String digest) {
        LuaValue message = error.getMessageObject();
        LuaValue own = message != null && message.istable() ? message.get("err") : LuaValue.NIL;
        Matcher place = PLACE.matcher(String.valueOf(error.getMessage()));
        String line = place.find() ? place.group(1) : "1";
        String text = own.isstring()
                ? own.tojstring()
                : "ERR " + place.replaceFirst("user_script:$1: ").strip();
        return text + " script: " + digest + ", on " + CHUNK + ":" + line + ".";
    }

    /** What a script sees besides its own. */
    private static final class Outside extends LuaTable {
        private Outside(LuaTable visible) {
            rawset(LuaValue.INDEX, new TwoArgFunction() {
                @Override
                public LuaValue call(LuaValue own, LuaValue name) {
                    LuaValue found = visible.rawget(name);
                    if (found.isnil()) {
                        throw new LuaError(
                                "Script attempted to access nonexistent global variable '" + name.tojstring() + "'");
                    }
                    return found;
                }
            });
            rawset(LuaValue.NEWINDEX, new VarArgFunction() {
                @Override
                public Varargs invoke(Varargs arguments) {
                    throw new LuaError("Attempt to modify a readonly table");
                }
            });
            rawset(LuaValue.METATABLE, LuaValue.FALSE);
        }
    }

    // The library that calls commands.

    private LuaTable redis() {
        LuaTable redis = new LuaTable();
        redis.set("call", command(true));
        redis.set("pcall", command(false));
        redis.set("sha1hex", new org.luaj.vm2.lib.OneArgFunction() {
            @Override
            public LuaValue call(LuaValue text) {
                return valueOf(digest(Conversion.bytes(text.checkstring())));
            }
        });
        redis.set("error_reply", reply("err"));
        redis.set("status_reply", reply("ok"));
        redis.set("log", new VarArgFunction() {
            @Override
            public Varargs invoke(Varargs arguments) {
                return NONE;
            }
        });
        redis.set("setresp", new org.luaj.vm2.lib.OneArgFunction() {
            @Override
            public LuaValue call(LuaValue version) {
                return NONE;
            }
        });
        redis.set("replicate_commands", new ZeroArgFunction() {
            @Override
            public LuaValue call() {
                return TRUE;
            }
        });
        int level = 0;
        for (String name : List.of("LOG_DEBUG", "LOG_VERBOSE", "LOG_NOTICE", "LOG_WARNING")) {
            redis.set(name, LuaValue.valueOf(level++));
        }
        return redis;
    }

    private static LuaValue reply(String field) {
        return new org.luaj.vm2.lib.OneArgFunction() {
            @Override
            public LuaValue call(LuaValue text) {
                LuaTable reply = new LuaTable();
                String given = text.checkjstring();
                boolean coded = field.equals("ok") || given.matches("-?[A-Z]+ .*");
                reply.set(field, valueOf(coded ? given.replaceFirst("^-", "") : "ERR " + given));
                return reply;
            }
        };
    }

    /** @param raises does an error end the script, unless it is caught? */
    private LuaValue command(boolean raises) {
        return new VarArgFunction() {
            @Override
            public Varargs invoke(Varargs arguments) {
                LuaValue result = Scripts.this.call(arguments);
                if (raises
                        && result.istable()
                        && !((LuaTable) result).rawget("err").isnil()) {
                    throw new LuaError(result);
                }
                return result;
            }
        };
    }

    private LuaValue call(Varargs arguments) {
        Call call = running;
        if (call == null || arguments.narg() == 0) {
            throw new LuaError("Please specify at least one argument for this redis.call() call");
        }
        List<byte[]> words = new ArrayList<>();
        long length = 0;
        for (int i = 1; i <= arguments.narg(); i++) {
            LuaValue word = arguments.arg(i);
            if (!word.isstring()) {
                throw new LuaError("Lua redis lib command arguments must be strings or integers");
            }
            length += Limits.length(word);
            limits.text(length);
            words.add(Conversion.text(word));
        }
        ByteBuf out = Unpooled.buffer(0, Reply.BYTES_MAX);
        try {
            call.cache().runInScript(call, words.toArray(byte[][]::new), out, false);
            return Conversion.read(out);
        } finally {
            out.release();
        }
    }
}
