package meridian.store;

import static meridian.store.MachineFixture.bytes;
import static meridian.store.MachineFixture.value;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import meridian.base.KeyRange;
import meridian.base.Machine;
import meridian.base.NodeId;
import meridian.raft.Replicator;
import meridian.raft.StateMachine;
import meridian.store.log.FeatureLevel;
import meridian.store.state.StoreMachine;
import meridian.store.state.View;
import meridian.testkit.SimulatedGroup;
import meridian.testkit.check.WatchChecker;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The whole store on one node, with real threads. */
class ReplicatedStoreTest {
    private static final RangeQuery ALL = RangeQuery.of(KeyRange.ALL);
    private static final long TIMEOUT_SECONDS = 30;

    @TempDir
    Path folder;

    private StoreMachine machine;
    private Replicator replicator;
    private ReplicatedStore store;

    @BeforeEach
    @Timeout(TIMEOUT_SECONDS)
    void open() throws InterruptedException {
        machine = StoreMachine.open(folder.resolve("store"), MachineFixture.SMALL, Machine.disk());
        replicator = SimulatedGroup.immediate(machine, Machine.clock());
        store = ReplicatedStore.open(
                machine, replicator, StoreConfig.DEFAULT, Machine.clock(), Machine.ticker(), Machine.randomness());
        // Raising the feature level and setting the quota each take an entry, and some tests count entries.
        while (!isInitialized()) {
            TimeUnit.MILLISECONDS.sleep(5);
        }
    }

    private boolean isInitialized() {
        try (View view = machine.view()) {
            return view.state().featureLevel() != FeatureLevel.UNSET && view.quota() != 0;
        }
    }

    @AfterEach
    void close() {
        store.close();
        replicator.close();
        machine.close();
    }

    @Test
    void a_written_key_can_be_read() throws Exception {
        put("a", "1");
        put("b", "2");
        assertThat(read(ALL)).containsExactly("a=1", "b=2");
        assertThat(read(ALL.asSerializable())).containsExactly("a=1", "b=2");
        assertThat(read(RangeQuery.of(KeyRange.single(bytes("a"))))).containsExactly("a=1");
    }

    @Test
    void a_refused_request_costs_no_entry() throws Exception {
        put("a", "1");
        long applied = entries();
        Operation put = Operation.Put.of(bytes("a"), bytes("1"));
        assertThat(get(store.transact(new Transaction(List.of(), List.of(put, put), List.of()))))
                .isEqualTo(new Reply.Refused<>(new StoreError.DuplicateKey()));
        assertThat(get(store.transact(Transaction.of(Operation.Put.of(bytes("big"), bytes("v".repeat(2 << 20)))))))
                .isInstanceOf(Reply.Refused.class);
        assertThat(machine.applied().index()).isEqualTo(applied);
    }

    @Test
    void a_transaction_that_only_reads_costs_no_entry() throws Exception {
        put("a", "1");
        long applied = entries();
        Comparison isThere = new Comparison(
                KeyRange.single(bytes("a")), Comparison.Target.VERSION, Comparison.Relation.GREATER, 0, bytes(""));
        Operation read = new Operation.Read(ALL);
        Reply<Store.TransactionResult> outcome =
                get(store.transact(new Transaction(List.of(isThere), List.of(read), List.of())));
        assertThat(outcome)
                .isInstanceOfSatisfying(
                        Reply.Done.class,
                        done -> assertThat(done.value().toString()).contains("succeeded=true"));
        assertThat(machine.applied().index()).isEqualTo(applied);
    }

    @Test
    void alarms_are_raised_listed_and_cleared() throws Exception {
        Store.Alarm alarm = new Store.Alarm(new NodeId("n1"), Store.Alarm.Kind.CORRUPT);
        assertThat(alarms(new Store.AlarmChange.Raise(alarm))).containsExactly(alarm);
        assertThat(alarms(new Store.AlarmChange.ListAll())).containsExactly(alarm);
        Operation put = Operation.Put.of(bytes("a"), bytes("1"));
        assertThat(get(store.transact(Transaction.of(put)))).isEqualTo(new Reply.Refused<>(new StoreError.Corrupt()));
        assertThat(alarms(new Store.AlarmChange.Clear(alarm))).isEmpty();
    }

