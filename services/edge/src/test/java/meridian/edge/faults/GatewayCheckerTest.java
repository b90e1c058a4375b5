package meridian.edge.faults;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import meridian.edge.faults.TracedRequest.Method;
import org.junit.jupiter.api.Test;

/** The checker must detect gateway errors. */
class GatewayCheckerTest {
    private static final TracedRequest GET = new TracedRequest("1", Method.GET, 0, 5);
    private static final TracedRequest POST = new TracedRequest("2", Method.POST, 3, 5);

    private long now;
    private final Testimony testimony = new Testimony(() -> now);

    private List<String> check(TracedRequest question, Outcome outcome) {
        testimony.saw(question, outcome, now);
        return GatewayChecker.complaints(testimony);
    }

    private static Outcome respond(TracedRequest question) {
        return new Outcome.Responded(question.id(), question.bodySum(), question.answerSum());
    }

    @Test
    void a_correct_response_is_accepted() {
        testimony.received("2");
        assertThat(check(POST, respond(POST))).isEmpty();
    }

    @Test
    void the_response_to_another_request_is_detected() {
        assertThat(check(POST, respond(GET))).singleElement().asString().contains("got the answer to another question");
    }

    @Test
    void a_corrupt_response_is_detected() {
        assertThat(check(GET, new Outcome.Responded("1", GET.bodySum(), "4:0")))
                .singleElement()
                .asString()
                .contains("got an answer that was changed");
    }

    @Test
    void a_corrupt_request_is_detected() {
        assertThat(check(POST, new Outcome.Responded("2", "2:0", POST.answerSum())))
                .singleElement()
                .asString()
                .contains("was changed on its way");
    }

    @Test
    void a_second_response_is_detected() {
        assertThat(check(GET, new Outcome.Surplus("HTTP/1.1 200 OK")))
                .singleElement()
                .asString()
                .contains("was answered twice");
    }

    @Test
    void a_repeated_non_idempotent_request_is_detected() {
        testimony.received("1");
        testimony.received("1");
        assertThat(check(GET, respond(GET))).isEmpty();
        testimony.received("2");
        testimony.received("2");
        assertThat(check(POST, respond(POST))).singleElement().asString().contains("was done 2 times");
    }

    @Test
    void a_lost_response_is_detected() {
        List<Outcome> losses = List.of(
                new Outcome.Silence(),
                new Outcome.Refused(502, "gone"),
                new Outcome.Broken(false, "closed"),
                new Outcome.Broken(true, "closed"));
        List<String> complaints = new ArrayList<>();
        losses.forEach(loss -> complaints.addAll(check(GET, loss)));
        assertThat(complaints).isNotEmpty();
        assertThat(GatewayChecker.complaints(testimony)).hasSameSizeAs(losses);
    }

    @Test
    void a_fault_excuses_an_unavoidable_failure() {
        testimony.fault("killed", now);
        assertThat(check(POST, new Outcome.Refused(502, "gone"))).isEmpty();
        assertThat(check(GET, new Outcome.Broken(true, "reset"))).isEmpty();
        assertThat(check(GET, new Outcome.Refused(502, "gone"))).hasSize(1);
    }

    @Test
    void at_shutdown_only_undelivered_requests_may_fail() {
        testimony.ends("stopped");
        assertThat(check(GET, new Outcome.Broken(false, "closed"))).isEmpty();
        testimony.received("2");
        assertThat(check(POST, new Outcome.Broken(false, "closed"))).hasSize(1);
    }
}
