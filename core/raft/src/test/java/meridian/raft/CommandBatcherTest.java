package meridian.raft;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import meridian.base.Bytes;
import meridian.base.Limit;
import meridian.base.Outcome;
import meridian.base.Outcome.Refusal;
import meridian.base.Urgency;
import meridian.raft.Replicator.Applied;
import org.junit.jupiter.api.Test;

class CommandBatcherTest {
    private static final long LINGER_MAX = 1_000;
    private static final long COMPANY_DELAY = 5_000;

    private final List<List<PendingCommand>> sent = new ArrayList<>();
    private final List<CompletableFuture<Void>> underWay = new ArrayList<>();
    private final List<Runnable> timers = new ArrayList<>();
    private final List<Long> timerNanos = new ArrayList<>();
    private long now;
    private final CommandBatcher batcher = batcher(limits(1_000, 300, 10_000), batch -> {
        CompletableFuture<Void> done = new CompletableFuture<>();
        sent.add(batch);
        underWay.add(done);
        return done;
    });

    private CommandBatcher batcher(RaftConfig.Limits limits, CommandBatcher.Sender sender) {
        return new CommandBatcher(limits, timeouts(), () -> now, this::after, sender);
    }

    private static RaftConfig.Timeouts timeouts() {
        RaftConfig.Timeouts usual = RaftConfig.Timeouts.DEFAULT;
        return new RaftConfig.Timeouts(
                usual.electionMin(),
                usual.electionMax(),
                usual.request(),
                usual.leader(),
                usual.staging(),
                Duration.ofNanos(LINGER_MAX),
                Duration.ofNanos(COMPANY_DELAY),
                usual.newsDelay());
    }

    private void after(long nanos, Runnable work) {
        timerNanos.add(nanos);
        timers.add(work);
    }

    private static RaftConfig.Limits limits(int commandsWaiting, int entryCommands, int entryBytes) {
        return new RaftConfig.Limits(
                new Limit("raft.commands-waiting-max", commandsWaiting),
                new Limit("raft.bytes-waiting-max", 1 << 20),
                new Limit("raft.entry-commands-max", entryCommands),
                new Limit("raft.entry-bytes-max", entryBytes),
                new Limit("raft.entries-in-flight-max", 3),
                new Limit("raft.unpersisted-bytes-max", 1 << 20),
                new Limit("raft.log-entries-kept", 10));
    }

    private CompletableFuture<Outcome<Applied>> add(int bytes) {
        return add(bytes, Urgency.AT_ONCE);
    }

    private CompletableFuture<Outcome<Applied>> add(int bytes, Urgency urgency) {
        return batcher.add(new PendingCommand(Command.sessionless(Bytes.wrap(new byte[bytes])), true), urgency);
    }

    private List<Integer> sizes() {
        return sent.stream().map(List::size).toList();
    }

    @Test
    void a_lone_command_is_sent_at_once_and_later_ones_are_batched() {
        for (int i = 0; i < 5; i++) {
            add(1);
        }
        assertThat(sizes()).containsExactly(1);
        underWay.getFirst().complete(null);
        assertThat(sizes()).containsExactly(1, 4);
    }

    @Test
    void a_large_second_batch_is_sent_early() {
        for (int i = 0; i < 129; i++) {
            add(1);
        }
        assertThat(sizes()).containsExactly(1, 128);
    }

    /** A batch of one and then one of nine, which took the time. */
    private void answerNine(long nanos) {
        addAll(10);
        underWay.getFirst().complete(null);
        now += nanos;
        underWay.get(1).complete(null);
        assertThat(sizes()).containsExactly(1, 9);
    }

    private void addAll(int count) {
        for (int i = 0; i < count; i++) {
            add(1);
        }
    }

    @Test
    void the_next_batch_lingers_for_as_many_commands_as_were_completed() {
        answerNine(100);
        addAll(8);
        assertThat(sizes()).containsExactly(1, 9);
        add(1);
        assertThat(sizes()).containsExactly(1, 9, 9);
    }

    @Test
    void the_next_batch_waits_no_longer_than_half_the_time_of_the_last_one() {
        answerNine(100);
        add(1);
        assertThat(sizes()).containsExactly(1, 9);
        assertThat(timerNanos).containsExactly(50L);
        timers.getFirst().run();
        assertThat(sizes()).containsExactly(1, 9, 1);
    }

