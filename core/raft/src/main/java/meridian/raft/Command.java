package meridian.raft;

import meridian.base.Bytes;

/**
 * A command for the state machine. {@code body} is opaque to the log.
 *
 * @param session the sender's session, opened by the state machine, or {@link #NO_SESSION}
 * @param number the request's sequence number in the session, from 1, for deduplication
 * @param settledBelow every request of this session with a smaller number has its outcome and will not be repeated
 */
public record Command(long session, long number, long settledBelow, Bytes body) {
    /** For commands that may be applied twice without harm. */
    public static final long NO_SESSION = 0;

    public static Command sessionless(Bytes body) {
        return new Command(NO_SESSION, 0, 0, body);
    }
}
