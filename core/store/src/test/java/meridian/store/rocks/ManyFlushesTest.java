package meridian.store.rocks;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import meridian.base.Bytes;
import meridian.base.Machine;
import meridian.store.MachineFixture;
import meridian.testkit.Await;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A replica is flushed thousands of times a day, however little is written. Its files and memory must not grow with that number. */
class ManyFlushesTest {
    /** The manifest records the first and the last key of each file. */
    private static final String LONG_KEY = "k".repeat(2000);

    @TempDir
    Path folder;

    private List<Path> files(String pattern) throws IOException {
        try (Stream<Path> all = Files.walk(folder)) {
            return all.filter(file -> file.getFileName().toString().matches(pattern))
                    .toList();
        }
    }

    private void assertManifestIsSmallAndSealed() throws IOException {
        Path manifest = files("MANIFEST-.*").stream().sorted().toList().getLast();
        assertThat(Files.size(manifest)).isLessThan(600_000);
        assertThat(Files.readAllBytes(manifest.resolveSibling("SEAL")))
                .asString()
                .contains(manifest.getFileName().toString());
    }

    @Test
    void a_replica_replaces_its_manifest() throws IOException {
        try (MachineFixture store = new MachineFixture(folder)) {
            for (int round = 0; round < 100; round++) {
                store.put(LONG_KEY, "value " + round);
                store.machine().persist();
            }
        }

        assertManifestIsSmallAndSealed();
        try (MachineFixture restarted = new MachineFixture(folder)) {
            assertThat(restarted.get(LONG_KEY)).hasValue("value 99");
        }
    }

    @Test
    void a_local_table_replaces_its_manifest() throws IOException {
        LocalTable.create(folder, MachineFixture.SMALL, Machine.disk());
        try (LocalTable table = new LocalTable(folder, MachineFixture.SMALL, Machine.disk())) {
            for (int round = 0; round < 150; round++) {
                table.write(List.of(), Map.of(Bytes.utf8(LONG_KEY), Bytes.utf8("value")));
                table.seal();
            }
        }

        assertManifestIsSmallAndSealed();
    }

    @Test
    void the_block_cache_drops_the_blocks_of_deleted_files() {
        StorageConfig config = MachineFixture.SMALL.sharing();
        Bytes key = Bytes.utf8("key");
        LocalTable.create(folder, config, Machine.disk());
        try (LocalTable table = new LocalTable(folder, config, Machine.disk())) {
            for (int round = 0; round < 60; round++) {
                table.write(List.of(), Map.of(key, Bytes.wrap(new byte[40_000])));
                table.seal();
                assertThat(table.get(key)).isPresent();
            }

            // About eight files remain, each with one block.
            Await.await(
                    "a cache without the merged files",
                    config.memory()::cachedBytes,
                    bytes -> bytes > 40_000 && bytes < 800_000);
        }
    }

    @Test
    void the_small_files_of_ascending_keys_are_merged() throws IOException {
        try (MachineFixture store = new MachineFixture(folder)) {
            for (int order = 1000; order < 1300; order++) {
                store.put("order/" + order, "paid");
                store.machine().persist();
            }
            for (int order = 1000; order < 1300; order++) {
                assertThat(store.get("order/" + order)).hasValue("paid");
            }
        }

        assertThat(files(".*\\.sst").size()).isLessThan(60);
    }
}
