package meridian.store;

/** An operation that a Paxos space does not support. Thrown where there is no reply to carry the error. */
public final class LogRequiredException extends RuntimeException {
    LogRequiredException(String what) {
        super(reason(what), null, false, false);
    }

    public static String reason(String what) {
        return "a Paxos space has no " + what
                + ", because each key is a register of its own without a log: use a space of --kind raft";
    }
}
