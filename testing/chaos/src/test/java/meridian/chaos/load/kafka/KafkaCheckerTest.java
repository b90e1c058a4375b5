package meridian.chaos.load.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import meridian.chaos.load.Finding;
import meridian.testkit.check.LogChecker.Read;
import meridian.testkit.check.LogChecker.Sent;
import org.junit.jupiter.api.Test;

class KafkaCheckerTest {
    private static final int COUNT = 1000;

    private final List<Sent> sent = IntStream.range(0, COUNT)
            .mapToObj(i -> new Sent("p", i, 0, OptionalLong.of(i)))
            .toList();
    private final List<Read> topic = new ArrayList<>(
            IntStream.range(0, COUNT).mapToObj(i -> new Read(0, i, "p", i)).toList());
    private final List<Read> forwarded = new ArrayList<>(topic);

    private String problems() {
        return KafkaWorkload.check(sent, topic, forwarded).stream()
                .map(Finding::problem)
                .collect(Collectors.joining());
    }

    @Test
    void a_correct_history_passes() {
        assertThat(problems()).isEmpty();
    }

    @Test
    void a_lost_message_fails() {
        topic.remove(5);
        forwarded.remove(5);
        assertThat(problems()).contains("lost");
    }

    @Test
    void a_message_that_is_forwarded_twice_or_not_at_all_fails() {
        forwarded.add(new Read(0, COUNT, "p", COUNT - 1));
        assertThat(problems()).contains("twice");
        forwarded.removeLast();
        forwarded.removeLast();
        assertThat(problems()).contains("999 of 1000");
    }

    @Test
    void a_message_that_was_written_twice_fails() {
        topic.add(new Read(0, COUNT, "p", COUNT - 1));
        assertThat(KafkaWorkload.check(sent, topic, topic).getFirst().problem()).contains("twice");
    }

    @Test
    void reordered_messages_fail() {
        forwarded.set(0, new Read(0, 0, "p", 1));
        forwarded.set(1, new Read(0, 1, "p", 0));
        assertThat(problems()).contains("out of order");
    }

    @Test
    void a_run_without_acknowledgements_fails() {
        assertThat(KafkaWorkload.check(List.of(), List.of(), List.of())
                        .getFirst()
                        .problem())
                .contains("only 0 messages");
    }
}
