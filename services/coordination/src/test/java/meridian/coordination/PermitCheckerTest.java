package meridian.coordination;

import static meridian.coordination.Story.permits;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import java.util.List;
import meridian.coordination.RecipeNotes.Reported;
import org.junit.jupiter.api.Test;

class PermitCheckerTest {
    private final Story story = new Story();
    private final List<Reported> reported = new ArrayList<>();

    /** Of five permits Ada has three and Bob two. Then there are only four: Cy gets his two when Ada has left. */
    private void goodRun() {
        story.put(5, "pool/permits", "0000000005 0");
        story.put(10, "pool/ada", "3");
        reported.add(permits("pool/ada", 10, 3, 10));
        story.put(11, "pool/bob", "2");
        reported.add(permits("pool/bob", 11, 2, 11));
        story.put(12, "pool/permits", "0000000004 11");
        story.put(13, "pool/cy", "2");
        story.delete(20, "pool/ada");
        reported.add(permits("pool/cy", 13, 2, 21));
    }

    private void right() {
        new PermitChecker(story.past(), "pool", reported).require();
    }

    private void wrong(String message) {
        assertThatThrownBy(this::right).isInstanceOf(AssertionError.class).hasMessageContaining(message);
    }

    @Test
    void a_valid_run_is_accepted() {
        goodRun();
        right();
    }

    @Test
    void holders_keep_their_permits_when_the_total_shrinks() {
        goodRun();
        reported.add(permits("pool/bob", 11, 2, 14));
        right();
    }

    @Test
    void exceeding_the_total_is_found() {
        goodRun();
        reported.set(2, permits("pool/cy", 13, 2, 19));
        wrong("more permits were held than there are");
    }

    @Test
    void exceeding_a_reduced_total_is_found() {
        goodRun();
        story.put(14, "pool/permits", "0000000003 11");
        wrong("more permits were held than there are");
        story.put(15, "pool/permits", "0000000004 11");
        right();
    }

    @Test
    void a_permit_before_the_total_is_set_is_found() {
        story.put(10, "pool/ada", "1");
        reported.add(permits("pool/ada", 10, 1, 11));
        wrong("more permits were held than there are");
    }

    @Test
    void overtaking_a_larger_request_is_found() {
        goodRun();
        story.put(22, "pool/dora", "3");
        story.put(23, "pool/eve", "1");
        right();
        reported.add(permits("pool/eve", 23, 1, 24));
        wrong("more permits were held than there are");
    }

    @Test
    void a_key_with_fewer_permits_than_granted_is_found() {
        goodRun();
        story.put(22, "pool/dora", "0");
        right();
        reported.add(permits("pool/dora", 22, 1, 22));
        wrong("more permits were held than there are");
    }

    @Test
    void holding_a_deleted_key_is_found() {
        goodRun();
        story.delete(22, "pool/cy");
        reported.add(permits("pool/cy", 13, 2, 22));
        wrong("was told to hold what was not there");
    }
}