    @Test
    void the_next_batch_lingers_no_longer_than_configured() {
        answerNine(1_000_000);
        assertThat(timerNanos).containsExactly(1_000L);
    }

    @Test
    void a_timer_that_comes_late_does_not_end_another_batchs_wait() {
        answerNine(100);
        addAll(9);
        now += 100;
        underWay.get(2).complete(null);
        add(1);
        timers.getFirst().run();
        assertThat(sizes()).containsExactly(1, 9, 9);
        timers.get(1).run();
        assertThat(sizes()).containsExactly(1, 9, 9, 1);
    }

    @Test
    void after_an_idle_linger_the_next_command_is_sent_at_once() {
        answerNine(100);
        timers.getFirst().run();
        add(1);
        assertThat(sizes()).containsExactly(1, 9, 1);
    }

    @Test
    void a_low_urgency_command_waits_for_others() {
        add(1, Urgency.WITH_OTHERS);
        add(1, Urgency.WITH_OTHERS);
        assertThat(sizes()).isEmpty();
        add(1);
        assertThat(sizes()).containsExactly(3);
    }

    @Test
    void a_low_urgency_command_is_sent_alone_after_its_timeout() {
        add(1, Urgency.WITH_OTHERS);
        add(1, Urgency.WITH_OTHERS);
        assertThat(timerNanos).containsExactly(COMPANY_DELAY);
        timers.getFirst().run();
        assertThat(sizes()).containsExactly(2);
    }

    @Test
    void a_stale_timer_sends_nothing_and_ends_no_wait() {
        add(1, Urgency.WITH_OTHERS);
        add(1);
        underWay.getFirst().complete(null);
        timers.getFirst().run();
        add(1, Urgency.WITH_OTHERS);
        assertThat(sizes()).containsExactly(2);
        assertThat(timers).hasSize(2);
    }

    @Test
    void a_batch_holds_no_more_bytes_than_an_entry_may() {
        add(1);
        add(6_000);
        add(6_000);
        underWay.getFirst().complete(null);
        assertThat(sizes()).containsExactly(1, 1);
        underWay.get(1).complete(null);
        assertThat(sizes()).containsExactly(1, 1, 1);
    }

    @Test
    void a_command_larger_than_an_entry_is_refused_with_the_limits_name() {
        assertThat(add(20_000).join()).isInstanceOfSatisfying(Outcome.NotApplied.class, refused -> {
            assertThat(refused.refusal()).isEqualTo(Refusal.TOO_LARGE);
            assertThat(refused.message()).contains("raft.entry-bytes-max");
        });
    }

    @Test
    void commands_over_the_queue_limit_are_refused() {
        CommandBatcher small = batcher(limits(2, 300, 10_000), batch -> new CompletableFuture<>());
        List<CompletableFuture<Outcome<Applied>>> all = new ArrayList<>();
        for (int i = 0; i < 4; i++) {
            all.add(small.add(new PendingCommand(Command.sessionless(Bytes.EMPTY), true), Urgency.AT_ONCE));
        }
        assertThat(all.subList(0, 3)).noneMatch(CompletableFuture::isDone);
        assertThat(all.getLast().join()).isInstanceOfSatisfying(Outcome.NotApplied.class, refused -> {
            assertThat(refused.refusal()).isEqualTo(Refusal.OVERLOADED);
            assertThat(refused.message()).contains("raft.commands-waiting-max");
        });
    }

    @Test
    void commands_queued_at_close_are_not_applied() {
        add(1);
        CompletableFuture<Outcome<Applied>> waiting = add(1);
        batcher.close();
        assertThat(waiting.join()).isInstanceOf(Outcome.NotApplied.class);
        assertThat(add(1).join()).isInstanceOf(Outcome.NotApplied.class);
    }

    @Test
    void between_regions_batches_are_pipelined_at_even_intervals() {
        add(1);
        now = 90;
        underWay.getFirst().complete(null);
        batcher.pipeline(true);
        add(1);
        add(1);
        add(1);
        assertThat(sizes()).containsExactly(1, 1);
        assertThat(timerNanos).containsExactly(30L);

        timers.getFirst().run();
        assertThat(sizes()).containsExactly(1, 1, 2);
    }
}
