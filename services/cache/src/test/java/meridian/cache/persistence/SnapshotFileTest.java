package meridian.cache.persistence;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import meridian.base.Encryption;
import meridian.base.Machine;
import meridian.cache.cluster.Contents;
import meridian.cache.command.Commands;
import meridian.cache.engine.AccessRules;
import meridian.cache.engine.Cache;
import meridian.cache.engine.Eviction;
import meridian.cache.engine.Settings;
import meridian.testkit.SeededRandomness;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SnapshotFileTest {
    private static final Duration AGE_MAX = Duration.ofMinutes(1);

    private static Cache cache(long now) {
        return new Cache(
                Commands.table(),
                new Settings(64 << 20, Eviction.NOEVICTION),
                AccessRules.NONE,
                () -> now,
                new SeededRandomness(1));
    }

    @Test
    void a_snapshot_is_restored_completely_or_not_at_all(@TempDir Path folder) throws IOException {
        Cache before = cache(1000);
        for (int i = 0; i < 3000; i++) {
            before.apply(before.database(0), "set", "k" + i, "x".repeat(1000), "ex", 100);
        }
        before.apply(before.database(15), "hset", "h", "f", "v");
        SnapshotFile snapshot = new SnapshotFile(Machine.disk(), Encryption.NONE, folder.resolve("shard"));
        snapshot.save(before);

        Cache after = cache(2000);
        assertThat(snapshot.load(after, AGE_MAX)).hasValue(1000);
        assertThat(Contents.of(after)).hasSize(3001).isEqualTo(Contents.of(before));
        assertThat(snapshot.load(cache(62_000), AGE_MAX)).isEmpty();

        byte[] flipped = Files.readAllBytes(snapshot.file());
        // The last eight bytes are the marker after the last record.
        byte[] cut = Arrays.copyOf(flipped, flipped.length - 9);
        flipped[flipped.length / 2] ^= 1;
        for (byte[] damaged : List.of(cut, flipped)) {
            Files.write(snapshot.file(), damaged);
            Cache cold = cache(2000);
            assertThat(snapshot.load(cold, AGE_MAX)).isEmpty();
            assertThat(Contents.of(cold)).isEmpty();
        }
    }
}
