package meridian.store.log;

import meridian.store.Reply;

/**
 * The state machine's result for one command.
 *
 * @param <T> the result type on success
 */
public sealed interface CommandResult<T> {
    record Given<T>(Reply<T> reply) implements CommandResult<T> {}

    /** The session is unknown or expired, or has settled the number: this attempt did not apply the command. */
    record SessionExpired<T>() implements CommandResult<T> {}

    /** An earlier attempt was applied, but its result was too large to keep for a retry. */
    record Forgotten<T>() implements CommandResult<T> {}

    /** The command is malformed; nothing was applied. */
    record Malformed<T>(String reason) implements CommandResult<T> {}
}
