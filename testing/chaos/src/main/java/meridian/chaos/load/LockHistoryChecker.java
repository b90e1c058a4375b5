package meridian.chaos.load;

import java.util.List;
import meridian.base.Bytes;
import meridian.testkit.check.LockChecker;
import meridian.testkit.check.LockChecker.Completion;
import meridian.testkit.check.LockChecker.Event;

/** Checks the history of one lock's users against the store's change history. */
final class LockHistoryChecker {
    private final LockHistory notes;
    private final List<Change> history;
    private final LockChecker checker;

    /**
     * @param history of all queue keys and the guarded key, in order
     * @param line the key prefix of holders and waiters
     */
    LockHistoryChecker(LockHistory notes, List<Change> history, Bytes line, Bytes guarded) {
        this.notes = notes;
        this.history = List.copyOf(history);
        this.checker = new LockChecker(notes.holds(), notes.writes(), events(history, line, guarded));
    }

    private static List<Event> events(List<Change> history, Bytes line, Bytes guarded) {
        return history.stream()
                .filter(it -> it.key().startsWith(line) || it.key().equals(guarded))
                // A key that is written again keeps its place.
                .filter(it -> it.key().equals(guarded) || it.version() <= 1)
                .map(it -> it.key().equals(guarded) ? written(it) : moved(it))
                .toList();
    }

    private static Event moved(Change change) {
        return change.isDelete()
                ? new Event.Gone(change.key(), change.revision())
                : new Event.Came(change.key(), change.revision());
    }

    /** Written values begin with the writer's fencing token. */
    private static Event written(Change change) {
        String value = change.value().toUtf8();
        long fence = Long.parseLong(value.substring(0, value.indexOf(' ')));
        return new Event.Written(fence, change.value(), change.revision());
    }

    /** @param holdsMin the minimum of acquisitions, or the run proves nothing */
    List<Finding> check(int holdsMin) {
        return List.of(
                Finding.of("the lock was acquired often enough", () -> requireTraffic(holdsMin)),
                Finding.of("fences grow", checker::requireGrowingFences),
                Finding.of("acknowledged acquisitions held the lock", checker::requireTrueHolds),
                Finding.of("only the holder writes", checker::requireHoldersWrite),
                Finding.of("write outcomes match the responses", checker::requireWritesAsReported));
    }

    private void requireTraffic(int holdsMin) {
        Finding.require(
                notes.holds().size() >= holdsMin,
                "the lock was acquired only %d times",
                notes.holds().size());
        Finding.require(
                notes.count(Completion.DONE) >= holdsMin, "only %d writes were applied", notes.count(Completion.DONE));
        Finding.require(notes.count(Completion.REFUSED) > 0, "no write had a stale fencing token");
    }

    /** For debugging a failure. */
    String evidence() {
        return Finding.lines(notes.holds()) + Finding.lines(notes.writes()) + Finding.lines(history);
    }
}
