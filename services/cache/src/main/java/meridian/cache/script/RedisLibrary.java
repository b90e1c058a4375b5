package meridian.cache.script;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.util.List;
import meridian.cache.engine.Call;
import meridian.cache.engine.Command;
import meridian.cache.engine.Reply;
import org.jspecify.annotations.Nullable;
import org.luaj.vm2.LuaError;
import org.luaj.vm2.LuaTable;
import org.luaj.vm2.LuaValue;
import org.luaj.vm2.Varargs;

/** The library {@code redis}, by which a script runs commands. */
final class RedisLibrary {
    private static final ScopedValue<RedisLibrary> CURRENT = ScopedValue.newInstance();

    private final Call call;
    private final boolean readOnly;
    private boolean resp3;
    private @Nullable Registrations loading;

    RedisLibrary(Call call, boolean readOnly) {
        this.call = call;
        this.readOnly = readOnly;
    }

    /** Writes a script's result in the protocol version that the script has selected. */
    void reply(LuaValue result) {
        new Conversion(call.reply(), resp3).write(result, 0);
    }

    /** Runs the source of a function library. */
    Registrations load(LuaValue source) {
        Registrations registered = new Registrations();
        loading = registered;
        source.call();
        loading = null;
        return registered;
    }

    private Varargs register(Varargs arguments) {
        if (loading == null) {
            throw new LuaError("redis.register_function can only be called on FUNCTION LOAD command");
        }
        return loading.register(arguments);
    }

    void serve(Runnable script) {
        ScopedValue.where(CURRENT, this).run(script);
    }

    static LuaTable library() {
        LuaTable redis = new Library()
                .define("call", arguments -> raiseError(CURRENT.get().run(arguments)))
                .define("pcall", arguments -> CURRENT.get().run(arguments))
                .define("setresp", arguments -> CURRENT.get().setProtocol(arguments.checkint(1)))
                .define(
                        "sha1hex",
                        arguments ->
                                LuaValue.valueOf(Scripts.digest(Conversion.bytes(Library.string(arguments.arg1())))))
                .define("error_reply", arguments -> errorReply(arguments.checkjstring(1)))
                .define("status_reply", arguments -> Conversion.table("ok", arguments.checkstring(1)))
                .define("register_function", arguments -> CURRENT.get().register(arguments))
                .define("log", _ -> LuaValue.NONE)
                .define("replicate_commands", _ -> LuaValue.TRUE)
                .table();
        List<String> levels = List.of("LOG_DEBUG", "LOG_VERBOSE", "LOG_NOTICE", "LOG_WARNING");
        levels.forEach(name -> redis.set(name, levels.indexOf(name)));
        return redis;
    }

    /** Returns a script's error reply. As in Redis, its first word is the code, and a single word gets the code ERR. */
    private static LuaTable errorReply(String text) {
        String message = text.startsWith("-") ? text.substring(1) : text;
        return Conversion.table(
                "err", LuaValue.valueOf((message.contains(" ") ? message : "ERR " + message).stripTrailing()));
    }

    private static LuaValue raiseError(LuaValue reply) {
        if (reply.istable() && !reply.rawget("err").isnil()) {
            throw new BaseLibrary.Raised(reply);
        }
        return reply;
    }

    private Varargs setProtocol(int version) {
        if (version != 2 && version != 3) {
            throw new BaseLibrary.Raised(errorReply("ERR RESP version must be 2 or 3."));
        }
        resp3 = version == 3;
        return LuaValue.NONE;
    }

    private LuaValue run(Varargs arguments) {
        if (loading != null) {
            throw new LuaError("Commands cannot be called while a library is loaded");
        }
        if (arguments.narg() == 0) {
            return errorReply("ERR Please specify at least one argument for this redis lib call");
        }
        byte[][] args = new byte[arguments.narg()][];
        long length = 0;
        for (int i = 0; i < args.length; i++) {
            LuaValue word = arguments.arg(i + 1);
            if (!word.isstring()) {
                return errorReply("ERR Lua redis lib command arguments must be strings or integers");
            }
            args[i] = Conversion.text(word);
            length += args[i].length;
            Limits.current().reserve(length);
        }
        if (readOnly && writes(call.cache().commands().find(args[0]))) {
            return errorReply("ERR Write commands are not allowed from read-only scripts.");
        }
        ByteBuf out = Unpooled.buffer(0, Reply.BYTES_MAX);
        try {
            call.cache().runInScript(call, args, out, resp3);
            return Conversion.read(out);
        } finally {
            out.release();
        }
    }

    private static boolean writes(@Nullable Command command) {
        return command != null
                && (command.is(Command.Flag.WRITE) || command.name().endsWith("publish"));
    }
}
