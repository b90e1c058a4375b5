package meridian.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import meridian.access.AccessConfig;
import meridian.access.Caller;
import meridian.base.Bytes;
import meridian.base.Environment;
import meridian.base.KeyRange;
import meridian.base.Machine;
import meridian.store.GroupControl;
import meridian.store.Operation;
import meridian.store.RangeQuery;
import meridian.store.ReplicatedStore;
import meridian.store.Reply;
import meridian.store.Store;
import meridian.store.StoreConfig;
import meridian.store.SystemKeys;
import meridian.store.Transaction;
import meridian.store.WatchQuery;
import meridian.store.Watcher;
import meridian.store.rocks.StorageConfig;
import meridian.store.state.StoreMachine;
import meridian.testkit.SimulatedGroup;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(60)
class SystemStateTest {
    private final Deque<Runnable> closers = new ArrayDeque<>();
    private final Path folder;

    SystemStateTest(@TempDir Path folder) {
        this.folder = folder;
    }

    private GroupControl open() {
        StoreMachine machine =
                StoreMachine.open(folder, new StorageConfig(8 << 20, 8 << 20, 1 << 20, 1), Machine.disk());
        closers.push(machine::close);
        ReplicatedStore store = ReplicatedStore.openSecondary(
                machine,
                SimulatedGroup.immediate(machine, Machine.clock()),
                StoreConfig.DEFAULT,
                AccessConfig.DEFAULT,
                Environment.ofMachine());
        closers.push(store::close);
        return store.control();
    }

    @AfterEach
    void close() {
        closers.forEach(Runnable::run);
    }

    private static void put(SystemState state, String key, String value) {
        state.update(txn -> txn.put(Bytes.utf8(key), Bytes.utf8(value)));
    }

    private static List<String> keys(SystemState state, Store store) {
        return state.await(store.read(RangeQuery.of(KeyRange.ALL))).keyValues().stream()
                .map(row -> row.key().toUtf8())
                .toList();
    }

    @Test
    void clients_neither_read_nor_delete_nor_watch_it() {
        GroupControl group = open();
        SystemState state = new SystemState(group, "test");
        Store client = group.store().as(Caller.ANONYMOUS);
        try (Watcher watcher = client.watch(new WatchQuery(KeyRange.ALL, 1, true, true, false), _ -> {})) {
            put(state, "secret", "1");
            state.await(client.transact(Transaction.of(Operation.Put.of(Bytes.utf8("mine"), Bytes.EMPTY))));
            assertThat(keys(state, client)).containsExactly("mine");
            assertThat(state.await(client.scan(KeyRange.ALL, 10))).hasSize(1);
            RangeQuery count = new RangeQuery(
                    KeyRange.ALL,
                    0,
                    0,
                    RangeQuery.SortTarget.KEY,
                    RangeQuery.SortOrder.NONE,
                    false,
                    true,
                    RangeQuery.Bounds.NONE,
                    false);
            assertThat(state.await(client.read(count)).count()).isOne();
            assertThat(state.await(client.read(RangeQuery.of(KeyRange.single(SystemKeys.key("test/secret")))))
                            .keyValues())
                    .isEmpty();
            assertThat(watcher.poll(1 << 20).events())
                    .extracting(event -> event.keyValue().key().toUtf8())
                    .containsExactly("mine");
        }
        state.await(client.transact(
                Transaction.of(new Operation.Nested(Transaction.of(new Operation.Delete(KeyRange.ALL, false))))));
        state.await(client.transact(
                Transaction.of(new Operation.Delete(KeyRange.single(SystemKeys.key("test/secret")), false))));
        assertThat(client.transact(Transaction.of(Operation.Put.of(SystemKeys.key("test/secret"), Bytes.EMPTY)))
                        .join())
                .isInstanceOf(Reply.NotApplied.class);
        assertThat(state.texts("")).isEqualTo(Map.of("secret", "1"));
    }

    @Test
    void a_failed_read_throws() {
        GroupControl group = open();
        SystemState state = new SystemState(group, "test");
        closers.pop().run();
        assertThatThrownBy(() -> state.texts("")).isInstanceOf(SystemState.Unavailable.class);
    }
}
