package meridian.store;

import static meridian.store.MachineFixture.bytes;
import static meridian.store.MachineFixture.error;
import static meridian.store.MachineFixture.revision;
import static meridian.store.MachineFixture.value;
import static meridian.testkit.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import meridian.base.Bytes;
import meridian.base.KeyRange;
import meridian.raft.StateMachine;
import meridian.store.log.StoreCommand;
import meridian.store.rocks.MemoryBudget;
import meridian.store.state.View;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Entries that change more keys than fit into memory. */
@Timeout(120)
class LargeEntryTest {
    private static final int STEP_BYTES = 8 << 20;
    private static final int KEYS = 30_000;
    private static final KeyRange RANGE = KeyRange.prefix(bytes("k/"));
    private static final Transaction DELETE = Transaction.of(new Operation.Delete(RANGE, false));

    /** It has room for one step at a time. */
    private final MemoryBudget heap = new MemoryBudget(0, STEP_BYTES);

    @TempDir
    Path folder;

    private MachineFixture store;

    @BeforeEach
    void open() {
        store = new MachineFixture(folder.resolve("store"), MachineFixture.SMALL.with(heap));
    }

    @AfterEach
    void close() {
        store.close();
    }

    private static Bytes key(int number) {
        return bytes("k/" + (100_000 + number));
    }

    private void fill(int keys, int valueBytes, long lease) {
        Bytes value = Bytes.wrap(new byte[valueBytes]);
        List<Operation> puts = IntStream.range(0, keys)
                .<Operation>mapToObj(i -> new Operation.Put(key(i), value, lease, false, false, false))
                .toList();
        int each = Math.clamp(STEP_BYTES / 8 / (valueBytes + 100), 1, 1000);
        for (int from = 0; from < keys; from += each) {
            value(store.transact(
                    new Transaction(List.of(), puts.subList(from, Math.min(keys, from + each)), List.of())));
        }
    }

    private static long count(MachineFixture of) {
        return value(of.read(RangeQuery.of(RANGE).withLimit(1))).count();
    }

    private static long deleted(Reply<Store.TransactionResult> reply) {
        return ((Result.Delete) value(reply).results().getFirst()).count();
    }

    @Test
    void a_range_delete_does_not_depend_on_the_size_of_the_values() {
        fill(700, 400_000, 0);

        assertThat(deleted(store.transact(DELETE))).isEqualTo(700);
        assertThat(count(store)).isZero();
    }

    @Test
    void readers_see_all_keys_until_the_last_step() {
        fill(KEYS, 1, 0);

        var reply = deleteAndPause(() -> assertThat(count(store)).isEqualTo(KEYS));

        assertThat(deleted(reply)).isEqualTo(KEYS);
        assertThat(count(store)).isZero();
    }

    @Test
    void after_a_crash_between_two_steps_the_entry_is_applied_again_with_the_same_result() {
        fill(KEYS, 1, 0);

        deleteAndPause(() -> {
            store.machine().defragment(); // It flushes the steps so far.
            CrashCopy.take(folder.resolve("store"), folder.resolve("crashed"));
        });

        try (MachineFixture crashed = new MachineFixture(folder.resolve("crashed"))) {
            assertThat(count(crashed)).isEqualTo(KEYS);
            crashed.machine().apply(store.log().getLast());
            try (View replayed = crashed.machine().view();
                    View original = store.machine().view()) {
                assertThat(replayed.state()).isEqualTo(original.state());
                assertThat(replayed.hash(0)).isEqualTo(original.hash(0));
            }
        }
    }

    @Test
    void a_snapshot_that_is_requested_between_two_steps_has_the_whole_entry() {
        fill(KEYS, 1, 0);
        CompletableFuture<StateMachine.Snapshot> snapshot = new CompletableFuture<>();

        deleteAndPause(() -> {
            Thread thread = Thread.ofPlatform()
                    .start(() -> snapshot.complete(store.machine().snapshot()));
            await(true, () -> snapshot.isDone() || thread.getState() == Thread.State.WAITING);
        });

        try (StateMachine.Snapshot taken = snapshot.join();
                MachineFixture other = new MachineFixture(folder.resolve("other"))) {
            other.machine().install(taken.folder());
            assertThat(count(other)).isZero();
        }
    }

