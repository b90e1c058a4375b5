package meridian.chaos.load;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import meridian.base.Bytes;
import meridian.testkit.check.LockChecker;
import meridian.testkit.check.LockChecker.Completion;
import org.junit.jupiter.api.Test;

class LockHistoryCheckerTest {
    private static final Bytes LINE = Bytes.utf8("job/");
    private static final Bytes GUARDED = Bytes.utf8("guarded");
    private static final Bytes ADA = Bytes.utf8("job/ada");
    private static final Bytes BOB = Bytes.utf8("job/bob");

    private final LockHistory notes = new LockHistory(new Timeline(() -> 0));
    private final List<Change> history = new ArrayList<>();
    private long clock;

    private void comes(Bytes key, long revision) {
        history.add(new Change(revision, key, Bytes.EMPTY, 1));
    }

    private void goes(Bytes key, long revision) {
        history.add(new Change(revision, key, Bytes.EMPTY, 0));
    }

    private void reported(Bytes key, long fence, long revision) {
        notes.add(new LockChecker.Held(key.toUtf8(), key, fence, revision, clock++, clock++));
    }

    private void wrote(long fence, String text, Completion ending) {
        notes.add(new LockChecker.Write(fence, Bytes.utf8(fence + " " + text), ending), 0);
    }

    private void written(long fence, String text, long revision) {
        history.add(new Change(revision, GUARDED, Bytes.utf8(fence + " " + text), 1));
    }

    private List<String> wrong() {
        return new LockHistoryChecker(notes, history, LINE, GUARDED)
                .check(1).stream()
                        .filter(finding -> !finding.isGood())
                        .map(Finding::checker)
                        .toList();
    }

    /** Ada holds from 10 to 15, then Bob; each writes, and Ada once more with her stale fence, in vain. */
    private void goodRun() {
        comes(ADA, 10);
        comes(BOB, 11);
        reported(ADA, 10, 10);
        written(10, "a", 12);
        wrote(10, "a", Completion.DONE);
        goes(ADA, 15);
        reported(BOB, 11, 15);
        wrote(10, "stale", Completion.REFUSED);
        written(11, "b", 17);
        wrote(11, "b", Completion.DONE);
    }

    @Test
    void a_good_run_has_nothing_wrong() {
        goodRun();
        assertThat(wrong()).isEmpty();
    }

    @Test
    void a_smaller_fence_than_an_earlier_one_is_found() {
        goodRun();
        reported(ADA, 10, 12);
        assertThat(wrong()).containsExactly("fences grow");
    }

    @Test
    void a_lock_granted_to_a_departed_waiter_is_found() {
        goodRun();
        comes(Bytes.utf8("job/eve"), 18);
        goes(Bytes.utf8("job/eve"), 19);
        reported(Bytes.utf8("job/eve"), 18, 20);
        assertThat(wrong()).containsExactly("acknowledged acquisitions held the lock");
    }

    @Test
    void a_lock_granted_out_of_turn_is_found() {
        comes(ADA, 10);
        comes(BOB, 11);
        reported(BOB, 11, 12);
        written(11, "b", 13);
        wrote(11, "b", Completion.DONE);
        wrote(7, "stale", Completion.REFUSED);
        assertThat(wrong()).containsExactly("acknowledged acquisitions held the lock", "only the holder writes");
    }

    @Test
    void a_stale_holders_write_is_found() {
        goodRun();
        written(10, "late", 20);
        wrote(10, "late", Completion.UNKNOWN);
        assertThat(wrong()).containsExactly("only the holder writes");
    }

    @Test
    void writes_that_contradict_their_reported_outcome_are_found() {
        goodRun();
        wrote(11, "lost", Completion.DONE);
        assertThat(wrong()).containsExactly("write outcomes match the responses");
        notes.add(new LockChecker.Write(11, Bytes.utf8("11 b"), Completion.REFUSED), 0);
        assertThat(wrong()).containsExactly("write outcomes match the responses");
    }

    @Test
    void a_run_in_which_nothing_happened_proves_nothing() {
        assertThat(wrong()).containsExactly("the lock was acquired often enough");
    }
}
