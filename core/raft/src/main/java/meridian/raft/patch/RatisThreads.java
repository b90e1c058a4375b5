package meridian.raft.patch;

import meridian.server.Tasks;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The group of Ratis' threads. Ratis closes its log without waiting for the leader's event thread, which may then fail to read the
 * log. That is no error, and must not stop the node as their other exceptions do.
 */
public final class RatisThreads extends ThreadGroup {
    public static final RatisThreads GROUP = new RatisThreads();

    private static final Logger LOG = LoggerFactory.getLogger(RatisThreads.class);

    private RatisThreads() {
        super("ratis");
    }

    @Override
    public void uncaughtException(Thread thread, Throwable error) {
        if (isAfterClose(error)) {
            LOG.debug("Thread {} used the log after it was closed", thread.getName(), error);
        } else {
            Tasks.stateThreadFailed(thread, error);
        }
    }

    /** Ratis gives the stack of the close as the cause, in a class that is not public. */
    public static boolean isAfterClose(Throwable error) {
        return error.getCause() != null
                && error.getCause().getClass().getSimpleName().equals("CloseTrace");
    }
}
