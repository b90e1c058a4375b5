package meridian.kafka.repair;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import meridian.base.Disk;
import meridian.base.Machine;
import meridian.kafka.repair.LogScan.Flaw;
import meridian.kafka.repair.LogScan.Recorded;
import meridian.kafka.repair.MetadataCheck.Mark;
import meridian.server.Refusal;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The log has the offsets 0 to 2 in one segment, and 3 to 5 in another. Each message is a batch. */
class LogFolderTest {
    private static final Disk DISK = Machine.disk();
    private static final int EPOCH = 2;
    private static final int BATCH_BYTES = batch(0, 1).length;
    private static final Recorded NOTHING = new Recorded(0, 0, true);
    private static final Recorded ALL = new Recorded(0, 6, true);

    @TempDir
    private Path home;

    private LogFolder folder;
    private Path closed;
    private Path active;

    @BeforeEach
    void write() {
        folder = new LogFolder(DISK, home.resolve(MetadataCheck.PARTITION.toString()));
        closed = segment(0, 0, 1, 2);
        active = segment(3, 3, 4, 5);
        DISK.replace(folder.path().resolve(LogFolder.EPOCHS), "0\n1\n2 0\n".getBytes(StandardCharsets.UTF_8));
    }

    private static byte[] batch(long offset, int bytes) {
        ByteBuffer buffer = MemoryRecords.withRecords(
                        offset, Compression.NONE, EPOCH, new SimpleRecord(1, new byte[bytes]))
                .buffer();
        byte[] batch = new byte[buffer.remaining()];
        buffer.get(batch);
        return batch;
    }

    private Path segment(long base, long... offsets) {
        DISK.createFolders(folder.path());
        try (Disk.Appender file = DISK.create(folder.file(base, LogFolder.LOG))) {
            for (long offset : offsets) {
                file.write(batch(offset, 1));
            }
        }
        return folder.file(base, LogFolder.LOG);
    }

    private static void flip(Path file, int bit) {
        byte[] one = DISK.read(file, bit / Byte.SIZE, 1);
        one[0] = (byte) (one[0] ^ (1 << (bit % Byte.SIZE)));
        DISK.overwrite(file, bit / Byte.SIZE, one);
    }

    private LogScan scan() {
        return new LogReader(folder, folder.latestEpoch(), _ -> {}).from(0);
    }

    private Optional<Flaw> damage(Recorded recorded) {
        return scan().damage(recorded);
    }

    private List<String> setAside() {
        return DISK.list(folder.path()).stream()
                .map(file -> String.valueOf(file.getFileName()))
                .filter(name -> name.endsWith(".damaged"))
                .toList();
    }

    /** The exception is a lower leader epoch in the log's first batch, which nothing contradicts. */
    @Test
    void every_flipped_bit_is_found_at_or_before_its_batch() {
        assertThat(damage(ALL)).isEmpty();
        int lowersFirstEpoch = 15 * Byte.SIZE + 1;
        for (long segment : List.of(0L, 3L)) {
            Path file = folder.file(segment, LogFolder.LOG);
            for (int bit = 0; bit < 3 * BATCH_BYTES * Byte.SIZE; bit++) {
                flip(file, bit);
                if (segment > 0 || bit != lowersFirstEpoch) {
                    Optional<Flaw> flaw = damage(ALL);
                    assertThat(flaw.map(Flaw::segment)).as("bit %d", bit).contains(segment);
                    assertThat(flaw.orElseThrow().position()).as("bit %d", bit).isLessThanOrEqualTo(bit / Byte.SIZE);
                }
                flip(file, bit);
            }
        }
    }

    @Test
    void a_torn_last_batch_is_damage_only_if_it_was_on_disk() {
        DISK.truncate(active, 3L * BATCH_BYTES - 1);
        assertThat(damage(new Recorded(5, 5, true))).isEmpty();
        assertThat(damage(new Recorded(5, 6, false))).isEmpty();
        assertThat(damage(new Recorded(5, 6, true))).isPresent();
        assertThat(damage(new Recorded(6, 0, false))).isPresent();
    }

    @Test
    void an_unreadable_batch_before_a_valid_one_is_damage_unless_the_topic_has_no_fsync() {
        flip(active, 40 * Byte.SIZE);
        assertThat(damage(NOTHING)).isPresent();
        assertThat(damage(new Recorded(0, 0, false))).isEmpty();
    }