    /** Deletes the range, and runs the action between two steps, while the entry waits for memory that this thread holds. */
    private Reply<Store.TransactionResult> deleteAndPause(Runnable action) {
        CompletableFuture<Reply<Store.TransactionResult>> reply = new CompletableFuture<>();
        try (MemoryBudget.Reservation held = heap.reservation()) {
            held.forChanges(STEP_BYTES);
            Thread applier = Thread.ofPlatform().start(() -> reply.complete(store.transact(DELETE)));
            await(true, () -> applier.getState() == Thread.State.WAITING);
            held.changesWritten();
            held.forChanges(STEP_BYTES);
            assertThat(store.machine().isApplyingLargeEntry()).isTrue();
            action.run();
        }
        return reply.join();
    }

    @Test
    void the_checkpoint_is_deleted_and_the_deletion_survives_a_crash() {
        fill(KEYS, 1, 0);
        store.transact(DELETE);

        CrashCopy.take(folder.resolve("store"), folder.resolve("crashed"));

        assertThat(folder.resolve("store").toFile().list((_, name) -> name.startsWith("state-")))
                .hasSize(1);

        try (MachineFixture crashed = new MachineFixture(folder.resolve("crashed"))) {
            assertThat(count(crashed)).isZero();
        }
    }

    @Test
    void a_lease_with_many_keys_is_revoked() {
        store.grant(7, 60);
        fill(KEYS, 1, 7);

        assertThat(value(store.number(new StoreCommand.RevokeLease(7)))).isEqualTo(KEYS);
        assertThat(count(store)).isZero();
    }

    @Test
    void every_part_of_a_deleted_range_has_its_events() {
        fill(KEYS, 1, 0);
        long revision = revision(store.transact(new Transaction(
                List.of(),
                List.of(
                        new Operation.Delete(new KeyRange(key(KEYS / 2), key(KEYS)), false),
                        new Operation.Delete(RANGE, false)),
                List.of())));

        try (View view = store.machine().view()) {
            for (int first : List.of(0, 63, 64, 127, 128, 4095, 8191, KEYS / 2 - 1, KEYS / 2 + 64, KEYS - 3)) {
                KeyRange part = new KeyRange(key(first), key(first + 3));
                assertThat(value(view.changes(revision, part, false, 1)).events())
                        .extracting(event -> event.keyValue().key())
                        .containsExactlyInAnyOrder(key(first), key(first + 1), key(first + 2));
            }
        }
    }

    @Test
    void a_revision_with_too_many_events_is_refused_after_the_earlier_ones() {
        fill(200, 100_000, 0);
        long before = store.put("k/last", "");
        long deletion = revision(store.transact(DELETE));

        try (View view = store.machine().view()) {
            Watcher.Batch earlier = value(view.changes(before, RANGE, true, 1 << 20));
            assertThat(earlier.events()).hasSize(1);
            assertThat(error(view.changes(earlier.revision() + 1, RANGE, true, 1 << 20)))
                    .isInstanceOfSatisfying(
                            StoreError.TooManyEvents.class,
                            error -> assertThat(error.revision()).isEqualTo(deletion));
        }
    }

    /** Such a deletion is recognized without reading its events. */
    @Test
    void the_refusal_of_a_very_large_deletion_names_a_key_that_divides_it() {
        fill(300_000, 0, 0);
        long deletion = revision(store.transact(DELETE));

        try (View view = store.machine().view()) {
            var error = (StoreError.TooManyEvents) error(view.changes(deletion, RANGE, false, 1));
            KeyRange first = new KeyRange(RANGE.start(), error.middle());
            KeyRange second = new KeyRange(error.middle(), RANGE.end());
            assertThat(value(view.changes(deletion, first, false, 1)).events().size()
                            + value(view.changes(deletion, second, false, 1))
                                    .events()
                                    .size())
                    .isEqualTo(300_000);
        }
    }
}
