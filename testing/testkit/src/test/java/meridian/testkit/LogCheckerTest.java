package meridian.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.OptionalLong;
import meridian.testkit.check.LogChecker;
import meridian.testkit.check.LogChecker.Read;
import meridian.testkit.check.LogChecker.Sent;
import org.junit.jupiter.api.Test;

class LogCheckerTest {
    private static Sent sent(long number, long offset) {
        return new Sent("p", number, 0, OptionalLong.of(offset));
    }

    private static Sent unknown(long number) {
        return new Sent("p", number, 0, OptionalLong.empty());
    }

    private static Read read(long offset, long number) {
        return new Read(0, offset, "p", number);
    }

    @Test
    void unacknowledged_messages_may_be_present_or_not() {
        assertThat(LogChecker.problems(
                        List.of(sent(1, 0), unknown(2), unknown(3), sent(4, 5)),
                        List.of(read(0, 1), read(3, 3), read(5, 4))))
                .isEmpty();
    }

    @Test
    void each_kind_of_mistake_is_found() {
        assertThat(LogChecker.problems(List.of(sent(1, 0)), List.of()))
                .singleElement()
                .asString()
                .startsWith("lost");
        assertThat(LogChecker.problems(List.of(sent(1, 0)), List.of(read(0, 1), read(1, 1))))
                .anyMatch(problem -> problem.startsWith("twice"));
        assertThat(LogChecker.problems(List.of(sent(1, 1), sent(2, 0)), List.of(read(0, 2), read(1, 1))))
                .singleElement()
                .asString()
                .startsWith("out of order");
        assertThat(LogChecker.problems(List.of(sent(1, 0)), List.of(read(7, 1))))
                .singleElement()
                .asString()
                .startsWith("elsewhere");
        assertThat(LogChecker.problems(List.of(), List.of(read(0, 1))))
                .singleElement()
                .asString()
                .startsWith("never sent");
    }
}
