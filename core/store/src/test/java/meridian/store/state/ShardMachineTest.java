package meridian.store.state;

import static meridian.store.MachineFixture.bytes;
import static meridian.store.MachineFixture.error;
import static meridian.store.MachineFixture.revision;
import static meridian.store.MachineFixture.value;
import static meridian.testkit.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import meridian.base.Address;
import meridian.base.Bytes;
import meridian.base.KeyRange;
import meridian.base.Machine;
import meridian.raft.Command;
import meridian.raft.UnstartedMember;
import meridian.store.MachineFixture;
import meridian.store.Operation;
import meridian.store.RangeQuery;
import meridian.store.Reply;
import meridian.store.StoreError;
import meridian.store.Transaction;
import meridian.store.WatchEvent;
import meridian.store.apply.State;
import meridian.store.log.Part;
import meridian.store.log.ShardCodec;
import meridian.store.log.ShardCommand;
import meridian.store.log.ShardCommand.Commit;
import meridian.store.log.StoreCodec;
import meridian.store.log.StoreCommand;
import meridian.store.log.TransactionId;
import meridian.store.log.Vote;
import meridian.testkit.SeededRandomness;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The rules of one shard. Most tests are a schedule in which a simpler rule fails. */
@Timeout(60)
class ShardMachineTest {
    private static final BitSet THEN = BitSet.valueOf(new long[] {1});
    private static final RangeQuery ALL = RangeQuery.of(KeyRange.ALL);

    @TempDir
    Path folder;

    private MachineFixture shard;

    @BeforeEach
    void open() {
        shard = MachineFixture.shard(folder.resolve("parent"), KeyRange.ALL, List.of());
    }

    @AfterEach
    void close() {
        shard.close();
    }

    private <T> Reply<T> run(ShardCommand<T> command) {
        return MachineFixture.given(command.result(), shard.apply(new StoreCommand.Shard(command)));
    }

    private static TransactionId id(long age) {
        return new TransactionId(age, age, 9);
    }

    private static Part put(String key) {
        return new Part(Transaction.of(Operation.Put.of(bytes(key), bytes(key))), List.of());
    }

    private static Part read(String key) {
        return Part.reading(KeyRange.single(bytes(key)));
    }

    private Reply<Vote> prepare(long age, Part part) {
        return run(new ShardCommand.Prepare(id(age), age, part));
    }

    private static ShardCommand.Resolve commit(long age, long revision) {
        return new ShardCommand.Resolve(id(age), Optional.of(new Commit(revision, THEN)));
    }

    private static ShardCommand.Decide decide(long age, Part part) {
        return new ShardCommand.Decide(id(age), age, 0, part, Vote.combine(List.of()), List.of(2));
    }

    private static Bytes encode(ShardCommand<?> command) {
        return StoreCodec.encode(new StoreCommand.Shard(command));
    }

    @Test
    void transactions_that_commit_at_the_same_past_revision_keep_their_values() {
        List.of(1, 2, 3).forEach(age -> value(prepare(age, put("k" + age))));
        shard.put("later", "v");

        value(run(commit(1, 7)));
        shard.apply(Stream.of(commit(2, 7), commit(3, 7))
                .map(ShardMachineTest::encode)
                .map(Command::sessionless)
                .toList());

        assertThat(shard.list(ALL.at(7))).containsExactly("k1=k1", "k2=k2", "k3=k3");
    }

    @Test
    void a_part_that_only_reads_raises_the_revision() {
        value(prepare(1, read("k")));

        value(run(commit(1, 1L << 60)));

        assertThat(shard.put("k", "v")).isGreaterThan(1L << 60);
    }

    @Test
    void a_repeated_decision_stays_refused_after_the_lock_is_gone() {
        value(prepare(1, put("k")));
        List<Command> decide = List.of(
                new Command(value(shard.number(new StoreCommand.OpenSession(1))), 1, 1, encode(decide(2, put("k")))));
        shard.apply(decide);
        value(run(new ShardCommand.Resolve(id(1), Optional.empty())));

        assertThat(error(MachineFixture.given(
                        ShardCodec.DECIDED, shard.apply(decide).getFirst())))
                .isEqualTo(new StoreError.Locked(1));
    }

    @Test
    void a_waiting_writer_keeps_younger_readers_out() {
        value(prepare(1, read("k")));
        assertThat(error(run(new ShardCommand.Execute(2, 0, put("k"))))).isEqualTo(new StoreError.Locked(1));

        assertThat(error(prepare(3, read("k")))).isEqualTo(new StoreError.Locked(2));
        value(run(commit(1, 7)));
        value(run(new ShardCommand.Execute(2, 0, put("k"))));
        value(prepare(3, read("k")));
    }

    @Test
    void locks_decisions_and_the_fence_survive_a_restart() {
        Commit commit = value(run(decide(1, put("a")))).commit();
        assertThat(value(run(new ShardCommand.Recover(id(2))))).isEmpty();
        value(prepare(3, put("b")));

        shard.restart();

        assertThat(value(run(new ShardCommand.Recover(id(1))))).contains(commit);
        assertThat(error(run(decide(2, put("c"))))).isEqualTo(new StoreError.Fenced(2));
        value(run(commit(3, commit.revision() + 1)));
        assertThat(shard.list(ALL)).containsExactly("a=a", "b=b");
    }

    @Test
    void a_compaction_stops_at_a_lock() {
        value(prepare(1, put("k")));

        assertThat(error(shard.number(new StoreCommand.Compact(shard.put("other", "v")))))
                .isInstanceOf(StoreError.Locked.class);
    }

