package meridian.store;

/** What a Paxos space cannot do. Thrown where there is no reply to say so in. */
public final class LogRequiredException extends RuntimeException {
    LogRequiredException(String what) {
        super(reason(what), null, false, false);
    }

    public static String reason(String what) {
        return "a Paxos space has no " + what
                + ", because each key is a register of its own without a log: use a space of --kind raft";
    }
}
