package meridian.raft;

import java.io.InterruptedIOException;
import java.util.List;
import org.apache.ratis.server.RaftServer;

/**
 * Stops the election timer of a learner, which does not need one. This avoids a deadlock in Ratis 3.3.0: it promotes a
 * learner while it holds the server's lock, and waits there for the timer's thread to exit. A timer that has just woken
 * waits for that lock. The promotion starts a new timer.
 */
final class LearnerTimer {
    /** Ratis offers no other way to this thread. */
    private static final String TIMER = "org.apache.ratis.server.impl.FollowerState";

    private LearnerTimer() {}

    /** Ratis takes the role of a learner only when it starts. Call this then, before any message can promote it. */
    static void stop(RaftServer.Division division) throws InterruptedIOException {
        if (!division.getInfo().isListener()) {
            return;
        }
        try {
            for (Thread timer : timers(division.getThreadGroup())) {
                timer.interrupt();
                timer.join();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted while stopping a learner's election timer");
        }
    }

    private static List<Thread> timers(ThreadGroup group) {
        return Thread.getAllStackTraces().keySet().stream()
                .filter(thread -> thread.getClass().getName().equals(TIMER) && group.equals(thread.getThreadGroup()))
                .toList();
    }
}
