package meridian.store;

/** An operation that this kind of space does not support. Thrown where there is no reply to carry the error. */
public final class NotSupported extends RuntimeException {
    public NotSupported(String reason) {
        super(reason, null, false, false);
    }

    public static String inPaxos(String what) {
        return "a Paxos space has no " + what
                + ", because each key is a register of its own without a log: use a space of --kind raft";
    }

    public static String inShards(String what) {
        return "a sharded space has no " + what + ", because each shard has its own log: use a space without --sharded";
    }
}
