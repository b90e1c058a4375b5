package meridian.store;

import static meridian.store.MachineFixture.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import meridian.access.Caller;
import meridian.base.KeyRange;
import meridian.base.Machine;
import meridian.base.Outcome.Refusal;
import meridian.raft.Position;
import meridian.store.state.StoreMachine;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Reads with bounded staleness. */
class ReaderTest {
    private static final RangeQuery KEY = RangeQuery.of(KeyRange.single(bytes("a")));
    private static final Duration LAG = Duration.ofMillis(100);
    private static final Position POSITION = new Position(1, 1);

    @TempDir
    Path folder;

    private final ScriptedReplicator replicator = new ScriptedReplicator();
    private StoreMachine machine;
    private Reader reader;
    private long nanos;

    @BeforeEach
    void open() {
        machine = StoreMachine.open(folder, MachineFixture.SMALL, Machine.disk());
        reader = new Reader(
                machine,
                replicator,
                new MachineThreads(
                        StoreConfig.DEFAULT.reads(),
                        Thread.ofPlatform().daemon().factory()),
                StoreConfig.DEFAULT.reads(),
                () -> nanos);
    }

    @AfterEach
    void close() {
        machine.close();
    }

    @Test
    void the_first_read_contacts_the_leader_and_those_soon_after_do_not() {
        read(LAG);
        read(LAG);
        pass(LAG.minusNanos(1));
        read(LAG);
        assertThat(replicator.barriers()).isEqualTo(1);
        pass(Duration.ofNanos(1));
        read(LAG);
        assertThat(replicator.barriers()).isEqualTo(2);
    }

    @Test
    void a_linearizable_read_always_contacts_the_leader() {
        read(LAG);
        read(Duration.ZERO);
        reader.read(Caller.NODE, KEY);
        assertThat(replicator.barriers()).isEqualTo(3);
        read(LAG);
        assertThat(replicator.barriers()).isEqualTo(3);
    }

    @Test
    void staleness_counts_from_the_request_to_the_leader_not_its_response() {
        CompletableFuture<Position> slow = new CompletableFuture<>();
        replicator.barrier(slow);
        CompletableFuture<?> first = reader.read(Caller.NODE, KEY, LAG);
        pass(LAG);
        assertThat(first).isNotDone();
        slow.complete(POSITION);
        assertThat(first).isCompleted();
        read(LAG);
        assertThat(replicator.barriers()).isEqualTo(2);
    }

    @Test
    void a_failed_barrier_gives_no_staleness_bound() {
        var failure = new CompletionException(new IllegalStateException("no leader"));
        replicator.barrier(CompletableFuture.failedFuture(failure));
        assertThat(reader.read(Caller.NODE, KEY, LAG))
                .isCompletedWithValue(Reply.notApplied(Refusal.NO_LEADER, "no leader"));
        assertThat(reader.read(Caller.NODE, KEY, LAG))
                .isCompletedWithValue(Reply.notApplied(Refusal.NO_LEADER, "no leader"));
        assertThat(replicator.barriers()).isEqualTo(2);
    }

    @Test
    void staleness_is_capped_at_one_minute() {
        read(LAG);
        pass(Duration.ofMinutes(1));
        read(Duration.ofHours(1));
        assertThat(replicator.barriers()).isEqualTo(2);
    }

    private void read(Duration lag) {
        assertThat(reader.read(Caller.NODE, KEY, lag)).isCompletedWithValueMatching(Reply.Done.class::isInstance);
    }

    private void pass(Duration time) {
        nanos += time.toNanos();
    }
}
