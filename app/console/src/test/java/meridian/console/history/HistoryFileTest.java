package meridian.console.history;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import meridian.testkit.SeededRandomness;
import meridian.testkit.SimulatedDisk;
import org.junit.jupiter.api.Test;

class HistoryFileTest {
    private static final Path FILE = Path.of("/data/console/history");
    private static final long STEP = 10_000;
    private static final List<String> NAMES = List.of("writes", "reads");

    /** Some full hour. */
    private static final long BEGIN = 360 * 400_000L;

    private final SimulatedDisk disk = new SimulatedDisk(new SeededRandomness(1));

    private static HistoryFile open(SimulatedDisk disk, List<String> names) {
        return HistoryFile.open(disk, FILE, STEP, names);
    }

    private static float[] row(float... values) {
        float[] row = new float[Ring.COLUMNS];
        Arrays.fill(row, Float.NaN);
        System.arraycopy(values, 0, row, 0, values.length);
        return row;
    }

    @Test
    void samples_survive_a_process_crash() {
        HistoryFile file = open(disk, NAMES);
        long size = disk.size(FILE);
        for (int i = 0; i < 100; i++) {
            file.add(BEGIN + i, row(i, 2 * i));
        }

        Ring found = open(disk, NAMES).rings().getFirst();

        assertThat(found.get(BEGIN + 99, 0)).isEqualTo(99);
        assertThat(found.get(BEGIN + 98, 1)).isEqualTo(196);
        assertThat(found.get(BEGIN + 98, 2)).isNaN();
        assertThat(found.has(BEGIN + 100)).isFalse();
        assertThat(disk.size(FILE)).isEqualTo(size).isLessThan(1 << 20);
    }

    @Test
    void longer_steps_are_the_means_of_the_shorter_ones() {
        HistoryFile file = open(disk, NAMES);
        for (int i = 1; i <= 60; i++) {
            file.add(BEGIN + i, row(i));
        }

        assertThat(file.rings().get(1).get(BEGIN / 6 + 1, 0)).isEqualTo(3.5f);
        assertThat(file.rings().get(1).has(BEGIN / 6 + 11)).isFalse();
        assertThat(file.rings().get(2).get(BEGIN / 60 + 1, 0)).isEqualTo(30.5f);
    }

    @Test
    void the_oldest_samples_are_overwritten() {
        HistoryFile file = open(disk, NAMES);
        int slots = file.rings().getFirst().slots();
        file.add(BEGIN, row(1));
        file.add(BEGIN + slots, row(2));

        assertThat(file.rings().getFirst().has(BEGIN)).isFalse();
        assertThat(file.rings().getFirst().get(BEGIN + slots, 0)).isEqualTo(2);
    }

    /** No sample is wrong, whatever part of the file survives a machine crash. */
    @Test
    void a_power_loss_leaves_gaps_but_no_wrong_samples() {
        for (int seed = 0; seed < 60; seed++) {
            SimulatedDisk machine = new SimulatedDisk(new SeededRandomness(seed));
            HistoryFile file = open(machine, NAMES);
            for (int i = 0; i < seed; i++) {
                file.add(BEGIN + i, row(i, -i));
            }
            Ring left = open(machine.crashClone(), NAMES).rings().getFirst();
            for (int i = 0; i < 60; i++) {
                if (left.has(BEGIN + i)) {
                    assertThat(left.get(BEGIN + i, 0)).isEqualTo(i);
                    assertThat(left.get(BEGIN + i, 1)).isEqualTo(-i);
                }
            }
        }
    }

    /** A disk error must not fail the caller that records a sample. */
    @Test
    void the_file_reopens_after_a_crash_at_any_point() {
        for (int changes = 0; changes < 20; changes++) {
            SimulatedDisk machine = new SimulatedDisk(new SeededRandomness(changes));
            machine.dieAfter(changes);
            HistoryFile file = open(machine, NAMES);
            for (int i = 0; i < 5; i++) {
                file.add(BEGIN + i, row(i));
            }
            machine.dieAfter(Long.MAX_VALUE);

            HistoryFile next = open(machine, NAMES);
            next.add(BEGIN + 5, row(5));

            assertThat(open(machine, NAMES).rings().getFirst().get(BEGIN + 5, 0))
                    .isEqualTo(5);
        }
    }

    @Test
    void adding_or_removing_metrics_keeps_the_others() {
        HistoryFile file = open(disk, NAMES);
        file.add(BEGIN, row(1, 2));

        HistoryFile next = open(disk, List.of("reads", "messages"));

        assertThat(next.rings().getFirst().get(BEGIN, next.column("reads"))).isEqualTo(2);
        assertThat(next.rings().getFirst().get(BEGIN, next.column("messages"))).isNaN();
        assertThat(next.column("writes")).isNegative();
    }

    @Test
    void a_corrupt_file_is_reset() throws UncheckedIOException {
        open(disk, NAMES).add(BEGIN, row(1));
        disk.replace(FILE, new byte[] {1, 2, 3});

        HistoryFile next = open(disk, NAMES);

        assertThat(next.rings().getFirst().has(BEGIN)).isFalse();
    }
}
