package meridian.store.state;

import static meridian.store.MachineFixture.bytes;
import static meridian.store.MachineFixture.value;
import static meridian.testkit.Await.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Random;
import java.util.function.Predicate;
import java.util.stream.Gatherers;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import meridian.base.Bytes;
import meridian.base.KeyRange;
import meridian.base.Machine;
import meridian.store.MachineFixture;
import meridian.store.Operation;
import meridian.store.RangeQuery;
import meridian.store.Transaction;
import meridian.store.apply.State;
import meridian.store.log.ShardCommand;
import meridian.store.log.StoreCommand;
import meridian.store.rocks.DamagedData;
import meridian.store.rocks.StorageConfig;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The disk space and the memory of states that are larger than their buffers. */
@Timeout(120)
class LargeStateTest {
    private static final int MIB = 1 << 20;

    @TempDir
    Path folder;

    private final Random random = new Random(1);

    /** Writes values of 1 KiB that cannot be compressed, under ascending keys. */
    private void fill(MachineFixture store, int mebibytes) {
        IntStream.range(0, mebibytes << 10)
                .<Operation>mapToObj(i -> {
                    byte[] value = new byte[1 << 10];
                    random.nextBytes(value);
                    return Operation.Put.of(bytes("%06d".formatted(i)), Bytes.wrap(value));
                })
                .gather(Gatherers.windowFixed(128))
                .forEach(puts -> value(store.transact(new Transaction(List.of(), puts, List.of()))));
    }

    private static void awaitDisk(MachineFixture store, Predicate<Long> bytes) {
        await("the size on disk", () -> store.machine().sizes().onDisk(), bytes);
    }

    @Test
    void the_disk_space_returns_after_a_delete_and_a_compaction_at_its_revision() {
        try (MachineFixture store = new MachineFixture(folder)) {
            fill(store, 8);
            store.machine().persist();
            long deleted = MachineFixture.revision(
                    store.transact(Transaction.of(new Operation.Delete(KeyRange.prefix(bytes("0")), false))));

            value(store.number(new StoreCommand.Compact(deleted)));

            awaitDisk(store, bytes -> bytes < MIB);
            assertThat(store.machine().size()).hasValue(0);
        }
    }

    @Test
    void a_child_keeps_exactly_its_keys_among_long_runs_of_others() {
        try (MachineFixture parent = MachineFixture.shard(folder.resolve("parent"), KeyRange.ALL, List.of())) {
            fill(parent, 4);
            fill(parent, 4);
            parent.apply(new StoreCommand.Shard(new ShardCommand.Seal()));
            KeyRange range = new KeyRange(bytes("001000"), bytes("001500"));

            try (MachineFixture child =
                    MachineFixture.shard(folder.resolve("child"), range, List.of(parent.machine()))) {
                awaitDisk(child, bytes -> bytes < 2 * MIB);

                assertThat(value(child.read(RangeQuery.of(KeyRange.ALL))))
                        .isEqualTo(value(parent.read(RangeQuery.of(range))));
                assertThat(child.machine().size())
                        .hasValue(1000 * State.sizeOf(range.start(), Bytes.wrap(new byte[1 << 10])));
            }
        }
    }

    @Test
    void a_busy_store_gets_the_write_buffer_of_an_idle_one() {
        StorageConfig node = new StorageConfig(16 * MIB, MIB, MIB, 1).sharing();
        try (MachineFixture idle = new MachineFixture(folder.resolve("idle"), node);
                MachineFixture busy = new MachineFixture(folder.resolve("busy"), node)) {
            fill(idle, 9);
            assertThat(idle.machine().sizes().onDisk()).isLessThan(MIB);
            assertThat(node.memory().bufferedBytes()).isBetween(9L * MIB, 16L * MIB);

            fill(busy, 8);

            awaitDisk(idle, bytes -> bytes > 9 * MIB);
            assertThat(busy.machine().sizes().onDisk()).isLessThan(MIB);
        }
    }

    @Test
    void a_large_state_opens_unread_and_its_damage_is_found_later() throws IOException {
        try (MachineFixture store = new MachineFixture(folder)) {
            fill(store, 40);
        }
        try (Stream<Path> files = Files.walk(folder)) {
            Path largest = files.max(
                            Comparator.comparingLong(file -> file.toFile().length()))
                    .orElseThrow();
            byte[] content = Files.readAllBytes(largest);
            content[content.length / 2] ^= 1;
            Files.write(largest, content);
        }

        StoreMachine machine = StoreMachine.open(folder, MachineFixture.SMALL, Machine.disk());

        try (View view = machine.view()) {
            assertThat(view.checksum(Long.MAX_VALUE).value()).isEmpty();
        }
        assertThatThrownBy(() -> {
                    try (machine) {
                        machine.defragment();
                    }
                })
                .isInstanceOf(UncheckedIOException.class);
        assertThatThrownBy(() -> new MachineFixture(folder)).isInstanceOf(DamagedData.class);
    }

    @Test
    void a_shard_has_no_size_left_after_a_large_delete_of_keys_with_several_versions() {
        try (MachineFixture store = MachineFixture.shard(folder, KeyRange.ALL, List.of())) {
            fill(store, 9);
            fill(store, 5);
            store.machine().persist();
            long deleted = MachineFixture.revision(
                    store.transact(Transaction.of(new Operation.Delete(KeyRange.prefix(bytes("0")), false))));

            value(store.number(new StoreCommand.Compact(deleted)));

            awaitDisk(store, bytes -> bytes < MIB);
            assertThat(store.machine().size()).hasValue(0);
        }
    }

    @Test
    void a_range_has_the_newest_values_where_runs_of_adjacent_rows_are_interrupted() {
        try (MachineFixture store = new MachineFixture(folder)) {
            fill(store, 1);
            random.ints(100, 0, 1024)
                    .forEach(i -> value(store.transact(
                            Transaction.of(Operation.Put.of(bytes("%06d".formatted(i)), bytes("new"))))));

            try (View view = store.machine().view()) {
                assertThat(value(view.read(RangeQuery.of(KeyRange.ALL))).keyValues())
                        .isEqualTo(IntStream.range(0, 1024)
                                .mapToObj(i ->
                                        view.get(bytes("%06d".formatted(i))).orElseThrow())
                                .toList());
            }
        }
    }
}
