package meridian.cache.engine;

import java.util.Locale;

/** A command error in Redis' wording. It has no stack trace, since a client can cause many. */
public final class CommandError extends RuntimeException {
    public static final String SYNTAX = "ERR syntax error";
    public static final String NO_INTEGER = "ERR value is not an integer or out of range";
    public static final String NO_FLOAT = "ERR value is not a valid float";
    public static final String NO_KEY = "ERR no such key";
    public static final String WRONG_TYPE = "WRONGTYPE Operation against a key holding the wrong kind of value";

    private static final long serialVersionUID = 1;

    /** @param message begins with a code in capitals */
    public CommandError(String message) {
        super(message, null, false, false);
    }

    public static CommandError syntax() {
        return new CommandError(SYNTAX);
    }

    public static CommandError arity(String command) {
        return new CommandError("ERR wrong number of arguments for '" + command + "' command");
    }

    public static CommandError unknownSubcommand(Call call) {
        return new CommandError("ERR unknown subcommand '" + call.text(1) + "'. Try "
                + call.text(0).toUpperCase(Locale.ROOT) + " HELP.");
    }
}
