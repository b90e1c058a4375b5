package meridian.chaos.load;

import java.util.ArrayList;
import java.util.List;
import meridian.testkit.check.LockChecker.Completion;
import meridian.testkit.check.LockChecker.Held;
import meridian.testkit.check.LockChecker.Write;

/** The history of lock users. Thread-safe. */
public final class LockHistory {
    private final Timeline timeline;
    private final List<Held> holds = new ArrayList<>();
    private final List<Write> writes = new ArrayList<>();

    LockHistory(Timeline timeline) {
        this.timeline = timeline;
    }

    synchronized void add(Held held) {
        holds.add(held);
    }

    /** @param requested when it was requested, by this machine's ticker */
    void add(Write write, long requested) {
        if (write.ending() == Completion.DONE) {
            timeline.responded(requested, true);
        }
        synchronized (this) {
            writes.add(write);
        }
    }

    synchronized List<Held> holds() {
        return List.copyOf(holds);
    }

    synchronized List<Write> writes() {
        return List.copyOf(writes);
    }

    long count(Completion ending) {
        return writes().stream().filter(it -> it.ending() == ending).count();
    }
}