    @Test
    void compaction_hash_status_and_snapshot_reach_the_machine() throws Exception {
        long first = put("a", "1");
        long second = put("a", "2");
        assertThat(get(store.compact(second))).isInstanceOf(Reply.Done.class);
        assertThat(get(store.read(ALL.at(first)))).isInstanceOf(Reply.Refused.class);
        assertThat(value(get(store.hash(0))).compactedRevision()).isEqualTo(second);
        assertThat(store.status().compactedRevision()).isEqualTo(second);
        assertThat(store.status().sizeOnDisk()).isPositive();
        store.defragment();
        try (StateMachine.Snapshot snapshot = store.snapshot()) {
            assertThat(snapshot.position()).isEqualTo(machine.applied());
        }
    }

    @Test
    void after_closing_all_requests_complete_immediately() throws Exception {
        put("a", "1");
        Watcher watcher = store.watch(new WatchQuery(KeyRange.ALL, 0, true, true, false), _ -> {});
        store.close();
        assertThat(get(store.transact(Transaction.of(Operation.Put.of(bytes("a"), bytes("2"))))))
                .isInstanceOf(Reply.NotApplied.class);
        assertThat(get(store.read(ALL)).toString()).contains("stopping");
        assertThat(get(store.keepAlive(5)).toString()).contains("stopping");
        assertThat(watcher.poll(1_000).events()).isEmpty();
    }

    @Test
    void watchers_created_during_writes_receive_all_later_events() throws Exception {
        int writes = 3_000;
        List<Follower> followers = new ArrayList<>();
        List<CompletableFuture<?>> open = new ArrayList<>();
        for (int i = 0; i < writes; i++) {
            open.add(store.transact(Transaction.of(Operation.Put.of(bytes("k" + i % 7), bytes("" + i)))));
            if (i % 100 == 0) {
                followers.add(new Follower(i % 3 == 0));
            }
        }
        CompletableFuture.allOf(open.toArray(CompletableFuture[]::new)).get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
        List<WatchEvent> truth = history();
        assertThat(truth).hasSize(writes);
        for (Follower follower : followers) {
            follower.requireAll(truth);
        }
    }

    private List<WatchEvent> history() {
        try (View view = machine.view()) {
            List<WatchEvent> events = new ArrayList<>();
            Watcher.Batch batch = new Watcher.Batch(List.of(), 1);
            while (batch.revision() < view.revision()) {
                batch = value(view.changes(batch.revision() + 1, KeyRange.ALL, false, 1 << 20));
                events.addAll(batch.events());
            }
            return events;
        }
    }

    /** Polls when it is called, on a thread of the test's own. */
    private final class Follower {
        private final Semaphore calls = new Semaphore(0);
        private final Watcher watcher;
        private final long start;

        Follower(boolean fromTheBeginning) {
            this.watcher = store.watch(
                    new WatchQuery(KeyRange.ALL, fromTheBeginning ? 1 : 0, true, true, false), _ -> calls.release());
            this.start = fromTheBeginning ? 1 : watcher.createdRevision() + 1;
        }

        void requireAll(List<WatchEvent> truth) throws InterruptedException {
            List<WatchChecker.Batch<WatchEvent>> batches = new ArrayList<>();
            long newest = truth.getLast().revision();
            long upTo = 0;
            while (upTo < newest) {
                Watcher.Batch batch = watcher.poll(2_000);
                batches.add(new WatchChecker.Batch<>(batch.events(), batch.revision()));
                upTo = batch.revision();
                if (batch.events().isEmpty() && upTo < newest) {
                    assertThat(calls.tryAcquire(TIMEOUT_SECONDS, TimeUnit.SECONDS))
                            .as("called again")
                            .isTrue();
                }
            }
            new WatchChecker<>(WatchEvent::revision, truth).require(start, batches);
        }
    }

    private List<Store.Alarm> alarms(Store.AlarmChange change) throws Exception {
        return value(get(store.alarm(change)));
    }

    private long put(String key, String text) throws Exception {
        return MachineFixture.revision(get(store.transact(Transaction.of(Operation.Put.of(bytes(key), bytes(text))))));
    }

    private List<String> read(RangeQuery query) throws Exception {
        return MachineFixture.texts(value(get(store.read(query))).keyValues());
    }

    private static <T> T get(CompletableFuture<T> future) throws Exception {
        return future.get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
    }

    /** The log's length, once the quota has been set: a new leader does that in the background. */
    private long entries() throws InterruptedException {
        while (store.status().quota() != StoreConfig.DEFAULT.quotaBytes()) {
            TimeUnit.MILLISECONDS.sleep(5);
        }
        return machine.applied().index();
    }
}
