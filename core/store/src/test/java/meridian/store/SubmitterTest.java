package meridian.store;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import meridian.base.KeyRange;
import meridian.base.Outcome.Refusal;
import meridian.raft.Command;
import meridian.store.log.CommandResult;
import meridian.store.log.ResultCodec;
import meridian.store.log.StoreCodec;
import meridian.store.log.StoreCommand;
import meridian.testkit.Simulation;
import org.junit.jupiter.api.Test;

class SubmitterTest {
    private static final long SESSION = 77;
    private static final StoreConfig.Requests LIMITS = new StoreConfig.Requests(
            128,
            10_000,
            1_000,
            3,
            Duration.ofSeconds(7),
            Duration.ofMinutes(1),
            Duration.ofMillis(10),
            Duration.ofMillis(250));
    private static final Duration LONGEST_PAUSE = Duration.ofMillis(250);

    private final Simulation simulation = new Simulation(1);
    private final ScriptedReplicator replicator = new ScriptedReplicator();
    private final Submitter submitter = new Submitter(
            replicator::submit, LIMITS, simulation.ticker(), new SimulatedThreads(simulation), simulation.fork());

    @Test
    void the_first_write_opens_a_session() {
        CompletableFuture<Reply<Long>> write = write();
        assertThat(replicator.last().body()).isInstanceOf(StoreCommand.OpenSession.class);
        assertThat(replicator.last().command().session()).isEqualTo(Command.NO_SESSION);
        replicator.last().done(SESSION);
        assertThat(replicator.last().body()).isEqualTo(new StoreCommand.Compact(5));
        assertThat(replicator.last().command().session()).isEqualTo(SESSION);
        assertThat(replicator.last().command().number()).isEqualTo(1);
        replicator.last().done(5);
        assertThat(write).isCompletedWithValueMatching(SubmitterTest::isApplied);
    }

    @Test
    void writes_that_wait_for_the_session_share_it() {
        write();
        write();
        assertThat(replicator.attempts()).hasSize(1);
        replicator.last().done(SESSION);
        assertThat(replicator.attempts().stream().skip(1).map(it -> it.command().number()))
                .containsExactly(1L, 2L);
    }

    @Test
    void an_open_without_a_response_is_retried_with_its_nonce() {
        write();
        replicator.last().unknown();
        simulation.runFor(LONGEST_PAUSE);
        assertThat(replicator.attempts()).hasSize(2);
        assertThat(replicator.last().command())
                .isEqualTo(replicator.attempts().getFirst().command());
    }

    @Test
    void an_attempt_with_unknown_outcome_is_retried_with_its_number() {
        open();
        CompletableFuture<Reply<Long>> write = write();
        Command first = replicator.last().command();
        replicator.last().unknown();
        simulation.runFor(LONGEST_PAUSE);
        assertThat(replicator.last().command()).isEqualTo(first);
        replicator.last().done(5);
        assertThat(write).isCompletedWithValueMatching(SubmitterTest::isApplied);
        assertThat(replicator.attempts()).hasSize(4);
    }

    @Test
    void without_a_leader_a_write_is_retried_until_the_deadline() {
        open();
        CompletableFuture<Reply<Long>> write = write();
        refuseUntilDone(write, Refusal.NO_LEADER);
        assertThat(simulation.now()).isBetween(Duration.ofSeconds(7), Duration.ofMillis(7_300));
        assertThat(write.join()).isInstanceOf(Reply.NotApplied.class);
    }

    @Test
    void a_write_that_a_stopping_leader_refuses_goes_to_the_next() {
        open();
        CompletableFuture<Reply<Long>> write = write();
        var first = replicator.last();
        first.refuse(Refusal.STOPPED);
        simulation.runFor(Duration.ofSeconds(1));
        assertThat(write).isNotDone();
        assertThat(replicator.last()).isNotSameAs(first);
    }

