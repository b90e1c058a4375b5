package meridian.files;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import meridian.access.AccessKey;
import meridian.base.Bytes;
import meridian.base.Machine;
import meridian.component.PendingRestore;
import meridian.terminal.ClusterCommands;
import meridian.testcluster.MemoryBackup;
import meridian.testcluster.TestCluster;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.CompletedPart;

@Tag("node")
@Timeout(120)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class BucketBackupTest {
    @AutoClose
    private final TestCluster cluster = TestCluster.ofSize(1)
            .with(ClusterCommands.REQUIRED)
            .with(new FilesComponent())
            .start();

    @AutoClose
    private final S3Client s3 = Sdk.client(cluster, AccessKey.OPEN);

    private void put(String bucket, String key, int size) {
        s3.putObject(
                b -> b.bucket(bucket).key(key).metadata(Map.of("size", "" + size)),
                RequestBody.fromBytes(FilesFixture.bytes(size, size)));
    }

    private List<?> content(String bucket) {
        var listing = s3.listObjectVersions(b -> b.bucket(bucket));
        return List.of(
                listing.versions(),
                listing.deleteMarkers(),
                listing.versions().stream()
                        .map(version -> s3.getObjectAsBytes(
                                b -> b.bucket(bucket).key(version.key()).versionId(version.versionId())))
                        .map(object -> List.of(
                                Arrays.hashCode(object.asByteArray()),
                                object.response().metadata()))
                        .toList());
    }

    @Test
    void a_bucket_whose_restore_has_failed_does_not_block_the_others() {
        s3.createBucket(b -> b.bucket("whole"));
        s3.createBucket(b -> b.bucket("partial"));
        cluster.stop();
        Machine.disk().replace(cluster.dataFolder(0).resolve(PendingRestore.FILE), new byte[0]);
        cluster.start();
        PendingRestore restore = cluster.node(0).restore();
        try {
            restore.limitTo(List.of("bucket partial"));

            put("whole", "key", 1);
            assertThatThrownBy(() -> put("partial", "key", 1)).hasMessageContaining(PendingRestore.MESSAGE);
        } finally {
            restore.finish();
        }
    }

    @Test
    void versions_markers_parts_and_locks_survive_also_a_repeated_restore() throws Exception {
        s3.createBucket(b -> b.bucket("docs").objectLockEnabledForBucket(true));
        IntStream.of(0, 100, 1000, 1_100_000).forEach(size -> put("docs", "a", size));
        s3.deleteObject(b -> b.bucket("docs").key("a"));
        String upload = s3.createMultipartUpload(
                        b -> b.bucket("docs").key("parts").objectLockLegalHoldStatus("ON"))
                .uploadId();
        String etag = s3.uploadPart(
                        b -> b.bucket("docs").key("parts").uploadId(upload).partNumber(3),
                        RequestBody.fromString("part"))
                .eTag();
        String held = s3.completeMultipartUpload(b -> b.bucket("docs")
                        .key("parts")
                        .uploadId(upload)
                        .multipartUpload(all -> all.parts(
                                CompletedPart.builder().partNumber(3).eTag(etag).build())))
                .versionId();
        MemoryBackup backup = new MemoryBackup("bucket").take(cluster.node(0));

        backup.restore(cluster.node(0), "docs", "docs-copy");
        backup.restore(cluster.node(0), "docs", "docs-copy");

        assertThat(content("docs-copy")).isEqualTo(content("docs"));
        Sdk.refused(
                "AccessDenied",
                () -> s3.deleteObject(b -> b.bucket("docs-copy").key("parts").versionId(held)));
    }

    @Test
    void an_object_that_is_overwritten_during_the_backup_is_in_it() throws Exception {
        s3.createBucket(b -> b.bucket("busy"));
        put("busy", "overwritten", 20_000);
        AtomicBoolean first = new AtomicBoolean(true);

        new MemoryBackup("bucket")
                .onRecord(record -> {
                    if (Bytes.wrap(record).toUtf8().contains("overwritten") && first.getAndSet(false)) {
                        put("busy", "overwritten", 30_000);
                    }
                })
                .take(cluster.node(0))
                .restore(cluster.node(0), "busy", "busy-copy");

        assertThat(first).isFalse();
        assertThat(content("busy-copy")).isEqualTo(content("busy"));
    }
}
