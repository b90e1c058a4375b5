package meridian.kafka.delay;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import meridian.kafka.delay.WaitingMessages.Position;
import meridian.kafka.delay.WaitingMessages.Waiting;
import org.junit.jupiter.api.Test;

class WaitingMessagesTest {
    private static final Position START = new Position(0, "");

    private static WaitingMessages<String> of(long... due) {
        WaitingMessages<String> messages = WaitingMessages.resume(START);
        for (int i = 0; i < due.length; i++) {
            messages.add(i, due[i], 1, Optional.of("message " + i));
        }
        return messages;
    }

    private static List<Long> offsets(List<Waiting<String>> taken) {
        return taken.stream().map(Waiting::offset).toList();
    }

    @Test
    void messages_are_delivered_in_due_order() {
        WaitingMessages<String> messages = of(30, 10, 20, 10);

        assertThat(messages.nextDue()).contains(10L);
        assertThat(offsets(messages.take(20, 10))).containsExactly(1L, 3L, 2L);
        assertThat(offsets(messages.take(30, 10))).containsExactly(0L);
        assertThat(messages.position()).isEqualTo(new Position(4, ""));
    }

    @Test
    void a_successor_skips_delivered_messages() {
        WaitingMessages<String> messages = of(30, 10, 20, 40);
        messages.take(20, 10);

        Position position = messages.position();
        WaitingMessages<String> successor = WaitingMessages.resume(position);
        for (int i = 0; i < 4; i++) {
            successor.add(i, 10L * i, 1, Optional.empty());
        }

        assertThat(position.offset()).isZero();
        assertThat(offsets(successor.take(Long.MAX_VALUE, 10))).containsExactly(0L, 3L);
    }

    @Test
    void offset_gaps_do_not_hold_the_position_back() {
        WaitingMessages<String> messages = WaitingMessages.resume(START);
        messages.add(3, 1, 1, Optional.empty());
        messages.add(7, 1, 1, Optional.empty());

        messages.take(1, 10);

        assertThat(messages.position()).isEqualTo(new Position(8, ""));
    }

    @Test
    void a_long_delay_does_not_block_later_messages() {
        WaitingMessages<String> messages = WaitingMessages.resume(START);
        messages.add(0, Long.MAX_VALUE, 1, Optional.empty());
        for (int i = 1; i < WaitingMessages.SPAN_MAX; i++) {
            messages.add(i, 0, 1, Optional.empty());
        }
        messages.take(0, WaitingMessages.SPAN_MAX);
        assertThat(messages.isFull()).isTrue();

        assertThat(offsets(messages.takeOldest())).containsExactly(0L);
        assertThat(messages.position()).isEqualTo(new Position(WaitingMessages.SPAN_MAX, ""));
        assertThat(messages.isFull()).isFalse();
    }

    /** Each message is delivered once, whenever a failover happens. */
    @Test
    void each_message_is_delivered_once_across_failovers() {
        Random random = new Random(4711);
        for (int round = 0; round < 200; round++) {
            int count = 1 + random.nextInt(300);
            long[] due = random.longs(count, 0, 1000).toArray();
            List<Long> left = new ArrayList<>();
            Position written = START;
            for (long now = 0; left.size() < count; now += random.nextInt(200)) {
                WaitingMessages<String> messages = WaitingMessages.resume(written);
                int reads = random.nextInt(count + 1);
                for (long offset = messages.next(); offset < count && reads-- > 0; offset++) {
                    messages.add(offset, due[(int) offset], 1, Optional.empty());
                }
                List<Long> taken = offsets(messages.take(now, 1 + random.nextInt(count)));
                Position position = messages.position();
                if (random.nextInt(4) > 0) { // otherwise it crashed before the commit
                    left.addAll(taken);
                    written = position;
                }
            }
            Collections.sort(left);
            assertThat(left).doesNotHaveDuplicates().hasSize(count);
            assertThat(written.offset()).isBetween(0L, (long) count);
        }
    }
}
