package meridian.terminal;

import static meridian.testkit.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Gatherers;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import meridian.access.Caller;
import meridian.api.StoreReplies;
import meridian.backup.BackupComponent;
import meridian.backup.repository.Backup;
import meridian.backup.repository.BackupWriter;
import meridian.backup.repository.Repository;
import meridian.base.Bytes;
import meridian.base.Disk;
import meridian.base.Encryption;
import meridian.base.Environment;
import meridian.base.KeyRange;
import meridian.base.Machine;
import meridian.cli.local.ClusterPlan;
import meridian.component.BackupSource;
import meridian.component.Component;
import meridian.s3.StorageLocation;
import meridian.server.Tasks;
import meridian.spaces.OpenSpaces;
import meridian.spaces.SpaceBackup;
import meridian.store.KeyValue;
import meridian.store.Operation;
import meridian.store.RangeQuery;
import meridian.store.Store;
import meridian.store.Transaction;
import meridian.store.rocks.TableFile;
import meridian.testcluster.TestCluster;
import meridian.testkit.FreePorts;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Tag("node")
@Timeout(300)
class ShardBackupTest {
    private static final List<Component<?>> COMPONENTS = Stream.concat(
                    ClusterCommands.REQUIRED.stream(), Stream.of(new BackupComponent()))
            .toList();
    private static final List<String> SHARDS = List.of("a", "b", "c");
    private static final String ONE_COPY = " --survive none --copies 1";
    private static final int VALUE_BYTES = 1000;

    private final Disk disk = Machine.disk();
    private final Path home;
    private final Path safe;
    private final Repository repository;

    ShardBackupTest(@TempDir Path home) {
        this.home = home;
        this.safe = home.resolve("safe");
        this.repository = new Repository(
                new StorageLocation(safe.toString(), "", Optional.empty(), Optional.empty()).open(disk),
                Encryption.NONE);
    }

    /** Counts the bytes that a backup reads. */
    private record Reads(AtomicLong total) implements BackupWriter.Listener {
        @Override
        public void begin(String item) {}

        @Override
        public void read(long bytes) {
            total.addAndGet(bytes);
        }

        @Override
        public void skipped(long bytes) {}
    }

    private TestCluster start(int nodes, String placement) {
        TestCluster cluster = TestCluster.ofSize(nodes)
                .with(COMPONENTS)
                .settings("spaces: {merge-after: 1s}")
                .settings("backup: {to: {url: '%s'}, every: 0s}".formatted(safe))
                .start();
        ClusterCommands commands = new ClusterCommands(cluster);
        commands.until("region list", "local +" + nodes + " of");
        commands.done("space create bank --sharded --split-at b --split-at c" + placement);
        return cluster;
    }

    private static Store store(TestCluster cluster, String space) {
        OpenSpaces spaces = new OpenSpaces(cluster.node(0));
        return await(space, () -> spaces.find(space), Optional::isPresent)
                .orElseThrow()
                .as(Caller.ANONYMOUS);
    }

    private static long put(Store store, List<String> keys) {
        List<Operation> puts = keys.stream()
                .<Operation>map(key -> Operation.Put.of(
                        Bytes.utf8(key), Bytes.wrap(Machine.randomness().nextBytes(VALUE_BYTES))))
                .toList();
        return StoreReplies.await(store.transact(new Transaction(List.of(), puts, List.of())))
                .header()
                .revision();
    }

    /** Writes this many keys into each shard, with this distance between their numbers. */
    private static void fill(Store store, int count, int step) {
        SHARDS.forEach(shard -> IntStream.range(0, count)
                .mapToObj(i -> shard + i * step)
                .gather(Gatherers.windowFixed(100))
                .forEach(keys -> put(store, keys)));
    }

    private static List<KeyValue> all(Store store) {
        return StoreReplies.await(store.read(RangeQuery.of(KeyRange.ALL)))
                .value()
                .keyValues();
    }

