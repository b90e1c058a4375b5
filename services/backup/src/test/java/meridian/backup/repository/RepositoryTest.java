package meridian.backup.repository;

import static meridian.server.Refusal.Code.REFUSED;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.CancellationException;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import meridian.base.Bytes;
import meridian.base.Disk;
import meridian.base.Encryption;
import meridian.base.Environment;
import meridian.base.Machine;
import meridian.base.Randomness;
import meridian.cluster.ResidencyTable;
import meridian.cluster.ResourceId;
import meridian.component.BackupSource;
import meridian.s3.StorageLocation;
import meridian.server.Refusal;
import meridian.server.encryption.Keyring;
import meridian.server.encryption.MasterKeys;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RepositoryTest {
    private static final Duration MONTH = Duration.ofDays(30);

    private final Disk disk = Machine.disk();
    private final Path home;
    private Repository repository;
    private int day;

    private record Source(Consumer<BackupSource.Records> content) implements BackupSource, BackupWriter.Listener {
        @Override
        public ResourceId resourceOf(String item) {
            return ResidencyTable.WHOLE_CLUSTER;
        }

        @Override
        public String kind() {
            return "thing";
        }

        @Override
        public void backUp(Items items) {
            Item item = items.begin("one");
            content.accept(item);
            item.finish("");
        }

        @Override
        public boolean exists(String name) {
            throw new UnsupportedOperationException();
        }

        @Override
        public void restore(String name, Iterator<byte[]> records) {
            throw new UnsupportedOperationException();
        }

        @Override
        public void begin(String item) {}

        @Override
        public void read(long bytes) {}

        @Override
        public void skipped(long bytes) {}
    }

    RepositoryTest(@TempDir Path home) {
        this.home = home;
        this.repository = new Repository(
                new StorageLocation(home.resolve("safe").toString(), "", Optional.empty(), Optional.empty()).open(disk),
                Encryption.NONE);
    }

    private void encrypt() {
        repository = new Repository(
                repository.storage(), Encryption.with(new byte[Encryption.KEY_BYTES], Machine.randomness()));
    }

    private static List<byte[]> records(int count, int size, long seed) {
        Randomness random = new SplittableRandom(seed)::nextLong;
        return Stream.generate(() -> random.nextBytes(size))
                .limit(count)
                .collect(Collectors.toCollection(ArrayList::new));
    }

    private Backup backUp(List<byte[]> records) throws Exception {
        return backUp(out -> records.forEach(out::write));
    }

    /** A day after the last one. */
    private Backup backUp(Consumer<BackupSource.Records> content) throws Exception {
        Instant time = Instant.EPOCH.plus(Duration.ofDays(++day));
        Source source = new Source(content);
        try (BackupWriter writer = new BackupWriter(
                repository,
                home.resolve("index"),
                Environment.ofMachine().with(time::toEpochMilli),
                source,
                (_, part) -> BackupWriter.upload(repository, source, part, Environment.ofMachine(), source))) {
            writer.reuseExisting(MONTH);
            writer.tryAdd(source);
            return writer.commit(Backup.name(time, "n1"), writer.finish());
        }
    }

    private List<Bytes> read(Backup backup) {
        List<Bytes> read = new ArrayList<>();
        repository
                .records(repository.manifest(backup).items().getFirst(), _ -> {})
                .forEachRemaining(record -> read.add(Bytes.wrap(record)));
        return read;
    }

    private void assertHas(Backup backup, List<byte[]> records) {
        assertThat(read(backup).equals(records.stream().map(Bytes::wrap).toList()))
                .as("the same records")
                .isTrue();
    }

    private long uploaded(Backup backup) {
        return repository.manifest(backup).uploadedBytes();
    }

    private List<Path> packs() {
        return disk.walk(home.resolve("safe/packs"));
    }

    @Test
    void records_of_any_size_are_read_in_order() throws Exception {
        List<byte[]> records = Stream.of(
                        records(50, 0, 1), records(40_000, 150, 2), records(20, 9000, 3), records(2, 3 << 20, 4))
                .flatMap(List::stream)
                .collect(Collectors.toCollection(ArrayList::new));
        Collections.shuffle(records, new SplittableRandom(1));

        assertHas(backUp(records), records);
        assertHas(backUp(List.of()), List.of());
    }

    @Test
    void a_section_that_is_skipped_is_not_downloaded() throws Exception {
        List<byte[]> wanted = records(3, 100, 2);
        Backup backup = backUp(out -> {
            out.writeSection("large", section -> records(10, 1 << 20, 1).forEach(section::write));
            out.writeSection("small", section -> wanted.forEach(section::write));
        });
        disk.delete(Collections.max(packs(), Comparator.comparingLong(disk::size)));

        assertThat(repository.records(repository.manifest(backup).item("thing", "one"), "small"::equals, _ -> {}))
                .toIterable()
                .containsExactlyElementsOf(wanted);
        assertThatThrownBy(() -> read(backup)).hasMessageContaining("damaged");
    }

    @Test
    void inserted_and_deleted_records_change_only_their_chunks() throws Exception {
        List<byte[]> records = records(20_000, 300, 1);
        long first = uploaded(backUp(records));
        records.removeFirst();
        records.addAll(7000, records(200, 300, 2));

        Backup second = backUp(records);

        assertHas(second, records);
        assertThat(uploaded(second)).isLessThan(first * 3 / 100);
    }

    @Test
    void immutable_records_are_read_again_only_for_a_full_backup_or_if_their_pack_is_gone() throws Exception {
        List<byte[]> records = records(30, 1000, 1);
        List<Integer> reads = new ArrayList<>();
        Consumer<BackupSource.Records> content = out -> out.writeImmutable("a", section -> {
            reads.add(day);
            records.forEach(section::write);
        });

        backUp(content);
        repository.prune(backUp(content), 1);
        assertHas(backUp(content), records);
        packs().forEach(disk::delete);
        assertHas(backUp(content), records);
        day = 30;
        backUp(content);

        assertThat(reads).containsExactly(1, 4, 31);
    }

    @Test
    void an_interrupted_backup_is_invisible_and_the_next_one_resumes_it() throws Exception {
        List<byte[]> records = records(10, 1 << 20, 1);
        assertThatThrownBy(() -> backUp(out -> {
                    records.forEach(out::write);
                    throw new CancellationException();
                }))
                .isInstanceOf(CancellationException.class);
        assertThat(repository.all()).isEmpty();

        Backup resumed = backUp(records);

        assertHas(resumed, records);
        assertThat(uploaded(resumed)).isLessThan(4 << 20);
    }

    @Test
    void retention_keeps_the_newest_backups_their_packs_and_foreign_files() throws Exception {
        repository.storage().put("notes/a", new byte[1]);
        backUp(records(1, 100, 1));
        List<Backup> kept = List.of(backUp(records(1, 100, 2)), backUp(records(1, 100, 3)), backUp(records(1, 100, 4)));

        repository.prune(kept.get(1), 2);

        assertThat(repository.all())
                .isEqualTo(kept)
                .allSatisfy(each -> assertThat(read(each)).hasSize(1));
        assertThat(packs()).hasSize(3);
        assertThat(home.resolve("safe/notes/a")).exists();
    }

    @Test
    void a_mostly_unused_pack_is_eventually_deleted() throws Exception {
        List<byte[]> records = records(10, 10_000, 1);
        backUp(records);
        backUp(records.subList(0, 2));

        repository.prune(backUp(records.subList(0, 2)), 1);

        assertHas(repository.find(""), records.subList(0, 2));
        assertThat(packs().stream().mapToLong(disk::size).sum()).isLessThan(30_000);
    }

    @Test
    void partial_backups_displace_no_complete_one() throws Exception {
        Backup complete = backUp(records(1, 100, 1));

        for (int i = 0; i < 2; i++) {
            repository.prune(backUp(_ -> Refusal.unless(false, REFUSED, "It is down.")), 1);
        }

        assertThat(repository.all()).map(Backup::kind).containsExactly(Backup.Kind.COMPLETE, Backup.Kind.PARTIAL);
        assertThat(repository.find("")).isEqualTo(complete);
        assertHas(complete, records(1, 100, 1));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void a_changed_truncated_or_missing_file_is_detected(boolean encrypted) throws Exception {
        if (encrypted) {
            encrypt();
        }
        Backup backup = backUp(records(5, 10_000, 1));
        for (Path file : List.of(packs().getFirst(), home.resolve("safe").resolve(backup.file()))) {
            byte[] intact = disk.read(file);
            byte[] changed = intact.clone();
            changed[changed.length / 2] ^= 1;
            for (byte[] damaged : List.of(changed, Arrays.copyOf(intact, intact.length - 1), new byte[0])) {
                disk.replace(file, damaged);
                assertThatThrownBy(() -> read(backup))
                        .hasMessageContainingAll("damaged", file.getFileName().toString());
            }
            disk.delete(file);
            assertThatThrownBy(() -> read(backup)).hasMessageContaining("damaged");
            disk.replace(file, intact);
        }
    }

    @Test
    void a_pack_that_was_found_damaged_is_not_reused() throws Exception {
        List<byte[]> records = records(5, 10_000, 1);
        Consumer<BackupSource.Records> content =
                out -> out.writeImmutable("a", section -> records.forEach(section::write));
        Backup first = backUp(content);
        byte[] changed = disk.read(packs().getFirst());
        changed[changed.length / 2] ^= 1;
        disk.replace(packs().getFirst(), changed);

        assertThatThrownBy(() -> read(first)).hasMessageContaining("damaged");

        assertHas(backUp(content), records);
        assertThat(repository.all()).filteredOn(repository::isKnownToBeDamaged).containsExactly(first);
    }

    @Test
    void a_damaged_manifest_keeps_all_packs_from_being_deleted() throws Exception {
        repository.storage().put(backUp(records(1, 100, 1)).file(), new byte[1]);
        Backup second = backUp(records(1, 100, 2));

        assertThatThrownBy(() -> repository.prune(second, 2)).hasMessageContaining("damaged");

        assertThat(packs()).hasSize(2);
    }

    @Test
    void with_a_key_an_unencrypted_backup_is_refused() throws Exception {
        backUp(records(1, 100, 1));
        Path key = Files.writeString(home.resolve("master.key"), "00".repeat(Encryption.KEY_BYTES));

        assertThatThrownBy(() -> repository.unlock(new MasterKeys(Optional.of(key), Optional.empty()), disk))
                .hasMessageContaining("not encrypted");
    }

    @Test
    void an_unencrypted_manifest_among_encrypted_backups_is_refused() throws Exception {
        Backup planted = backUp(records(1, 100, 1));
        encrypt();

        assertThatThrownBy(() -> read(planted)).hasMessageContaining("damaged");
    }

    @Test
    void a_destination_accepts_backups_of_only_one_cluster_and_data_key() {
        repository.claim(Bytes.utf8("old"));

        assertThatThrownBy(() -> repository.claim(Bytes.utf8("empty"))).hasMessageContaining("another cluster");
        repository.claim(Bytes.utf8("old"));
        encrypt();
        assertThatThrownBy(() -> repository.claim(Bytes.utf8("old"))).hasMessageContaining("encryption");
    }

    private MasterKeys masterKeys(String... digits) {
        Path file = home.resolve(String.join("", digits) + ".key");
        disk.replace(
                file,
                Bytes.utf8(Stream.of(digits)
                                .map(digit -> digit.repeat(2 * Encryption.KEY_BYTES))
                                .collect(Collectors.joining("\n")))
                        .array());
        return new MasterKeys(Optional.of(file), Optional.empty());
    }

    @Test
    void after_a_rotation_only_the_new_master_key_opens_the_earlier_backups() throws Exception {
        Repository locked = repository;
        Keyring keyring = Keyring.generate(masterKeys("1"), disk);
        locked.add(keyring);
        repository = locked.unlock(masterKeys("1"), disk);
        Backup backup = backUp(records(1, 100, 1));

        Keyring rotated = keyring.rotate(masterKeys("2", "1"), disk);
        locked.add(rotated);
        locked.retainOnly(rotated);

        assertThatThrownBy(() -> locked.unlock(masterKeys("1"), disk)).hasMessageContaining("master key");
        assertThatThrownBy(() -> locked.unlock(new MasterKeys(Optional.empty(), Optional.empty()), disk))
                .hasMessageContaining("pass --key-file");
        repository = locked.unlock(masterKeys("2"), disk);
        assertHas(backup, records(1, 100, 1));
    }

    @Test
    void a_damaged_keyring_is_reported_and_replaced_by_the_next_backup() {
        Keyring keyring = Keyring.generate(masterKeys("1"), disk);
        repository.add(keyring);
        disk.walk(home).stream()
                .filter(file -> file.toString().endsWith(keyring.masterKeyId()))
                .forEach(file -> disk.replace(file, new byte[3]));
        assertThatThrownBy(() -> repository.unlock(masterKeys("1"), disk)).hasMessageContaining("damaged");

        repository.add(keyring);

        assertThat(repository.unlock(masterKeys("1"), disk).isEncrypted()).isTrue();
    }

    @Test
    void a_missing_backup_is_named() {
        assertThatThrownBy(() -> repository.find("")).hasMessageContaining("no complete backup");
        assertThatThrownBy(() -> repository.find("monday")).hasMessage("There is no backup monday.");
    }
}
