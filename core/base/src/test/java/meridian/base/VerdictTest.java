package meridian.base;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class VerdictTest {
    private static final List<String> VOTERS = List.of("n1", "n2", "n3");

    @Test
    void a_majority_of_the_voters_outvotes_the_others() {
        assertThat(Verdict.of(Map.of("n1", 1, "n2", 2, "n3", 1, "n4", 2, "n5", 1), VOTERS))
                .isEqualTo(new Verdict(List.of("n1", "n3", "n5"), List.of("n2", "n4")));
    }

    @Test
    void without_a_majority_nobody_is_outvoted() {
        Verdict verdict = Verdict.of(Map.of("n1", 1, "n2", 2), VOTERS);

        assertThat(verdict.differing()).containsExactly("n1", "n2").noneMatch(verdict::outvotes);
    }

    @Test
    void a_minority_verifies_nothing() {
        assertThat(Verdict.of(Map.of("n1", 1), VOTERS)).isEqualTo(new Verdict(List.of(), List.of()));
    }

    @Test
    void a_sole_voter_does_not_outvote_two_learners() {
        assertThat(Verdict.of(Map.of("n1", 1, "n2", 2, "n3", 2), List.of("n1")).agreeing())
                .isEmpty();
    }
}
