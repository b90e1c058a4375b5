package meridian.testkit.check;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import java.util.List;
import meridian.base.Bytes;
import meridian.testkit.check.LockChecker.Completion;
import meridian.testkit.check.LockChecker.Event;
import meridian.testkit.check.LockChecker.Held;
import meridian.testkit.check.LockChecker.Write;
import org.junit.jupiter.api.Test;

class LockCheckerTest {
    private static final Bytes ADA = Bytes.utf8("ada");
    private static final Bytes BOB = Bytes.utf8("bob");

    private final List<Held> holds = new ArrayList<>();
    private final List<Write> writes = new ArrayList<>();
    private final List<Event> events = new ArrayList<>();
    private long clock;

    private void reported(Bytes key, long fence, long revision) {
        holds.add(new Held(key.toUtf8(), key, fence, revision, clock++, clock++));
    }

    private void wrote(long fence, String text, Completion ending) {
        writes.add(new Write(fence, Bytes.utf8(text), ending));
    }

    private void written(long fence, String text, long revision) {
        events.add(new Event.Written(fence, Bytes.utf8(text), revision));
    }

    /** Ada holds from 10 to 15, then Bob; each writes, and Ada once more with her stale fence, in vain. */
    private void goodRun() {
        events.add(new Event.Came(ADA, 10));
        events.add(new Event.Came(BOB, 11));
        reported(ADA, 10, 10);
        written(10, "a", 12);
        wrote(10, "a", Completion.DONE);
        events.add(new Event.Gone(ADA, 15));
        reported(BOB, 11, 15);
        wrote(10, "stale", Completion.REFUSED);
        wrote(10, "nobody knows", Completion.UNKNOWN);
        written(11, "b", 17);
        wrote(11, "b", Completion.UNKNOWN);
    }

    private void wrong(String message) {
        assertThatThrownBy(() -> new LockChecker(holds, writes, events).require())
                .isInstanceOf(AssertionError.class)
                .hasMessageContaining(message);
    }

    @Test
    void a_good_run_is_right() {
        goodRun();
        new LockChecker(holds, writes, events).require();
    }

    @Test
    void a_fence_that_does_not_grow_is_found() {
        goodRun();
        events.add(new Event.Gone(BOB, 18));
        reported(ADA, 9, 18);
        wrong("a smaller fencing token was issued later");
    }

    @Test
    void two_holdings_with_the_same_fence_are_found() {
        goodRun();
        reported(BOB, 11, 16);
        wrong("two holders got the same fencing token");
    }

    @Test
    void concurrent_acquisitions_may_be_reported_in_any_order() {
        goodRun();
        Held first = holds.getFirst();
        holds.set(0, new Held("ada", ADA, 10, 10, 0, 100));
        holds.addLast(holds.removeFirst());
        new LockChecker(holds, writes, events).require();
        holds.set(1, first);
        new LockChecker(holds, writes, events).require();
    }

    @Test
    void a_lock_granted_out_of_turn_is_found() {
        events.add(new Event.Came(ADA, 10));
        events.add(new Event.Came(BOB, 11));
        reported(BOB, 11, 12);
        wrong("acquired while the holder was 10");
    }

    @Test
    void a_lock_granted_to_a_departed_waiter_is_found() {
        events.add(new Event.Came(ADA, 10));
        events.add(new Event.Gone(ADA, 11));
        reported(ADA, 10, 11);
        wrong("acquired while the holder was 0");
    }

    @Test
    void a_stale_holders_write_is_found() {
        goodRun();
        written(10, "late", 20);
        wrong("written while the holder was 11");
    }

    @Test
    void a_write_that_contradicts_its_reported_outcome_is_found() {
        goodRun();
        wrote(11, "lost", Completion.DONE);
        wrong("was acknowledged, but is absent");
        writes.removeLast();
        wrote(11, "b", Completion.REFUSED);
        wrong("was refused, but is present");
    }
}