    private static Map<Bytes, Bytes> values(Store store) {
        return all(store).stream().collect(Collectors.toMap(KeyValue::key, KeyValue::value));
    }

    private long bytesIn(Path folder) {
        return disk.walk(folder).stream().mapToLong(disk::size).sum();
    }

    /**
     * Takes a backup on the first node, and returns how many bytes it has read.
     *
     * @param meanwhile runs after the checkpoints were created, and before any of their files is read
     */
    private long backUp(TestCluster cluster, Consumer<BackupSource.Part> meanwhile) throws Exception {
        BackupSource source = cluster.node(0).report().backupSources().getFirst();
        Environment machine = cluster.node(0).environment();
        Reads reads = new Reads(new AtomicLong());
        AtomicBoolean first = new AtomicBoolean(true);
        String name = Backup.name(Instant.ofEpochMilli(machine.clock().unixMillis()), "n1");
        try (BackupWriter writer = new BackupWriter(repository, home.resolve("index"), machine, reads, (_, part) -> {
            synchronized (first) {
                if (first.getAndSet(false)) {
                    meanwhile.accept(part);
                }
            }
            return BackupWriter.upload(repository, source, part, machine, reads);
        })) {
            writer.reuseExisting(Duration.ofDays(1));
            writer.add(source);
            writer.commit(name, writer.finish());
        }
        return reads.total.get();
    }

    private ClusterCommands restore(int nodes) {
        ClusterCommands commands = new ClusterCommands(home, COMPONENTS);
        commands.done("backup restore " + safe + " --nodes " + nodes + " --base-port "
                + FreePorts.take(ClusterPlan.PORT_SPAN));
        return commands;
    }

    /** It compares medians, because a backup also reads the files that RocksDB has rewritten since the previous one. */
    @Test
    void with_ten_times_the_data_the_median_backup_of_the_same_change_reads_less_than_twice_as_much() throws Exception {
        List<Long> read = new ArrayList<>();
        for (int keys : new int[] {500, 5000}) {
            disk.delete(safe);
            try (TestCluster cluster = start(1, ONE_COPY)) {
                Store bank = store(cluster, "bank");
                fill(bank, keys, 1);
                assertThat(backUp(cluster, _ -> {})).isGreaterThan(3L * keys * VALUE_BYTES);
                List<Long> series = new ArrayList<>();
                for (int round = 0; round < 5; round++) {
                    fill(bank, 20, keys / 20);
                    series.add(backUp(cluster, _ -> {}));
                }
                read.add(series.stream().sorted().toList().get(2));
            }
        }

        assertThat(read.getLast()).isLessThan(2 * read.getFirst()).isLessThan(3L * 5000 * VALUE_BYTES / 50);
    }

    @Test
    void a_space_is_restored_in_batches_and_without_keys_whose_deletion_has_left_the_history() {
        try (TestCluster cluster = start(1, ONE_COPY)) {
            ClusterCommands commands = new ClusterCommands(cluster);
            Store bank = store(cluster, "bank");
            fill(bank, 300, 1);
            commands.done("backup now");
            commands.done("kv del b1 --prefix --yes --space bank");
            put(bank, SHARDS);
            commands.done("compact --space bank");
            commands.done("backup now");

            commands.done("backup restore-item space bank --as copy");

            assertThat(values(store(cluster, "copy")).equals(values(bank))).isTrue();
            assertThat(all(store(cluster, "copy")).stream()
                            .map(KeyValue::modRevision)
                            .distinct())
                    .hasSizeLessThan(20);
            assertThat(disk.walk(cluster.dataFolder(0).resolve("spaces/export")))
                    .isEmpty();
        }
    }

