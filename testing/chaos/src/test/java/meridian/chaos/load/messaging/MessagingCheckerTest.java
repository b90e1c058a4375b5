package meridian.chaos.load.messaging;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import meridian.chaos.load.Finding;
import meridian.chaos.load.Timeline;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MessagingCheckerTest {
    private static MessagingChecker.Sent sentAt(int second) {
        return new MessagingChecker.Sent(1, second, Duration.ofSeconds(second));
    }

    /** A receipt is a node, in upper case for its member of the group, then the seconds of sending and of arrival. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            a:10:10 b:10:10 A:10:10                 | ^$
            a:10:10 b:10:10 A:10:10 a:10:11         | came after number 10
            a:10:10 b:10:10 A:10:10 a:0:1           | came after number 10
            a:10:10 b:10:10 A:10:10 B:10:10         | two members
            a:10:10 A:10:10                         | had 2 of 3 receivers
            a:10:10 b:10:10 A:10:10 b:40:60         | it was kept
            """)
    void a_wrong_history_is_detected(String history, String problem) {
        List<MessagingChecker.Receipt> receipts = Stream.of(history.split(" "))
                .map(each -> each.split(":"))
                .map(each -> new MessagingChecker.Receipt(
                        each[0],
                        each[0].matches("[A-Z]"),
                        sentAt(Integer.parseInt(each[1])),
                        Duration.ofSeconds(Long.parseLong(each[2]))))
                .toList();

        List<Finding> findings = new MessagingChecker(
                        2,
                        List.of(sentAt(0), sentAt(10), sentAt(40)),
                        receipts,
                        List.of(new Timeline.Stretch(Duration.ofSeconds(20), Duration.ofSeconds(60))))
                .check();

        assertThat(findings.stream().map(Finding::problem).collect(Collectors.joining()))
                .containsPattern(problem);
    }

    @Test
    void a_run_without_messages_fails() {
        assertThat(new MessagingChecker(2, List.of(), List.of(), List.of()).check())
                .anyMatch(each -> !each.isGood());
    }
}