    @Test
    void sealing_waits_for_shared_locks_too() {
        value(prepare(1, read("k")));

        assertThat(error(run(new ShardCommand.Seal()))).isEqualTo(new StoreError.Locked(1));
    }

    @Test
    void children_that_start_at_different_times_are_equal_and_continue_behind_a_tick() {
        long old = revision(run(decide(1, put("k"))));
        value(run(new ShardCommand.Tick(1L << 60)));
        value(run(new ShardCommand.Seal()));
        KeyRange range = KeyRange.from(bytes("b"));
        try (MachineFixture early = MachineFixture.shard(folder.resolve("early"), range, List.of(shard.machine()))) {
            value(run(new ShardCommand.Forget(id(1))));
            Stream.of(
                            new StoreCommand.OpenSession(1),
                            new StoreCommand.Compact(old),
                            new StoreCommand.Shard(new ShardCommand.Tick(1L << 61)),
                            new StoreCommand.AddMember(new UnstartedMember(new Address("host", 1), true)))
                    .forEach(shard::apply);
            try (MachineFixture late = MachineFixture.shard(folder.resolve("late"), range, List.of(shard.machine()));
                    View one = early.machine().view();
                    View other = late.machine().view()) {
                assertThat(List.of(one.state(), one.shard())).isEqualTo(List.of(other.state(), other.shard()));
                assertThat(late.put("k", "new")).isGreaterThan(1L << 60);
                assertThat(late.list(ALL.at(old))).containsExactly("k=k");
            }
        }
    }

    @Test
    void a_child_drops_the_other_keys_and_counts_its_own() {
        Stream.of("a", "a", "z", "z").forEach(key -> shard.put(key, "v"));
        value(run(new ShardCommand.Seal()));
        long each = State.sizeOf(bytes("z"), bytes("v"));

        try (MachineFixture child =
                MachineFixture.shard(folder.resolve("child"), KeyRange.from(bytes("m")), List.of(shard.machine()))) {
            awaitSize(child, 2 * each);

            value(child.number(new StoreCommand.Compact(child.put("y", "v"))));
            assertThat(child.list(ALL)).containsExactly("y=v", "z=v");
            awaitSize(child, 2 * each);
        }
    }

    @Test
    void an_idle_child_frees_the_disk_space_of_the_other_keys() {
        SeededRandomness random = new SeededRandomness(1);
        shard.put(
                "a",
                Stream.generate(() -> Long.toHexString(random.nextLong()))
                        .limit(1 << 16)
                        .collect(Collectors.joining()));
        value(run(new ShardCommand.Seal()));

        try (StoreMachine child = StoreMachine.found(
                folder.resolve("child"),
                MachineFixture.SMALL,
                Machine.disk(),
                new StoreMachine.Seed(KeyRange.from(bytes("m")), List.of(shard.machine())))) {
            await(true, () -> child.sizes().onDisk() < 1 << 18);
        }
    }

    private static void awaitSize(MachineFixture machine, long bytes) {
        await(true, () -> machine.machine().size().equals(OptionalLong.of(bytes)));
    }

    @Test
    void a_compaction_at_a_delete_frees_its_keys_and_keeps_its_event() {
        shard.put("k", "v");
        long deleted = shard.delete("k");

        value(shard.number(new StoreCommand.Compact(deleted)));

        awaitSize(shard, 0);
        shard.restart();
        try (View view = shard.machine().view()) {
            assertThat(value(view.changes(deleted, KeyRange.ALL, true, 1)).events())
                    .extracting(WatchEvent::kind)
                    .containsExactly(WatchEvent.Kind.DELETE);
        }
    }

    @Test
    void the_median_divides_the_bytes() {
        shard.put("user/anna", "v".repeat(1000));
        try (View view = shard.machine().view()) {
            assertThat(view.median()).isEmpty();
        }
        Stream.of("user/bob", "user/carl", "user/dora").forEach(key -> shard.put(key, "v".repeat(300)));

        try (View view = shard.machine().view()) {
            assertThat(view.median()).contains(bytes("user/b"));
        }
    }

    @Test
    void the_history_of_one_key_is_no_reason_to_split() {
        Stream.of("a", "b", "y", "z").forEach(key -> shard.put(key, "v"));
        IntStream.range(0, 100).forEach(_ -> shard.put("hot", "v".repeat(1000)));

        try (View view = shard.machine().view()) {
            assertThat(view.median()).isEmpty();
        }
    }

    @Test
    void a_rewound_state_has_the_keys_leases_and_size_of_that_revision() {
        try (MachineFixture whole = new MachineFixture(folder.resolve("whole"))) {
            value(whole.grant(5, 60));
            whole.put("leased", "v", 5);
            whole.put("changed", "old");
            long then = whole.put("recreated", "old");
            List<Object> before = content(whole);
            whole.delete("recreated");
            Stream.of("changed", "changed", "recreated", "new").forEach(key -> whole.put(key, "new", 5));
            value(whole.number(new StoreCommand.RevokeLease(5)));
            whole.put("recreated", "newest");
            whole.restart();

            whole.machine().rewind(then);

            assertThat(content(whole)).isEqualTo(before);
        }
    }

    private static List<Object> content(MachineFixture machine) {
        try (View view = machine.machine().view()) {
            return List.of(
                    value(view.read(ALL)),
                    value(view.changes(1, KeyRange.ALL, true, 1 << 20)).events(),
                    view.history(bytes("changed"), 9),
                    value(view.leaseKeys(5)),
                    view.lease(5).isPresent(),
                    view.size(),
                    view.state().keys());
        }
    }
}
