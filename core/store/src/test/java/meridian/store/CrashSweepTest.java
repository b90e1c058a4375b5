package meridian.store;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import meridian.base.Disk;
import meridian.base.Machine;
import meridian.raft.Entry;
import meridian.raft.Position;
import meridian.raft.StateMachine;
import meridian.store.log.StoreCommand;
import meridian.store.state.StateFolders;
import meridian.store.state.StoreMachine;
import meridian.store.state.View;
import meridian.testkit.Folders;
import meridian.testkit.SeededRandomness;
import meridian.testkit.SimulatedDisk;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/**
 * A short store lifetime, crashed at each single disk change in turn. The next start must find the state at some log
 * position, not before the one reported as durable, and reach the same final state.
 */
@Execution(ExecutionMode.CONCURRENT)
class CrashSweepTest {
    private static final int CHANGES_MAX = 500;
    private static final int PERSISTED = 8;
    private static final int COPIED = 16;
    private static final int INSTALLED = 24;
    private static final int ALL = 30;
    private static final int POWER_SEEDS = 20;

    @TempDir
    Path temporary;

    private final List<Entry> log = new ArrayList<>();

    /** The state's hash after each number of entries. */
    private final List<Reply<Store.HashResult>> hashes = new ArrayList<>();

    private Path received;
    private long newest;

    @BeforeEach
    void liveOnceWithoutACrash() {
        received = temporary.resolve("received");
        try (MachineFixture store = new MachineFixture(temporary.resolve("whole"))) {
            hashes.add(hash(store.machine()));
            for (int i = 0; i < ALL; i++) {
                change(store, i);
                hashes.add(hash(store.machine()));
                if (i + 1 == INSTALLED) {
                    try (StateMachine.Snapshot snapshot = store.machine().snapshot()) {
                        Folders.copy(snapshot.folder(), received);
                    }
                }
            }
            log.addAll(store.log());
        }
        assertThat(log).hasSize(ALL);
    }

    private void change(MachineFixture store, int number) {
        switch (number % 6) {
            case 0 -> store.grant(number + 1, 60);
            case 4 -> store.delete("key" + number % 4);
            case 5 -> store.number(new StoreCommand.Compact(newest));
            default -> newest = store.put("key" + number % 4, "value" + number);
        }
    }

    private static Reply<Store.HashResult> hash(StoreMachine machine) {
        try (View view = machine.view()) {
            return view.hash(0);
        }
    }

    @Test
    @Tag("long")
    void the_store_recovers_from_a_crash_at_any_change_and_reaches_the_same_state() {
        for (int changes = 0; changes < CHANGES_MAX; changes++) {
            Path copy = temporary.resolve("copy" + changes);
            DyingDisk disk = new DyingDisk(Machine.disk(), changes);
            Life life = live(disk, temporary.resolve("store" + changes), copy);
            requireWhole(changes, life, copy);
            if (!disk.died()) {
                return;
            }
        }
        throw new AssertionError("it still dies after " + CHANGES_MAX + " changes");
    }

    /** The externally visible progress of one run. */
    private record Life(int applied, int durable) {}

    /** Applies, persists, takes a snapshot and installs another state, until the disk fails. */
    private Life live(Disk disk, Path folder, Path copy) {
        Path mine = temporary.resolve("mine");
        Folders.copy(received, mine);
        Life life = new Life(0, 0);
        StoreMachine machine = null;
        try {
            machine = StoreMachine.open(folder, MachineFixture.SMALL, disk);
            apply(machine, PERSISTED);
            machine.persist();
            apply(machine, COPIED);
            machine.snapshot().close();
            machine.install(mine);
            apply(machine, ALL);
            machine.persist();
        } catch (UncheckedIOException e) {
            assertThat(e).hasMessageContaining("died");
        }
        if (machine != null) {
            life = new Life(count(machine.applied()), count(machine.durable()));
        }
        Machine.disk().createFolders(folder);
        CrashCopy.take(folder, copy);
        close(machine);
        Machine.disk().delete(folder);
        Machine.disk().delete(mine);
        return life;
    }

    private static void close(@Nullable StoreMachine machine) {
        try {
            if (machine != null) {
                machine.close();
            }
        } catch (UncheckedIOException e) {
            assertThat(e).hasMessageContaining("died");
        }
    }

    private void requireWhole(int changes, Life life, Path folder) {
        StoreMachine machine = StoreMachine.open(folder, MachineFixture.SMALL, Machine.disk());
        int found = count(machine.applied());
        // An installed state may be active before the install is acknowledged.
        assertThat(found)
                .as("entries after %d changes", changes)
                .isBetween(life.durable, Math.max(life.applied, life.applied < COPIED ? life.applied : INSTALLED));
        assertThat(hash(machine)).as("state after %d changes", changes).isEqualTo(hashes.get(found));
        apply(machine, ALL);
        assertThat(hash(machine)).as("end after %d changes", changes).isEqualTo(hashes.getLast());
        machine.close();
        Machine.disk().delete(folder);
    }

    private void apply(StoreMachine machine, int upTo) {
        for (int i = count(machine.applied()); i < upTo; i++) {
            machine.apply(log.get(i));
        }
    }

    private static int count(Position applied) {
        return (int) applied.index() + 1;
    }

    @Test
    void after_a_power_loss_at_any_change_either_folder_is_active_and_usable() {
        assertThat(LongStream.range(0, POWER_SEEDS)).allSatisfy(seed -> {
            boolean finished = false;
            for (int changes = 0; !finished; changes++) {
                finished = changeFolders(new SimulatedDisk(new SeededRandomness(seed)), changes);
                assertThat(changes).isLessThan(CHANGES_MAX);
            }
        });
    }

    private static boolean changeFolders(SimulatedDisk disk, int changes) {
        Path root = Path.of("/store");
        StateFolders folders = new StateFolders(disk, root);
        Path old = folders.reserve();
        disk.createFolders(old);
        folders.activate(old);
        disk.dieAfter(changes);
        boolean done = false;
        try {
            Path next = folders.reserve();
            disk.createFolders(next);
            folders.activate(next);
            folders.delete(old);
            done = true;
        } catch (UncheckedIOException e) {
            assertThat(e).hasMessageContaining("died");
        }
        SimulatedDisk left = disk.crashClone();
        StateFolders found = new StateFolders(left, root);
        assertThat(left.exists(found.active())).isTrue();
        assertThat(done && found.active().equals(old)).isFalse();
        Path another = found.reserve();
        assertThat(left.exists(another)).isFalse();
        return done;
    }
}