    @Test
    void one_attempt_with_unknown_outcome_leaves_the_write_unknown() {
        open();
        CompletableFuture<Reply<Long>> write = write();
        replicator.last().unknown();
        refuseUntilDone(write, Refusal.LEADER_CHANGED);
        assertThat(write.join()).isInstanceOf(Reply.Unknown.class);
    }

    @Test
    void an_attempt_without_a_response_ends_as_unknown() {
        open();
        CompletableFuture<Reply<Long>> write = write();
        simulation.runFor(Duration.ofMillis(7_200));
        assertThat(write.join()).isInstanceOf(Reply.Unknown.class);
    }

    @Test
    void a_session_unknown_at_the_first_attempt_is_replaced() {
        open();
        CompletableFuture<Reply<Long>> write = write();
        replicator.last().respond(new CommandResult.SessionExpired<>());
        simulation.runFor(LONGEST_PAUSE);
        assertThat(replicator.last().body()).isInstanceOf(StoreCommand.OpenSession.class);
        replicator.last().done(SESSION + 1);
        assertThat(replicator.last().command().session()).isEqualTo(SESSION + 1);
        replicator.last().done(5);
        assertThat(write).isCompletedWithValueMatching(SubmitterTest::isApplied);
    }

    @Test
    void a_session_expiry_after_an_unknown_attempt_leaves_the_write_unknown() {
        open();
        CompletableFuture<Reply<Long>> write = write();
        replicator.last().unknown();
        simulation.runFor(LONGEST_PAUSE);
        replicator.last().respond(new CommandResult.SessionExpired<>());
        assertThat(write.join()).isInstanceOf(Reply.Unknown.class);
    }

    @Test
    void a_write_with_unknown_outcome_keeps_its_session_when_others_get_a_new_one() {
        open();
        CompletableFuture<Reply<Long>> doubtful = write();
        replicator.last().unknown();
        write();
        replicator.last().respond(new CommandResult.SessionExpired<>());
        simulation.runFor(LONGEST_PAUSE);
        replicator.attempts().stream()
                .filter(it -> it.body() instanceof StoreCommand.OpenSession)
                .forEach(it -> it.done(SESSION + 1));
        simulation.runFor(LONGEST_PAUSE);
        assertThat(replicator.attempts().stream()
                        .map(ScriptedReplicator.Attempt::command)
                        .filter(it -> it.number() == 2 && it.session() != SESSION))
                .isEmpty();
        assertThat(doubtful).isNotDone();
    }

    @Test
    void an_attempt_that_lands_after_the_deadline_does_not_cost_the_session() {
        open();
        write();
        ScriptedReplicator.Attempt late = replicator.last();
        simulation.runFor(Duration.ofMillis(7_200));
        late.respond(new CommandResult.SessionExpired<>());
        write();
        assertThat(replicator.last().command().session()).isEqualTo(SESSION);
    }

    @Test
    void overload_is_reported_immediately() {
        open();
        CompletableFuture<Reply<Long>> write = write();
        assertThat(submitter.pending()).isEqualTo(1);
        replicator.last().refuse(Refusal.OVERLOADED);
        assertThat(submitter.pending()).isZero();
        assertThat(submitter.failed()).isEqualTo(1);
        assertThat(write.join())
                .isInstanceOfSatisfying(
                        Reply.NotApplied.class, it -> assertThat(it.refusal()).isEqualTo(Refusal.OVERLOADED));
    }

    @Test
    void too_many_writes_at_once_are_refused_by_the_name_of_the_limit() {
        List<CompletableFuture<Reply<Long>>> writes = List.of(write(), write(), write());
        assertThat(writes).noneMatch(CompletableFuture::isDone);
        assertThat(write().join())
                .isInstanceOfSatisfying(
                        Reply.NotApplied.class,
                        it -> assertThat(it.message()).contains("store.requests.outstanding-max"));
    }

