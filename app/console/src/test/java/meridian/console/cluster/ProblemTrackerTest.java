package meridian.console.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import meridian.component.Problem;
import org.junit.jupiter.api.Test;

class ProblemTrackerTest {
    private final ProblemTracker tracker = new ProblemTracker(Duration.ofSeconds(60));
    private boolean isSender = true;

    private static Problem down(String node, String time) {
        return Problem.critical(node + " has been down for " + time, "");
    }

    private List<String> sentAt(int second, Problem... problems) {
        List<ProblemTracker.Tracked> due = tracker.due(List.of(problems), isSender, second * 1000L);
        due.forEach(tracker::sent);
        return due.stream()
                .map(each -> (each.isReported() ? "end: " : "") + each.problem().title())
                .toList();
    }

    @Test
    void a_lasting_problem_is_sent_once_although_its_title_changes_and_so_is_its_end() {
        assertThat(sentAt(0, down("n2", "1 second"))).isEmpty();
        assertThat(sentAt(60, down("n2", "1 minute"), down("n3", "1 second")))
                .containsExactly("n2 has been down for 1 minute");
        assertThat(sentAt(120, down("n2", "2 minutes"), down("n3", "1 minute")))
                .containsExactly("n3 has been down for 1 minute");
        assertThat(sentAt(170, down("n3", "2 minutes"))).isEmpty();
        assertThat(sentAt(190, down("n3", "2 minutes"))).containsExactly("end: n2 has been down for 2 minutes");
        assertThat(sentAt(200, down("n3", "2 minutes"))).isEmpty();
    }

    @Test
    void neither_a_short_problem_nor_advice_is_sent() {
        Problem advice = Problem.advice("Access control is off", "");
        assertThat(sentAt(0, down("n2", "1 second"), advice)).isEmpty();
        assertThat(sentAt(30, down("n2", "30 seconds"), advice)).isEmpty();
        assertThat(sentAt(70, advice)).isEmpty();
        assertThat(sentAt(200, advice)).isEmpty();
    }

    @Test
    void a_message_stays_due_until_it_was_accepted() {
        sentAt(0, down("n2", "1 second"));
        assertThat(tracker.due(List.of(down("n2", "1 minute")), true, 60_000)).hasSize(1);
        assertThat(sentAt(70, down("n2", "1 minute"))).hasSize(1);
    }

    @Test
    void a_node_that_has_taken_over_also_sends_the_end() {
        isSender = false;
        assertThat(sentAt(0, down("n1", "1 second"))).isEmpty();
        assertThat(sentAt(60, down("n1", "1 minute"))).isEmpty();
        isSender = true;
        assertThat(sentAt(70, down("n1", "1 minute"))).hasSize(1);
        isSender = false;
        assertThat(sentAt(140)).containsExactly("end: n1 has been down for 1 minute");
    }
}
