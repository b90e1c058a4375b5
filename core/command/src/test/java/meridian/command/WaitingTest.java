package meridian.command;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import meridian.server.Refusal.Code;
import org.junit.jupiter.api.Test;

class WaitingTest {
    private final StringWriter errors = new StringWriter();
    private final Screen screen = new Screen(new PrintWriter(new StringWriter()), new PrintWriter(errors));

    private static Failure response(Code code) {
        return new ApiFailure(new ApiError(code, "The error is " + code + "."));
    }

    /** Returns a read that fails in these ways, and then succeeds. */
    private static Supplier<String> failing(Failure... failures) {
        Queue<Failure> remaining = new ArrayDeque<>(List.of(failures));
        return () -> {
            if (!remaining.isEmpty()) {
                throw remaining.remove();
            }
            return "done";
        };
    }

    private String follow(Supplier<String> state) {
        return new Waiting().follow(state, _ -> Optional.empty(), Duration.ofMinutes(1), screen);
    }

    @Test
    void a_wait_continues_after_reads_that_failed_temporarily() {
        Supplier<String> state = failing(
                response(Code.UNAVAILABLE),
                response(Code.UNKNOWN_OUTCOME),
                response(Code.BUSY),
                new Failure("The node did not respond.", new SocketTimeoutException()));

        assertThat(follow(state)).isEqualTo("done");
        assertThat(errors.toString().lines()).containsExactly("Trying again after an error: The error is UNAVAILABLE.");
    }

    @Test
    void a_short_wait_polls_often_and_a_long_one_each_second() {
        assertThat(Waiting.intervalAfter(Duration.ofSeconds(1))).hasMillis(100);
        assertThat(Waiting.intervalAfter(Duration.ofMinutes(5))).hasSeconds(1);
    }

    @Test
    void any_other_failure_ends_the_wait_at_once() {
        for (Failure lasting :
                List.of(response(Code.NOT_FOUND), response(Code.UNAUTHENTICATED), new Failure("It was replaced."))) {
            assertThatThrownBy(() -> follow(failing(lasting))).isSameAs(lasting);
        }
        assertThat(errors.toString()).isEmpty();
    }

    @Test
    void a_node_that_stays_unavailable_ends_the_wait_after_a_minute() {
        AtomicLong seconds = new AtomicLong();
        Failure unavailable = response(Code.UNAVAILABLE);
        Supplier<String> state = () -> {
            assertThat(seconds.addAndGet(25)).isLessThan(200);
            throw unavailable;
        };

        assertThatThrownBy(() -> Waiting.poll(
                        state, screen, () -> Duration.ofSeconds(seconds.get()).toNanos()))
                .isSameAs(unavailable);
        assertThat(seconds).hasValue(75);
    }
}