    @Test
    void numbers_below_the_oldest_open_write_are_settled() {
        open();
        write();
        ScriptedReplicator.Attempt oldest = replicator.last();
        write();
        replicator.last().done(5);
        write();
        assertThat(replicator.last().command().settledBelow())
                .isEqualTo(oldest.command().number());
        oldest.done(5);
        write();
        assertThat(replicator.last().command().settledBelow())
                .isEqualTo(oldest.command().number() + 2);
    }

    @Test
    void closing_completes_all_writes() {
        open();
        CompletableFuture<Reply<Long>> flying = write();
        CompletableFuture<Reply<Long>> waiting = write();
        replicator.last().refuse(Refusal.NO_LEADER);
        submitter.close();
        assertThat(flying.join()).isInstanceOf(Reply.Unknown.class);
        assertThat(waiting.join()).isInstanceOf(Reply.NotApplied.class);
        assertThat(write().join()).isInstanceOf(Reply.NotApplied.class);
        assertThat(replicator.last().body()).isEqualTo(new StoreCommand.CloseSession(SESSION));
    }

    @Test
    void a_range_delete_waits_while_a_leader_may_be_applying_it() {
        open();
        CompletableFuture<Reply<Long>> delete = deleteRange();
        for (int second = 0; second < 20; second++) {
            replicator.last().unknown();
            simulation.runFor(Duration.ofSeconds(1));
        }
        simulation.runFor(Duration.ofSeconds(20));
        replicator.last().done(5);
        assertThat(delete).isCompletedWithValueMatching(SubmitterTest::isApplied);
    }

    @Test
    void a_range_delete_waits_while_a_new_leader_applies_it() {
        open();
        CompletableFuture<Reply<Long>> delete = deleteRange();
        replicator.last().unknown();
        for (int second = 0; second < 20; second++) {
            simulation.runFor(Duration.ofSeconds(1));
            replicator.last().refuse(Refusal.LEADER_CHANGED);
        }
        simulation.runFor(LONGEST_PAUSE);
        replicator.last().done(5);
        assertThat(delete).isCompletedWithValueMatching(SubmitterTest::isApplied);
    }

    @Test
    void a_range_delete_without_a_leader_has_the_ordinary_timeout() {
        open();
        CompletableFuture<Reply<Long>> delete = deleteRange();
        replicator.last().unknown();
        refuseUntilDone(delete, Refusal.NO_LEADER);
        assertThat(simulation.now()).isLessThan(Duration.ofSeconds(8));
        assertThat(delete.join()).isInstanceOf(Reply.Unknown.class);
    }

    @Test
    void a_range_delete_ends_as_unknown_at_its_own_timeout() {
        open();
        CompletableFuture<Reply<Long>> delete = deleteRange();
        simulation.runFor(Duration.ofSeconds(61));
        assertThat(delete).isCompletedWithValueMatching(Reply.Unknown.class::isInstance);
    }

    private CompletableFuture<Reply<Long>> deleteRange() {
        StoreCommand command = new StoreCommand.Transact(Transaction.of(new Operation.Delete(KeyRange.ALL, false)));
        return submitter.submit(StoreCodec.encode(command), ResultCodec.NUMBER);
    }

    private void open() {
        write();
        replicator.last().done(SESSION);
        replicator.last().done(5);
    }

    private CompletableFuture<Reply<Long>> write() {
        return submitter.submit(StoreCodec.encode(new StoreCommand.Compact(5)), ResultCodec.NUMBER);
    }

    private void refuseUntilDone(CompletableFuture<?> write, Refusal refusal) {
        simulation.runUntil(
                () -> {
                    replicator.last().refuse(refusal);
                    return write.isDone();
                },
                Duration.ofSeconds(20));
    }

    private static boolean isApplied(Reply<Long> outcome) {
        return outcome instanceof Reply.Done<Long>(Long number, Reply.Header _) && number == 5;
    }
}