    @Test
    @Tag("long")
    void a_backup_has_one_revision_although_transactions_a_split_and_a_compaction_run_meanwhile() throws Exception {
        List<String> keys = List.of("a", "b", "c", "meridian/space/default/d");
        AtomicLong later = new AtomicLong();
        long earlier;
        try (TestCluster cluster = start(2, ONE_COPY)) {
            ClusterCommands commands = new ClusterCommands(cluster);
            Store bank = store(cluster, "bank");
            fill(bank, 200, 1);
            earlier = put(bank, keys);
            AtomicBoolean writing = new AtomicBoolean(true);
            CompletableFuture<?> writer = Tasks.run(() -> {
                while (writing.get()) {
                    put(bank, keys);
                }
            });
            CompletableFuture<?> split = Tasks.run(() -> commands.done("space split bank --at a5"));
            backUp(cluster, _ -> {
                writing.set(false);
                writer.join();
                split.join();
                later.set(put(bank, keys));
                commands.done("space split bank --at b5");
                commands.done("compact --space bank");
                // The space has the number 1, so its second shard is group 3.
                await(
                        false,
                        () -> Stream.of(0, 1)
                                .anyMatch(node ->
                                        disk.exists(cluster.dataFolder(node).resolve("spaces/3"))));
            });
        }
        ClusterCommands commands = restore(1);

        try (TestCluster cluster = TestCluster.open(home, COMPONENTS)) {
            commands.done("status --wait 60");
            long revision = all(store(cluster, "default")).getFirst().modRevision();
            assertThat(revision).isBetween(earlier, later.get() - 1);
            assertThat(all(store(cluster, "bank")))
                    .hasSize(603)
                    .filteredOn(each -> each.key().length() == 1)
                    .extracting(KeyValue::modRevision)
                    .containsExactly(revision, revision, revision);
        }
    }

    @Test
    @Tag("long")
    void backups_during_and_after_a_merge_can_be_restored() throws Exception {
        try (TestCluster cluster = start(1, ONE_COPY)) {
            ClusterCommands commands = new ClusterCommands(cluster);
            Store bank = store(cluster, "bank");
            fill(bank, 100, 1);
            backUp(cluster, _ -> {
                commands.done("space unsplit bank --at b");
                await(false, () -> disk.exists(cluster.dataFolder(0).resolve("spaces/3")));
            });
            commands.done("backup restore-item space bank --as during");
            commands.done("backup now");
            commands.done("backup restore-item space bank --as after");

            assertThat(values(store(cluster, "during"))).isEqualTo(values(bank));
            assertThat(values(store(cluster, "after"))).isEqualTo(values(bank));
        }
    }

    @Test
    @Tag("long")
    void each_restored_node_fetches_only_its_own_shards_and_waits_while_it_cannot() {
        Map<Bytes, Bytes> expected;
        try (TestCluster cluster = start(1, ONE_COPY)) {
            fill(store(cluster, "bank"), 500, 1);
            expected = values(store(cluster, "bank"));
            new ClusterCommands(cluster).done("backup now");
        }
        long shardBytes = 500L * VALUE_BYTES;
        ClusterCommands commands = restore(3);
        assertThat(bytesIn(home.resolve("data/n1"))).isLessThan(shardBytes);
        disk.rename(safe.resolve("packs"), home.resolve("packs"));

        try (TestCluster cluster = TestCluster.open(home, COMPONENTS)) {
            commands.until("backup status", "Failed to restore the shards of n");
            cluster.restart(1);
            disk.rename(home.resolve("packs"), safe.resolve("packs"));
            commands.done("status --wait 60");

            assertThat(values(store(cluster, "bank")).equals(expected)).isTrue();
            cluster.stop();
            for (int node = 0; node < 3; node++) {
                assertThat(disk.walk(cluster.dataFolder(node).resolve("spaces")).stream()
                                .filter(TableFile::isOne)
                                .mapToLong(disk::size)
                                .sum())
                        .isBetween(shardBytes, 2 * shardBytes);
            }
        }
    }

