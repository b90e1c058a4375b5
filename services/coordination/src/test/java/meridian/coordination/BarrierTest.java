package meridian.coordination;

import static meridian.coordination.CoordinationFixture.await;
import static meridian.coordination.CoordinationFixture.bytes;
import static meridian.coordination.CoordinationFixture.ended;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import meridian.base.Machine;
import meridian.base.Outcome.Refusal;
import meridian.base.Urgency;
import meridian.store.KeyValue;
import meridian.store.Operation;
import meridian.store.RangeQuery;
import meridian.store.Reply;
import meridian.store.Result;
import meridian.store.StoreError;
import meridian.store.Transaction;
import meridian.testkit.Await;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class BarrierTest {
    private static final int MANY = 300;
    private static final long UNKNOWN_LEASE = 12345;

    @TempDir
    Path folder;

    private CoordinationFixture fixture;
    private Barrier barrier;

    @BeforeEach
    void open() {
        fixture = new CoordinationFixture(folder);
        barrier = fixture.coordination().barrier(bytes("start"));
    }

    @AfterEach
    void close() {
        fixture.close();
    }

    private Claim<BarrierResult> arrive(int parties) {
        return barrier.await(fixture.session(), parties);
    }

    /** The parties behind the last round. */
    private long waiting() {
        List<KeyValue> keys = fixture.keys("start/");
        Optional<KeyValue> record = keys.stream().filter(BarrierTest::isRecord).findFirst();
        return keys.stream()
                .filter(key -> !isRecord(key) && !BarrierGenerations.isPassed(Ticket.of(key), record))
                .count();
    }

    private static boolean isRecord(KeyValue key) {
        return key.key().equals(bytes("start/round"));
    }

    private void awaitWaiting(int count) {
        Await.until(count + " wait", () -> waiting() == count);
    }

    private static int passed(Claim<BarrierResult> claim) {
        if (ended(claim) instanceof BarrierResult.Passed(int arrival)) {
            return arrival;
        }
        throw new AssertionError("did not pass: " + ended(claim));
    }

    @Test
    void all_pass_when_the_last_arrives_and_know_their_order() {
        Claim<BarrierResult> first = arrive(3);
        awaitWaiting(1);
        Claim<BarrierResult> second = arrive(3);
        awaitWaiting(2);
        assertThat(first.outcome()).isNotDone();
        Claim<BarrierResult> third = arrive(3);
        assertThat(List.of(passed(first), passed(second), passed(third))).containsExactly(0, 1, 2);
        awaitWaiting(0);
    }

    @Test
    void the_next_round_begins_by_itself() {
        for (int round = 0; round < 10; round++) {
            List<Claim<BarrierResult>> claims =
                    IntStream.range(0, 4).mapToObj(_ -> arrive(4)).toList();
            assertThat(claims.stream().map(BarrierTest::passed)).containsExactlyInAnyOrder(0, 1, 2, 3);
        }
    }

    @Test
    void a_party_that_arrives_while_others_pass_joins_a_later_round() {
        List<Claim<BarrierResult>> claims = new ArrayList<>();
        for (int i = 0; i < MANY; i++) {
            claims.add(arrive(3));
        }
        List<Integer> arrivals = claims.stream().map(BarrierTest::passed).toList();
        for (int arrival = 0; arrival < 3; arrival++) {
            int order = arrival;
            assertThat(arrivals.stream().filter(it -> it == order)).hasSize(MANY / 3);
        }
    }

    @Test
    void a_party_whose_session_has_expired_is_not_counted() {
        long session = fixture.session();
        Claim<BarrierResult> gone = barrier.await(session, 2);
        awaitWaiting(1);
        fixture.end(session);
        assertThat(ended(gone)).isEqualTo(new BarrierResult.SessionEnded());
        Claim<BarrierResult> first = arrive(2);
        awaitWaiting(1);
        assertThat(first.outcome()).isNotDone();
        Claim<BarrierResult> second = arrive(2);
        assertThat(List.of(passed(first), passed(second))).containsExactly(0, 1);
    }

    @Test
    void a_canceled_party_is_not_counted() {
        Claim<BarrierResult> gone = barrier.await(fixture.session(), 2, Duration.ofMillis(30));
        assertThat(ended(gone)).isEqualTo(new BarrierResult.GivenUp());
        awaitWaiting(0);
        Claim<BarrierResult> first = arrive(2);
        awaitWaiting(1);
        assertThat(first.outcome()).isNotDone();
        first.cancel();
        assertThat(ended(first)).isEqualTo(new BarrierResult.GivenUp());
    }

    @Test
    void without_waiting_only_the_last_party_passes() {
        assertThat(ended(barrier.tryPass(fixture.session(), 2))).isEqualTo(new BarrierResult.GivenUp());
        awaitWaiting(0);
        Claim<BarrierResult> first = arrive(2);
        awaitWaiting(1);
        assertThat(passed(barrier.tryPass(fixture.session(), 2))).isEqualTo(1);
        assertThat(passed(first)).isZero();
    }

    @Test
    void a_single_party_passes_at_once() {
        assertThat(passed(arrive(1))).isZero();
        assertThat(passed(arrive(1))).isZero();
    }

    @Test
    void a_different_number_of_parties_is_refused() {
        Claim<BarrierResult> first = arrive(2);
        awaitWaiting(1);
        assertThat(await(arrive(3).outcome())).isInstanceOfSatisfying(Reply.NotApplied.class, refused -> {
            assertThat(refused.refusal()).isEqualTo(Refusal.INVALID);
            assertThat(refused.message()).contains("specify 2 parties, not 3");
        });
        awaitWaiting(1);
        passed(arrive(2));
        passed(first);
    }

    @Test
    void independent_nodes_share_a_barrier() {
        try (Coordination elsewhere =
                Coordination.open(fixture.store(), CoordinationConfig.DEFAULT, Machine.randomness())) {
            for (int round = 0; round < 20; round++) {
                Claim<BarrierResult> here = arrive(2);
                Claim<BarrierResult> there = elsewhere.barrier(bytes("start")).await(fixture.session(), 2);
                assertThat(List.of(passed(here), passed(there))).containsExactlyInAnyOrder(0, 1);
            }
        }
    }

    /** Its connection broke, and the first node notices the disconnect only later. */
    @Test
    void a_retry_on_another_node_is_not_canceled_by_the_first_node() {
        try (Coordination elsewhere =
                Coordination.open(fixture.store(), CoordinationConfig.DEFAULT, Machine.randomness())) {
            long session = fixture.session();
            Claim<BarrierResult> first = barrier.await(session, 2);
            awaitWaiting(1);
            Claim<BarrierResult> second = elsewhere.barrier(bytes("start")).await(session, 2);
            fixture.awaitAskedAgain("start/");
            first.cancel();
            assertThat(await(first.outcome())).isInstanceOf(Reply.Unknown.class);
            assertThat(passed(arrive(2))).isEqualTo(1);
            assertThat(passed(second)).isZero();
        }
    }

    /** The last party's node dies after completing the round, and before notifying any party. */
    @Test
    void all_pass_although_the_node_that_completes_the_round_dies() {
        AtomicBoolean dead = new AtomicBoolean();
        RelayedStore dying = new RelayedStore(fixture.store()) {
            @Override
            public CompletableFuture<Reply<TransactionResult>> transact(Transaction transaction, Urgency urgency) {
                if (dead.get()) {
                    return new CompletableFuture<>();
                }
                dead.set(transaction.then().getFirst() instanceof Operation.Put put
                        && put.key().equals(bytes("start/round")));
                return super.transact(transaction, urgency);
            }

            @Override
            public CompletableFuture<Reply<Result.Read>> read(RangeQuery query, Duration lag) {
                return dead.get() ? new CompletableFuture<>() : super.read(query, lag);
            }
        };
        long lost = fixture.session();
        try (Coordination node = Coordination.open(dying, CoordinationConfig.DEFAULT, Machine.randomness())) {
            Claim<BarrierResult> first = node.barrier(bytes("start")).await(fixture.session(), 2);
            awaitWaiting(1);
            Claim<BarrierResult> last = node.barrier(bytes("start")).await(lost, 2);
            Await.until(
                    "the round is written down",
                    () -> fixture.keys("start/").stream()
                            .anyMatch(key -> key.key().equals(bytes("start/round"))
                                    && !key.value().equals(bytes("0"))));
            assertThat(first.outcome()).isNotDone();
            assertThat(last.outcome()).isNotDone();
        }
        assertThat(passed(barrier.await(lost, 2))).isEqualTo(1);
    }

    /** The response may be lost after a success. */
    @Test
    void a_retry_gets_the_same_result_and_is_not_counted_for_the_next_round() {
        long session = fixture.session();
        Claim<BarrierResult> first = barrier.await(session, 2);
        awaitWaiting(1);
        assertThat(passed(arrive(2))).isEqualTo(1);
        assertThat(passed(first)).isZero();
        assertThat(passed(barrier.await(session, 2))).isZero();
        Claim<BarrierResult> next = arrive(2);
        awaitWaiting(1);
        assertThat(next.outcome()).isNotDone();
        assertThat(passed(barrier.await(session, 2))).isZero();
    }

    /** Its node died, and the others of its round have long left when it retries. */
    @Test
    void a_late_retry_gets_its_arrival_index() {
        List<Long> sessions =
                IntStream.range(0, 3).mapToObj(_ -> fixture.session()).toList();
        try (Coordination node = Coordination.open(fixture.store(), CoordinationConfig.DEFAULT, Machine.randomness())) {
            for (int i = 0; i < 2; i++) {
                node.barrier(bytes("start")).await(sessions.get(i), 3);
                awaitWaiting(i + 1);
            }
        }
        assertThat(passed(barrier.await(sessions.get(2), 3))).isEqualTo(2);
        fixture.end(sessions.get(2));
        assertThat(passed(barrier.await(sessions.get(0), 3))).isZero();
        fixture.end(sessions.get(0));
        for (int round = 0; round < 2; round++) {
            Claim<BarrierResult> other = arrive(2);
            awaitWaiting(1);
            assertThat(passed(arrive(2))).isEqualTo(1);
            assertThat(passed(other)).isZero();
        }
        assertThat(passed(barrier.await(sessions.get(1), 3))).isEqualTo(1);
    }

    /** As above, but it dies before it has completed the round. */
    @Test
    void a_round_that_its_node_could_not_complete_is_completed_by_another() {
        RelayedStore dying = new RelayedStore(fixture.store()) {
            @Override
            public CompletableFuture<Reply<TransactionResult>> transact(Transaction transaction, Urgency urgency) {
                return transaction.then().getFirst() instanceof Operation.Put put
                                && put.key().equals(bytes("start/round"))
                        ? new CompletableFuture<>()
                        : super.transact(transaction, urgency);
            }
        };
        Claim<BarrierResult> here = arrive(2);
        awaitWaiting(1);
        try (Coordination node = Coordination.open(dying, CoordinationConfig.DEFAULT, Machine.randomness())) {
            long session = fixture.session();
            Claim<BarrierResult> there = node.barrier(bytes("start")).await(session, 2);
            assertThat(List.of(passed(here), passed(there))).containsExactly(0, 1);
        }
    }

    /** The round is full, and one of its parties cancels before that is recorded. */
    @Test
    void a_cancel_before_the_round_is_recorded_keeps_it_incomplete() {
        CompletableFuture<Void> full = new CompletableFuture<>();
        CompletableFuture<Void> goOn = new CompletableFuture<>();
        RelayedStore slow = new RelayedStore(fixture.store()) {
            @Override
            public CompletableFuture<Reply<TransactionResult>> transact(Transaction transaction, Urgency urgency) {
                if (!(transaction.then().getFirst() instanceof Operation.Put put)
                        || !put.key().equals(bytes("start/round"))) {
                    return super.transact(transaction, urgency);
                }
                full.complete(null);
                return goOn.thenCompose(_ -> super.transact(transaction, urgency));
            }
        };
        try (Coordination node = Coordination.open(slow, CoordinationConfig.DEFAULT, Machine.randomness())) {
            Claim<BarrierResult> leaves = node.barrier(bytes("start")).await(fixture.session(), 2);
            awaitWaiting(1);
            Claim<BarrierResult> stays = node.barrier(bytes("start")).await(fixture.session(), 2);
            await(full);
            leaves.cancel();
            assertThat(ended(leaves)).isEqualTo(new BarrierResult.GivenUp());
            goOn.complete(null);
            awaitWaiting(1);
            assertThat(stays.outcome()).isNotDone();
            passed(arrive(2));
            passed(stays);
        }
    }

    @Test
    void concurrent_cancels_do_not_conflict() {
        int parties = 3;
        AtomicInteger leaving = new AtomicInteger();
        CompletableFuture<Void> allLeave = new CompletableFuture<>();
        RelayedStore together = new RelayedStore(fixture.store()) {
            @Override
            public CompletableFuture<Reply<TransactionResult>> transact(Transaction transaction, Urgency urgency) {
                if (!(transaction.then().getFirst() instanceof Operation.Delete)) {
                    return super.transact(transaction, urgency);
                }
                if (leaving.incrementAndGet() == parties) {
                    allLeave.complete(null);
                }
                return allLeave.thenCompose(_ -> super.transact(transaction, urgency));
            }
        };
        CoordinationConfig once = new CoordinationConfig(10, 1 << 20, 1, 1, Duration.ofMillis(10), Duration.ZERO);
        try (Coordination node = Coordination.open(together, once, Machine.randomness())) {
            List<Claim<BarrierResult>> claims = new ArrayList<>();
            for (int i = 0; i < parties; i++) {
                claims.add(node.barrier(bytes("start")).await(fixture.session(), parties + 1));
            }
            awaitWaiting(parties);
            claims.forEach(Claim::cancel);
            claims.forEach(claim -> assertThat(ended(claim)).isEqualTo(new BarrierResult.GivenUp()));
            awaitWaiting(0);
        }
    }

    /** It cancels between the end of its round and the notification, when the others of the round have left. */
    @Test
    void a_party_that_cancels_too_late_passes_with_its_index() {
        CompletableFuture<Void> polled = new CompletableFuture<>();
        CompletableFuture<Void> goOn = new CompletableFuture<>();
        RelayedStore slow = new RelayedStore(fixture.store()) {
            @Override
            public CompletableFuture<Reply<Result.Read>> read(RangeQuery query, Duration lag) {
                return goOn.thenCompose(_ -> super.read(query, lag));
            }

            @Override
            public CompletableFuture<Reply<Result.Read>> read(RangeQuery query) {
                return super.read(query).whenComplete((_, _) -> {
                    if (isOneKey(query, bytes("start/round"))) {
                        polled.complete(null);
                    }
                });
            }
        };
        try (Coordination node = Coordination.open(slow, CoordinationConfig.DEFAULT, Machine.randomness())) {
            long session = fixture.session();
            Claim<BarrierResult> first = barrier.await(session, 2);
            awaitWaiting(1);
            Claim<BarrierResult> last = node.barrier(bytes("start")).await(fixture.session(), 2);
            assertThat(passed(first)).isEqualTo(0);
            fixture.end(session);
            last.cancel();
            await(polled);
            goOn.complete(null);
            assertThat(passed(last)).isEqualTo(1);
        }
    }

    /** While it cancels, its round completes, and then its session expires. */
    @Test
    void a_counted_party_is_not_reported_as_canceled() {
        CompletableFuture<Void> leaving = new CompletableFuture<>();
        CompletableFuture<Void> goOn = new CompletableFuture<>();
        RelayedStore slow = new RelayedStore(fixture.store()) {
            @Override
            public CompletableFuture<Reply<TransactionResult>> transact(Transaction transaction, Urgency urgency) {
                if (!(transaction.then().getFirst() instanceof Operation.Delete)) {
                    return super.transact(transaction, urgency);
                }
                leaving.complete(null);
                return goOn.thenCompose(_ -> super.transact(transaction, urgency));
            }
        };
        try (Coordination node = Coordination.open(slow, CoordinationConfig.DEFAULT, Machine.randomness())) {
            long session = fixture.session();
            Claim<BarrierResult> leaves = node.barrier(bytes("start")).await(session, 2);
            awaitWaiting(1);
            leaves.cancel();
            await(leaving);
            assertThat(passed(arrive(2))).isEqualTo(1);
            fixture.end(session);
            goOn.complete(null);
            assertThat(ended(leaves)).isEqualTo(new BarrierResult.SessionEnded());
        }
    }

    /** As when there are too many passed parties with live sessions to record. */
    @Test
    void all_parties_get_the_error_when_the_round_cannot_be_recorded() {
        StoreError why = new StoreError.TooLarge(2, 1);
        RelayedStore full = new RelayedStore(fixture.store()) {
            @Override
            public CompletableFuture<Reply<TransactionResult>> transact(Transaction transaction, Urgency urgency) {
                boolean isRound = transaction.then().getFirst() instanceof Operation.Put put
                        && put.key().equals(bytes("start/round"));
                return isRound
                        ? CompletableFuture.completedFuture(new Reply.Refused<>(why))
                        : super.transact(transaction, urgency);
            }
        };
        try (Coordination node = Coordination.open(full, CoordinationConfig.DEFAULT, Machine.randomness())) {
            Barrier there = node.barrier(bytes("start"));
            Claim<BarrierResult> first = there.await(fixture.session(), 2);
            Claim<BarrierResult> second = there.await(fixture.session(), 2);
            assertThat(List.of(await(first.outcome()), await(second.outcome()))).containsOnly(new Reply.Refused<>(why));
            awaitWaiting(0);
        }
    }

    @Test
    void a_missing_lease_is_refused() {
        assertThat(await(barrier.await(UNKNOWN_LEASE, 2).outcome()))
                .isEqualTo(new Reply.Refused<>(new StoreError.LeaseNotFound(UNKNOWN_LEASE)));
    }

    @Test
    void less_than_one_party_is_refused() {
        assertThatThrownBy(() -> barrier.await(1, 0)).hasMessageContaining("0 parties");
    }
}
