package meridian.files;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Arrays;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.function.Consumer;
import meridian.access.AccessKey;
import meridian.base.Bytes;
import meridian.base.Hashes;
import meridian.component.ObjectSource;
import meridian.terminal.ClusterCommands;
import meridian.testcluster.MemoryBackup;
import meridian.testcluster.TestCluster;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.CompletedPart;
import software.amazon.awssdk.services.s3.model.GetObjectRequest;
import software.amazon.awssdk.services.s3.model.ServerSideEncryption;

/** SSE-S3 and SSE-C with AWS's SDK, in a cluster with a master key. */
@Tag("node")
@Tag("smoke")
@Timeout(120)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class EncryptedObjectsTest {
    private static final String BOX = "box";
    private static final String AES = "AES256";
    private static final CustomerKey KEY = new CustomerKey(1);
    private static final CustomerKey OTHER = new CustomerKey(2);
    private static final byte[] SMALL = FilesFixture.bytes(100, 3);

    @AutoClose
    private final TestCluster cluster = TestCluster.ofSize(1)
            .with(ClusterCommands.REQUIRED)
            .with(new FilesComponent())
            .encrypted()
            .start();

    @AutoClose
    private final S3Client s3 = Sdk.client(cluster, AccessKey.OPEN);

    private record CustomerKey(int seed) {
        String text() {
            return Base64.getEncoder().encodeToString(FilesFixture.bytes(32, seed));
        }

        String md5() {
            return Base64.getEncoder().encodeToString(Hashes.md5().digest(FilesFixture.bytes(32, seed)));
        }
    }

    EncryptedObjectsTest() {
        s3.createBucket(b -> b.bucket(BOX));
    }

    private String put(String name, CustomerKey key) {
        return s3.putObject(
                        b -> b.bucket(BOX)
                                .key(name)
                                .sseCustomerAlgorithm(AES)
                                .sseCustomerKey(key.text())
                                .sseCustomerKeyMD5(key.md5()),
                        RequestBody.fromBytes(SMALL))
                .eTag();
    }

    private byte[] get(String name, Consumer<GetObjectRequest.Builder> more) {
        return s3.getObjectAsBytes(b -> more.accept(b.bucket(BOX).key(name))).asByteArray();
    }

    private byte[] get(String name, CustomerKey key) {
        return get(
                name,
                b -> b.sseCustomerAlgorithm(AES).sseCustomerKey(key.text()).sseCustomerKeyMD5(key.md5()));
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 16_385, 65_536, 65_537, 1_048_064, 1 << 20, 1_100_000})
    void objects_and_ranges_are_read_back_across_segments_and_chunks(int size) {
        byte[] body = FilesFixture.bytes(size, size);

        assertThat(s3.putObject(b -> b.bucket(BOX).key("sized").serverSideEncryption(AES), RequestBody.fromBytes(body))
                        .serverSideEncryption())
                .isEqualTo(ServerSideEncryption.AES256);

        assertThat(get("sized", _ -> {})).isEqualTo(body);
        for (int from : new int[] {0, size / 2, size - 1}) {
            assertThat(get("sized", b -> b.range("bytes=" + from + "-" + (from + 65_535))))
                    .isEqualTo(Arrays.copyOfRange(body, from, Math.min(size, from + 65_536)));
        }
    }

    @Test
    void the_bucket_reports_its_default_and_kms_is_refused() {
        assertThat(s3.getBucketEncryption(b -> b.bucket(BOX))
                        .serverSideEncryptionConfiguration()
                        .rules()
                        .getFirst()
                        .applyServerSideEncryptionByDefault()
                        .sseAlgorithmAsString())
                .isEqualTo(AES);
        Sdk.refused(
                "NotImplemented",
                () -> s3.putObject(b -> b.bucket(BOX).key("kms").serverSideEncryption("aws:kms"), RequestBody.empty()));
    }

    @Test
    void only_the_customer_key_reads_or_copies_its_object() {
        String etag = put("secret", KEY);

        assertThat(get("secret", KEY)).isEqualTo(SMALL);
        assertThat(etag).doesNotContain(HexFormat.of().formatHex(Hashes.md5().digest(SMALL)));
        Sdk.refused("AccessDenied", () -> get("secret", OTHER));
        Sdk.refused("InvalidRequest", () -> get("secret", _ -> {}));
        Sdk.refused(
                "InvalidRequest",
                () -> s3.copyObject(b -> b.sourceBucket(BOX)
                        .sourceKey("secret")
                        .destinationBucket(BOX)
                        .destinationKey("copy")));
        assertThat(cluster.node(0).services().use(ObjectSource.class).find(BOX, "secret"))
                .isEmpty();
    }

    @Test
    void a_copy_changes_or_removes_the_customer_key() {
        put("rotated", KEY);

        s3.copyObject(b -> b.sourceBucket(BOX)
                .sourceKey("rotated")
                .destinationBucket(BOX)
                .destinationKey("rotated")
                .copySourceSSECustomerAlgorithm(AES)
                .copySourceSSECustomerKey(KEY.text())
                .copySourceSSECustomerKeyMD5(KEY.md5())
                .sseCustomerAlgorithm(AES)
                .sseCustomerKey(OTHER.text())
                .sseCustomerKeyMD5(OTHER.md5()));
        s3.copyObject(b -> b.sourceBucket(BOX)
                .sourceKey("rotated")
                .destinationBucket(BOX)
                .destinationKey("open")
                .copySourceSSECustomerAlgorithm(AES)
                .copySourceSSECustomerKey(OTHER.text())
                .copySourceSSECustomerKeyMD5(OTHER.md5()));

        Sdk.refused("AccessDenied", () -> get("rotated", KEY));
        assertThat(get("open", _ -> {})).isEqualTo(SMALL);
    }

    @Test
    void each_part_needs_the_key_of_its_upload() {
        byte[] first = FilesFixture.bytes((5 << 20) + 7, 4);
        String id = s3.createMultipartUpload(b -> b.bucket(BOX)
                        .key("parts")
                        .sseCustomerAlgorithm(AES)
                        .sseCustomerKey(KEY.text())
                        .sseCustomerKeyMD5(KEY.md5()))
                .uploadId();

        Sdk.refused("AccessDenied", () -> part(id, 1, SMALL, OTHER));
        List<CompletedPart> parts = List.of(part(id, 1, first, KEY), part(id, 2, SMALL, KEY));
        s3.completeMultipartUpload(
                b -> b.bucket(BOX).key("parts").uploadId(id).multipartUpload(upload -> upload.parts(parts)));

        assertThat(get("parts", KEY))
                .isEqualTo(Bytes.wrap(first).concat(Bytes.wrap(SMALL)).array());
    }

    @Test
    void a_restored_object_still_needs_its_customer_key() throws Exception {
        put("kept", KEY);

        new MemoryBackup("bucket").take(cluster.node(0)).restore(cluster.node(0), BOX, "restored");

        Sdk.refused("InvalidRequest", () -> get("kept", b -> b.bucket("restored")));
        assertThat(get(
                        "kept",
                        b -> b.bucket("restored")
                                .sseCustomerAlgorithm(AES)
                                .sseCustomerKey(KEY.text())
                                .sseCustomerKeyMD5(KEY.md5())))
                .isEqualTo(SMALL);
    }

    private CompletedPart part(String upload, int number, byte[] body, CustomerKey key) {
        String etag = s3.uploadPart(
                        b -> b.bucket(BOX)
                                .key("parts")
                                .uploadId(upload)
                                .partNumber(number)
                                .sseCustomerAlgorithm(AES)
                                .sseCustomerKey(key.text())
                                .sseCustomerKeyMD5(key.md5()),
                        RequestBody.fromBytes(body))
                .eTag();
        return CompletedPart.builder().partNumber(number).eTag(etag).build();
    }
}