    @Test
    void the_gaps_of_a_compacted_or_restored_log_are_no_damage() {
        segment(0, 1);
        segment(3, 5, 9, 10);
        assertThat(damage(NOTHING)).isEmpty();
        segment(3, 5, 10);
        assertThat(damage(new Recorded(0, 11, true))).isEmpty();
    }

    @Test
    void a_batch_may_be_larger_than_the_buffer() {
        try (Disk.Appender file = DISK.append(active)) {
            file.write(batch(6, 1 << 20));
            file.write(batch(7, 1));
        }
        assertThat(scan()).isEqualTo(new LogScan(8, null, null));
    }

    @Test
    void the_time_index_reveals_a_closed_segment_that_lacks_whole_batches() {
        DISK.replace(
                folder.file(0, LogFolder.TIME_INDEX),
                ByteBuffer.allocate(12).putLong(1).putInt(2).array());
        assertThat(damage(NOTHING)).isEmpty();
        DISK.truncate(closed, BATCH_BYTES);
        assertThat(damage(NOTHING)).isPresent();
    }

    @Test
    void an_index_reveals_a_deleted_segment_unless_kafka_is_deleting_it() {
        DISK.replace(folder.file(0, LogFolder.INDEX), new byte[0]);
        DISK.rename(closed, folder.file(0, ".log.deleted"));
        assertThat(damage(ALL)).isEmpty();
        DISK.delete(folder.file(0, ".log.deleted"));
        assertThat(damage(ALL)).isPresent();
    }

    @Test
    void a_cut_keeps_the_valid_beginning_and_at_most_two_sets_of_damaged_files() {
        for (int i = 0; i < 3; i++) {
            write();
            flip(closed, (2 * BATCH_BYTES + 40) * Byte.SIZE);
            folder.cutAt(damage(ALL).orElseThrow());
            assertThat(scan()).isEqualTo(new LogScan(2, null, null));
        }
        assertThat(setAside()).hasSize(4);
        folder.save(new Damage(Damage.State.LOST, Damage.NO_SEGMENT, 6, EPOCH, 0));
        assertThat(setAside()).hasSize(4);
        folder.save(new Damage(Damage.State.REPAIRED, Damage.NO_SEGMENT, 6, EPOCH, 0));
        assertThat(setAside()).isEmpty();
    }

    @Test
    void the_scrubber_ignores_a_batch_that_is_being_appended() {
        DISK.truncate(active, 3L * BATCH_BYTES - 1);
        assertThat(Scrubber.findFlaw(folder, 5, false)).isEmpty();
        assertThat(Scrubber.findFlaw(folder, 6, false)).isPresent();
    }

    @Test
    void a_topic_id_with_one_wrong_character_is_not_that_of_another_topic() {
        String id = "pXlDJYtMM42f_V_VfTJZxg";
        assertThat(StartCheck.isOfOtherTopic(LogFolder.topicIdText("qXlDJYtMM42f_V_VfTJZxg"), id))
                .isFalse();
        assertThat(StartCheck.isOfOtherTopic("", id)).isFalse();
        assertThat(StartCheck.isOfOtherTopic(LogFolder.topicIdText("itplfmBRROi3v2TeIMJCJA"), id))
                .isTrue();
    }

    @Test
    void a_metadata_log_that_is_shorter_than_it_was_is_replaced_only_while_the_others_have_a_leader() {
        MetadataCheck check = new MetadataCheck(DISK, home);
        assertThat(check.run(new Mark("", 6, false), () -> false, 0)).isEmpty();

        assertThatThrownBy(() -> check.run(new Mark("", 7, false), () -> false, 0))
                .isInstanceOf(Refusal.class)
                .hasMessageContaining("ends at offset 6 instead of 7");
        assertThat(scan().end()).isEqualTo(6);

        assertThat(check.run(new Mark("", 7, false), () -> true, 0)).isPresent();
        assertThat(folder.segments()).isEmpty();
        assertThat(setAside()).hasSize(3);
    }

    @Test
    void after_the_loss_is_accepted_a_controller_starts_with_the_valid_part_of_its_metadata_log() {
        flip(active, 40 * Byte.SIZE);
        new MetadataCheck(DISK, home).run(new Mark("", 6, true), () -> false, 0);
        assertThat(scan()).isEqualTo(new LogScan(3, null, null));
    }
}
