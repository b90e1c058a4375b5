package meridian.files;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import meridian.base.Bytes;
import meridian.base.KeyRange;
import meridian.base.LruMap;
import meridian.base.Machine;
import meridian.component.BackupSource;
import meridian.files.FilesFixture.Machinery;
import meridian.files.maintenance.BucketMaintenance;
import meridian.files.meta.Bucket;
import meridian.files.meta.BucketExport;
import meridian.files.meta.BucketImport;
import meridian.files.meta.ObjectMetadata;
import meridian.files.meta.ObjectStore;
import meridian.files.meta.ObjectVersion;
import meridian.s3.ObjectName;
import meridian.s3.S3Error;
import meridian.server.streaming.Buffers;
import meridian.store.Operation;
import meridian.store.Transaction;
import org.junit.jupiter.api.Test;

/** Checks what the background jobs achieve without a full check, and how much metadata they read for it. */
class BackgroundWorkTest extends WithFiles {
    private static final int CHUNKED = 17_000;
    private static final int INLINE = 1000;

    private static ObjectName name(int number) {
        return new ObjectName("box", "k" + number);
    }

    private void put(int from, int to, int size, ObjectStore.Precondition condition) {
        files.objects()
                .meta()
                .map(IntStream.range(from, to).boxed(), number -> {
                    try {
                        return files.objects()
                                .put(
                                        name(number),
                                        new StorageFaultsTest.Given(Bytes.wrap(new byte[size]), () -> {}),
                                        ObjectMetadata.NONE,
                                        condition);
                    } catch (IOException e) {
                        throw new UncheckedIOException(e);
                    }
                })
                .forEach(_ -> {});
    }

    private void put(int from, int to, int size) {
        put(from, to, size, ObjectStore.Precondition.NONE);
    }

    private void passes(Duration grace) {
        files.nodes.subList(0, 3).forEach(node -> node.pass(grace));
    }

    private long reads(Runnable work) {
        files.reads.set(0);
        work.run();
        return files.reads.get();
    }

    private long readsToRepair(int number) {
        passes(Duration.ZERO);
        Machinery node = files.nodes.get(2);
        node.cut = true;
        put(number, number + 1, CHUNKED);
        node.cut = false;
        files.nodes.forEach(each -> each.losePower(() -> {}));
        return reads(() -> assertThat(node.pass(Duration.ZERO).restored()).isOne());
    }

    @Test
    void a_missed_chunk_is_repaired_after_a_restart_at_the_same_cost_with_ten_times_the_data() {
        put(0, 20, CHUNKED);
        long small = readsToRepair(1000);
        put(20, 200, CHUNKED);
        assertThat(readsToRepair(1001)).isEqualTo(small);
    }

    @Test
    void a_node_refills_lost_volumes_and_a_wiped_folder() {
        put(0, 20, CHUNKED);
        passes(Duration.ZERO);
        Machinery node = files.nodes.get(1);
        node.files().forEach(Machine.disk()::delete);
        assertThat(node.pass(Duration.ZERO).restored()).isEqualTo(20);
        node.losePower(() -> Machine.disk().delete(node.folder));
        assertThat(node.pass(Duration.ZERO).restored()).isEqualTo(20);
    }

    @Test
    void deleted_and_uncommitted_data_is_freed_after_the_grace_period() {
        put(0, 1, CHUNKED);
        passes(Duration.ZERO);
        files.objects().delete(name(0), "", ObjectStore.Precondition.NONE);
        assertThatThrownBy(() -> put(1, 2, CHUNKED, _ -> S3Error.PreconditionFailed.unless(false, "refused")))
                .hasMessageContaining("refused");
        passes(Duration.ofHours(1));
        assertThat(files.nodes.get(1).files()).isNotEmpty();
        passes(Duration.ZERO);
        assertThat(files.nodes).allMatch(node -> node.files().isEmpty());
    }

    private void afterDays(int days) {
        new BucketMaintenance(files.objects())
                .expireAndCount(files.objects().instant().plus(Duration.ofDays(days)));
    }

    @Test
    void usage_and_expiry_read_no_objects_until_they_are_due() {
        put(0, 150, 10);
        expireAfterFiveDays("first");
        afterDays(0);
        put(150, 300, 10);
        afterDays(0);
        assertThat(files.objects().buckets().get("box").usage()).isEqualTo(new Bucket.Usage(300, 3000));
        assertThat(reads(() -> afterDays(1))).isLessThan(30);

        afterDays(7);
        afterDays(7);
        assertThat(files.objects().buckets().get("box").usage()).isEqualTo(Bucket.Usage.NONE);
        assertThat(files.objects().meta().all(KeyRange.ALL).map(row -> row.key().toUtf8()))
                .containsExactly("b/box");
    }

    private void expireAfterFiveDays(String rule) {
        files.objects()
                .buckets()
                .change(
                        "box",
                        bucket -> bucket.with(
                                Bucket.LIFECYCLE,
                                "<LifecycleConfiguration><Rule><ID>" + rule
                                        + "</ID><Status>Enabled</Status><Expiration><Days>5</Days></Expiration></Rule></LifecycleConfiguration>"));
    }