    @Test
    @Tag("long")
    void a_node_uploads_its_own_shards_unless_its_destination_is_another_folder() throws IOException {
        try (TestCluster cluster = start(3, ONE_COPY)) {
            Path other = home.resolve("other");
            Files.writeString(
                    cluster.configFile(2),
                    Files.readString(cluster.configFile(2)).replace(safe.toString(), other.toString()));
            cluster.restart(2);
            ClusterCommands commands = new ClusterCommands(cluster);
            commands.done("status --wait 60");
            fill(store(cluster, "bank"), 500, 1);
            String onFirst = " --endpoints 127.0.0.1:" + cluster.port(0, "client");
            commands.done("backup now" + onFirst);

            assertThat(uploadedBy(cluster, 0)).isGreaterThan(2 * 500 * VALUE_BYTES);
            assertThat(uploadedBy(cluster, 1)).isGreaterThan(500 * VALUE_BYTES);
            assertThat(uploadedBy(cluster, 2)).isZero();
            commands.done("backup restore-item space bank --as copy" + onFirst);
            assertThat(values(store(cluster, "copy")).equals(values(store(cluster, "bank"))))
                    .isTrue();
        }
    }

    private static double uploadedBy(TestCluster cluster, int node) throws IOException {
        try (InputStream in = URI.create("http://127.0.0.1:" + cluster.port(node, "metrics") + "/metrics")
                .toURL()
                .openStream()) {
            return Bytes.wrap(in.readAllBytes())
                    .toUtf8()
                    .lines()
                    .filter(line -> line.startsWith("meridian_backup_table_bytes_total"))
                    .mapToDouble(line -> Double.parseDouble(line.substring(line.lastIndexOf(' '))))
                    .sum();
        }
    }

    @Test
    @Tag("long")
    void a_damaged_file_is_not_uploaded_and_another_replica_is_read() throws Exception {
        Map<Bytes, Bytes> expected;
        try (TestCluster cluster = start(3, "")) {
            fill(store(cluster, "bank"), 200, 1);
            backUp(cluster, part -> {
                // Only the checkpoint is damaged, because its link is replaced.
                Path file = cluster.dataFolder(0)
                        .resolveSibling(part.node())
                        .resolve("spaces/export")
                        .resolve(part.name());
                byte[] content = disk.read(file);
                content[100]++;
                disk.replace(file, content);
            });

            expected = values(store(cluster, "bank"));
        }
        ClusterCommands commands = restore(3);

        try (TestCluster cluster = TestCluster.open(home, COMPONENTS)) {
            commands.done("status --wait 60");
            assertThat(values(store(cluster, "bank")).equals(expected)).isTrue();
            commands.done("backup verify " + safe);
        }
    }

    @Test
    @Tag("long")
    void a_node_whose_disk_is_full_deletes_its_checkpoints() throws Exception {
        try (TestCluster cluster = start(1, ONE_COPY)) {
            fill(store(cluster, "bank"), 100, 1);
            backUp(cluster, part -> {
                cluster.setFreeDisk(0, 0.05);
                await(
                        false,
                        () -> disk.exists(
                                cluster.dataFolder(0).resolve("spaces/export").resolve(part.name())));
                cluster.setFreeDisk(0, 0.5);
            });

            repository.verify(repository.manifest(repository.find("")).item(SpaceBackup.KIND, "bank"), _ -> {});
        }
    }

    @Test
    @Tag("long")
    void a_damaged_shard_is_named_and_does_not_keep_other_spaces_from_being_restored() {
        try (TestCluster cluster = start(1, ONE_COPY)) {
            ClusterCommands commands = new ClusterCommands(cluster);
            fill(store(cluster, "bank"), 500, 1);
            commands.done("space create later --sharded" + ONE_COPY);
            commands.done("kv put key intact --space later");
            commands.done("backup now");
        }
        ClusterCommands commands = restore(1);
        disk.delete(Collections.max(disk.walk(safe.resolve("packs")), Comparator.comparingLong(disk::size)));

        try (TestCluster _ = TestCluster.open(home, COMPONENTS)) {
            commands.until("backup status", "of space bank");
            commands.until("kv get key --space later", "intact");

            commands.done("space delete bank --yes");
            commands.done("status --wait 60");
        }
    }
}
