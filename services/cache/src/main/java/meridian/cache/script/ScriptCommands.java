package meridian.cache.script;

import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import meridian.cache.engine.Call;
import meridian.cache.engine.Command;
import meridian.cache.engine.Command.Flag;
import meridian.cache.engine.Command.Keys;
import meridian.cache.engine.CommandError;

/** Scripting commands. */
public final class ScriptCommands {
    private ScriptCommands() {}

    /** They share one script cache. */
    public static List<Command> all(LibraryStore libraries) {
        Scripts scripts = new Scripts();
        FunctionCommands functions = new FunctionCommands(scripts, libraries);
        return List.of(
                run(
                        "fcall",
                        "Runs a function.",
                        Set.of(Flag.NOSCRIPT, Flag.WRITE),
                        call -> functions.call(call, false)),
                run(
                        "fcall_ro",
                        "Runs a read-only function.",
                        Set.of(Flag.NOSCRIPT),
                        call -> functions.call(call, true)),
                new Command(
                        "function",
                        Command.Group.SCRIPTING,
                        -2,
                        Keys.NONE,
                        Set.of(Flag.NOSCRIPT),
                        "Manages function libraries.",
                        functions::manage),
                run(
                        "eval",
                        "Runs a script.",
                        Set.of(Flag.NOSCRIPT, Flag.WRITE),
                        call -> scripts.run(call, scripts.add(call.word(1)), false)),
                run(
                        "evalsha",
                        "Runs a cached script.",
                        Set.of(Flag.NOSCRIPT, Flag.WRITE),
                        call -> scripts.run(call, call.option(1), false)),
                run(
                        "eval_ro",
                        "Runs a read-only script.",
                        Set.of(Flag.NOSCRIPT),
                        call -> scripts.run(call, scripts.add(call.word(1)), true)),
                run(
                        "evalsha_ro",
                        "Runs a cached read-only script.",
                        Set.of(Flag.NOSCRIPT),
                        call -> scripts.run(call, call.option(1), true)),
                new Command(
                        "script",
                        Command.Group.SCRIPTING,
                        -2,
                        Keys.NONE,
                        Set.of(Flag.NOSCRIPT),
                        "Manages the script cache.",
                        call -> manage(call, scripts)));
    }

    private static Command run(String name, String summary, Set<Flag> flags, Consumer<Call> handler) {
        return new Command(name, Command.Group.SCRIPTING, -3, Keys.counted(2), flags, summary, handler);
    }

    private static void manage(Call call, Scripts scripts) {
        switch (call.option(1)) {
            case "load" -> call.reply().bulk(scripts.add(call.word(2)));
            case "exists" -> {
                call.reply().array(call.count() - 2);
                for (int i = 2; i < call.count(); i++) {
                    call.reply().truth(scripts.knows(call.option(i)));
                }
            }
            case "flush" -> {
                scripts.clear();
                call.reply().ok();
            }
            // A script that runs too long is aborted automatically, and no client is served while one runs.
            case "kill" -> throw new CommandError("NOTBUSY No scripts in execution right now.");
            default -> throw CommandError.unknownSubcommand(call);
        }
    }
}
