package meridian.raft.log;

/** The log on this node's disk cannot be used. The node must not start from it. */
public final class DamagedLog extends RuntimeException {
    public DamagedLog(String message) {
        super(message);
    }

    public DamagedLog(String message, Throwable cause) {
        super(message, cause);
    }
}