    @Test
    void objects_expire_if_rules_return_while_their_index_is_being_deleted() {
        put(0, 3, 10);
        expireAfterFiveDays("first");
        afterDays(0);
        files.store
                .transact(Transaction.of(new Operation.Delete(KeyRange.prefix(Bytes.utf8("o/box/x/due/")), false)))
                .join();

        expireAfterFiveDays("second");
        afterDays(0);
        afterDays(7);

        assertThat(files.objects().find(name(0), "")).isEmpty();
    }

    @Test
    void many_copies_of_one_body_expire_in_one_pass() {
        put(0, 1, INLINE);
        IntStream.range(1, 200)
                .forEach(i -> files.objects()
                        .copy(name(0), "", name(i), ObjectVersion::labels, ObjectStore.Precondition.NONE));
        expireAfterFiveDays("all");
        // A slow commit makes the deletions overlap.
        files.beforeCommit = transaction -> CompletableFuture.supplyAsync(
                        () -> transaction, CompletableFuture.delayedExecutor(5, TimeUnit.MILLISECONDS))
                .join();

        assertThat(reads(() -> afterDays(7))).isLessThan(200 * 20);

        assertThat(files.objects().meta().all(KeyRange.prefix(Bytes.utf8("o/box/m/"))))
                .isEmpty();
    }

    @Test
    void a_node_that_returns_is_told_of_the_objects_that_were_written_without_it() {
        Machinery absent = files.nodes.get(2);
        files.members.remove(absent.id);
        put(0, 1, CHUNKED);
        files.members.put(absent.id, "r2");

        files.nodes.getFirst().pass(Duration.ZERO);

        assertThat(files.objects().blobs().lagging()).containsExactly(absent.id);
    }

    /** Skips the sections that it has seen, as a backup's destination does. */
    private record Incremental(Set<String> known, List<byte[]> records) implements BackupSource.Records {
        @Override
        public void write(byte[] record) {
            records.add(record);
        }

        @Override
        public void writeImmutable(String identity, Consumer<BackupSource.Records> content) {
            if (known.add(identity)) {
                content.accept(this);
            }
        }
    }

    @Test
    void a_backup_restores_all_objects_and_the_next_reads_only_the_changed_run_and_chunk() {
        put(0, 40, CHUNKED);
        put(40, 500, INLINE);
        put(500, 1000, 10);
        Bucket box = files.objects().buckets().get("box");
        Incremental backup = new Incremental(new HashSet<>(), new ArrayList<>());
        assertThat(new BucketExport(files.objects(), backup).write(box, List.of("")))
                .isEqualTo(1000);
        new BucketImport(files.objects(), "copy", backup.records.iterator()).run(_ -> true);
        afterDays(0);
        assertThat(files.objects().buckets().get("copy").usage())
                .isEqualTo(new Bucket.Usage(1000, 40L * CHUNKED + 460 * INLINE + 5000));

        backup.records.clear();
        put(20, 21, CHUNKED);
        new BucketExport(files.objects(), backup).write(box, List.of(""));
        assertThat(backup.records)
                .hasSizeLessThan(1600)
                .filteredOn(record -> record.length == CHUNKED)
                .hasSize(1);
    }

    @Test
    void the_error_for_a_missing_body_lacks_the_key_of_its_object() {
        put(7, 8, INLINE);
        files.objects().meta().update(txn -> txn.delete(KeyRange.prefix(Bytes.utf8("o/box/m/"))));
        // It remembers no run, since a real backup does not remember one that has failed.
        Incremental backup = new Incremental(Collections.newSetFromMap(new LruMap<>(0)), new ArrayList<>());
        BucketExport export = new BucketExport(files.objects(), backup);

        assertThatThrownBy(() -> export.write(files.objects().buckets().get("box"), List.of("")))
                .hasMessage("The body of an object in bucket \"box\" is missing.");
    }

    @Test
    void a_very_small_object_is_one_row_and_frees_the_body_that_it_replaces() {
        put(0, 1, INLINE);
        put(0, 1, 512);
        files.objects().copy(name(0), "", name(1), ObjectVersion::labels, ObjectStore.Precondition.NONE);
        files.objects().delete(name(0), "", ObjectStore.Precondition.NONE);
        afterDays(0);

        assertThat(files.objects().meta().all(KeyRange.ALL).map(row -> row.key().toUtf8()))
                .containsExactly("b/box", "o/box/k/k1");
        assertThat(Buffers.toArray(files.objects()
                        .read(files.objects().open(name(1), "", (_, _) -> new ObjectStore.Span(12, 512)))
                        .next()))
                .hasSize(500);
    }

    @Test
    void a_backup_reads_only_keys_until_an_older_version_is_deleted() {
        files.objects().buckets().change("box", bucket -> bucket.with(Bucket.VERSIONING, "Enabled"));
        put(0, 300, INLINE);
        String oldest = files.objects().get(name(7), "").id();
        put(7, 8, INLINE);
        Bucket box = files.objects().buckets().get("box");
        Incremental backup = new Incremental(new HashSet<>(), new ArrayList<>());
        Runnable export = () -> {
            backup.records.clear();
            new BucketExport(files.objects(), backup).write(box, List.of(""));
        };
        export.run();

        assertThat(reads(export)).isLessThan(350);
        assertThat(backup.records).hasSize(1);

        files.objects().delete(name(7), oldest, ObjectStore.Precondition.NONE);
        export.run();
        assertThat(backup.records).hasSizeGreaterThan(1);
    }
}
