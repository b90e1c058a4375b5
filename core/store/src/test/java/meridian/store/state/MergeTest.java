package meridian.store.state;

import static meridian.store.MachineFixture.bytes;
import static meridian.store.MachineFixture.value;
import static meridian.testkit.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import java.util.OptionalLong;
import java.util.stream.Stream;
import meridian.base.Bytes;
import meridian.base.KeyRange;
import meridian.store.MachineFixture;
import meridian.store.RangeQuery;
import meridian.store.WatchEvent;
import meridian.store.apply.State;
import meridian.store.log.ShardCommand;
import meridian.store.log.StoreCommand;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The first state of a shard that replaces two others. */
@Timeout(60)
class MergeTest {
    private static final RangeQuery ALL = RangeQuery.of(KeyRange.ALL);

    @TempDir
    Path folder;

    private MachineFixture lower;
    private MachineFixture upper;

    @BeforeEach
    void open() {
        lower = MachineFixture.shard(folder.resolve("lower"), new KeyRange(Bytes.EMPTY, bytes("m")), List.of());
        upper = MachineFixture.shard(folder.resolve("upper"), KeyRange.from(bytes("m")), List.of());
    }

    @AfterEach
    void close() {
        lower.close();
        upper.close();
    }

    private MachineFixture merge(String name) {
        Stream.of(lower, upper).forEach(shard -> shard.apply(new StoreCommand.Shard(new ShardCommand.Seal())));
        return MachineFixture.shard(folder.resolve(name), KeyRange.ALL, List.of(lower.machine(), upper.machine()));
    }

    private static List<WatchEvent> events(MachineFixture shard, long from) {
        try (View view = shard.machine().view()) {
            return value(view.changes(from, KeyRange.ALL, true, 1 << 20)).events();
        }
    }

    @Test
    void it_has_the_history_of_both_even_where_they_used_the_same_revision() {
        long first = lower.put("a", "1");
        assertThat(upper.put("x", "1")).isEqualTo(first);
        lower.put("a", "2");
        upper.delete("x");
        upper.put("y", "1");

        try (MachineFixture child = merge("child")) {
            assertThat(child.list(ALL.at(first))).containsExactly("a=1", "x=1");
            assertThat(child.list(ALL)).containsExactly("a=2", "y=1");
            assertThat(events(child, 1))
                    .containsExactlyInAnyOrderElementsOf(
                            Stream.concat(events(lower, 1).stream(), events(upper, 1).stream())
                                    .toList());
        }
    }

    @Test
    void it_writes_after_the_revisions_of_both() {
        upper.apply(new StoreCommand.Shard(new ShardCommand.Tick(1L << 60)));

        try (MachineFixture child = merge("child")) {
            assertThat(child.put("a", "1")).isGreaterThan(1L << 60);
        }
    }

    @Test
    void it_is_the_same_whether_or_not_a_parent_has_removed_its_compacted_rows() {
        try (MachineFixture removed =
                MachineFixture.shard(folder.resolve("removed"), KeyRange.from(bytes("m")), List.of())) {
            long deleted = writeHistory(upper);
            writeHistory(removed);
            lower.apply(new StoreCommand.Shard(new ShardCommand.Tick(deleted)));
            Stream.of(lower, removed).forEach(shard -> value(shard.number(new StoreCommand.Compact(deleted))));
            await(OptionalLong.of(State.sizeOf(bytes("x"), bytes("2"))), removed.machine()::size);
            removed.apply(new StoreCommand.Shard(new ShardCommand.Seal()));

            try (MachineFixture one = merge("one");
                    MachineFixture other = MachineFixture.shard(
                            folder.resolve("other"), KeyRange.ALL, List.of(lower.machine(), removed.machine()));
                    View view = one.machine().view();
                    View otherView = other.machine().view()) {
                assertThat(view.state()).isEqualTo(otherView.state());
                assertThat(view.checksum(Long.MAX_VALUE)).isEqualTo(otherView.checksum(Long.MAX_VALUE));
                assertThat(view.compactedRevision()).isEqualTo(deleted);
                assertThat(other.list(ALL)).containsExactly("x=2");
                assertThat(events(other, deleted)).extracting(WatchEvent::kind).containsExactly(WatchEvent.Kind.DELETE);
            }
        }
    }

    private static long writeHistory(MachineFixture shard) {
        shard.put("x", "1");
        shard.put("x", "2");
        shard.put("y", "1");
        return shard.delete("y");
    }

    @Test
    void a_value_that_is_written_in_steps_leaves_no_entry_unfinished() {
        lower.put("a", "v".repeat(5 << 20));

        try (MachineFixture child = merge("child")) {
            assertThat(child.get("a").map(String::length)).contains(5 << 20);
        }
    }
}
