package meridian.files;

import static meridian.files.Sdk.refused;
import static meridian.testkit.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.function.Consumer;
import meridian.access.AccessKey;
import meridian.base.Machine;
import meridian.terminal.ClusterCommands;
import meridian.testcluster.TestCluster;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.CompletedPart;
import software.amazon.awssdk.services.s3.model.ObjectIdentifier;
import software.amazon.awssdk.services.s3.model.PutObjectRequest;

/** The user anna may write in the bucket "vault", which has Object Lock, and only create objects in "plain". */
@Tag("node")
@Timeout(120)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ObjectLockTest {
    private static final String VAULT = "vault";
    private static final String PLAIN = "plain";
    private static final RequestBody BODY = RequestBody.fromString("data");

    @AutoClose
    private final TestCluster cluster = TestCluster.ofSize(1)
            .with(ClusterCommands.REQUIRED)
            .with(new FilesComponent())
            .start();

    private final ClusterCommands commands = new ClusterCommands(cluster);
    private final Instant tomorrow = now().plus(Duration.ofDays(1)).truncatedTo(ChronoUnit.SECONDS);

    @AutoClose
    private final S3Client root;

    @AutoClose
    private final S3Client anna;

    ObjectLockTest() {
        commands.enableAccessControl("readwrite vault/ --prefix --on files", "write plain/ --prefix --on files-create");
        root = client("root");
        anna = client("anna");
        root.createBucket(b -> b.bucket(VAULT).objectLockEnabledForBucket(true));
        root.createBucket(b -> b.bucket(PLAIN));
    }

    private static Instant now() {
        return Instant.ofEpochMilli(Machine.clock().unixMillis());
    }

    private S3Client client(String user) {
        AccessKey key =
                AccessKey.of(commands.done("token create --user " + user).strip());
        return Sdk.client(cluster, key);
    }

    private String put(Consumer<PutObjectRequest.Builder> lock) {
        return anna.putObject(b -> lock.accept(b.bucket(VAULT).key("k")), BODY).versionId();
    }

    private static void delete(S3Client user, String version, boolean bypass) {
        user.deleteObject(b -> b.bucket(VAULT).key("k").versionId(version).bypassGovernanceRetention(bypass));
    }

    private static void retain(S3Client user, String version, String mode, Instant until) {
        user.putObjectRetention(b -> b.bucket(VAULT)
                .key("k")
                .versionId(version)
                .bypassGovernanceRetention(true)
                .retention(r -> r.mode(mode).retainUntilDate(until)));
    }

    @Test
    void in_compliance_mode_even_root_can_only_extend() {
        String version = put(b -> b.objectLockMode("COMPLIANCE").objectLockRetainUntilDate(tomorrow));

        refused("AccessDenied", () -> delete(root, version, true));
        refused("AccessDenied", () -> retain(root, version, "COMPLIANCE", tomorrow.minusSeconds(1)));
        refused("AccessDenied", () -> retain(root, version, "GOVERNANCE", tomorrow));
        assertThat(root.deleteObjects(b -> b.bucket(VAULT)
                                .delete(d -> d.objects(ObjectIdentifier.builder()
                                        .key("k")
                                        .versionId(version)
                                        .build())))
                        .errors())
                .hasSize(1);
        retain(anna, version, "COMPLIANCE", tomorrow.plusSeconds(1));
        assertThat(anna.getObjectRetention(b -> b.bucket(VAULT).key("k").versionId(version))
                        .retention()
                        .retainUntilDate())
                .isEqualTo(tomorrow.plusSeconds(1));
    }

    @Test
    void governance_mode_yields_only_to_an_admin_who_asks_for_it() {
        String version = put(b -> b.objectLockMode("GOVERNANCE").objectLockRetainUntilDate(tomorrow));

        refused("AccessDenied", () -> delete(anna, version, true));
        refused("AccessDenied", () -> delete(root, version, false));
        delete(root, version, true);
    }

    @Test
    void a_legal_hold_lasts_until_an_admin_removes_it() {
        String version = put(b -> b.objectLockLegalHoldStatus("ON"));
        Consumer<S3Client> release = user -> user.putObjectLegalHold(
                b -> b.bucket(VAULT).key("k").versionId(version).legalHold(hold -> hold.status("OFF")));

        refused("AccessDenied", () -> delete(root, version, true));
        refused("AccessDenied", () -> release.accept(anna));
        release.accept(root);
        delete(anna, version, false);
    }

    @Test
    @Tag("long")
    void a_retention_ends() {
        Instant until = now().plusSeconds(5);
        String version = put(b -> b.objectLockMode("COMPLIANCE").objectLockRetainUntilDate(until));

        await(true, () -> now().isAfter(until.plusSeconds(1)));

        delete(anna, version, false);
    }

    @Test
    void a_copy_gets_the_default_retention_and_not_the_lock_of_its_source() {
        put(b -> b.objectLockLegalHoldStatus("ON"));
        root.createBucket(b -> b.bucket("defaults").objectLockEnabledForBucket(true));
        root.putObjectLockConfiguration(b -> b.bucket("defaults")
                .objectLockConfiguration(c -> c.objectLockEnabled("Enabled")
                        .rule(r -> r.defaultRetention(d -> d.mode("GOVERNANCE").days(2)))));

        root.copyObject(b -> b.sourceBucket(VAULT)
                .sourceKey("k")
                .destinationBucket("defaults")
                .destinationKey("k"));

        var copy = root.headObject(b -> b.bucket("defaults").key("k"));
        assertThat(copy.objectLockRetainUntilDate())
                .isBetween(tomorrow.plus(Duration.ofHours(23)), tomorrow.plus(Duration.ofHours(25)));
        assertThat(copy.objectLockLegalHoldStatus()).isNull();
    }

    @Test
    void a_lock_needs_versioning_for_good() {
        refused(
                "InvalidRequest",
                () -> root.putObject(b -> b.bucket(PLAIN).key("held").objectLockLegalHoldStatus("ON"), BODY));
        refused(
                "InvalidBucketState",
                () -> root.putObjectLockConfiguration(
                        b -> b.bucket(PLAIN).objectLockConfiguration(c -> c.objectLockEnabled("Enabled"))));
        refused(
                "InvalidBucketState",
                () -> root.putBucketVersioning(
                        b -> b.bucket(VAULT).versioningConfiguration(c -> c.status("Suspended"))));
    }

    @Test
    void the_permission_to_create_does_not_cover_the_uploads_of_other_users() {
        String id =
                root.createMultipartUpload(b -> b.bucket(PLAIN).key("other")).uploadId();

        refused(
                "AccessDenied",
                () -> anna.uploadPart(
                        b -> b.bucket(PLAIN).key("other").uploadId(id).partNumber(1), BODY));
        refused(
                "AccessDenied",
                () -> anna.abortMultipartUpload(
                        b -> b.bucket(PLAIN).key("other").uploadId(id)));
    }

    @Test
    void the_permission_to_create_neither_replaces_nor_deletes() {
        Runnable multipart = () -> {
            String id =
                    anna.createMultipartUpload(b -> b.bucket(PLAIN).key("k")).uploadId();
            String etag = anna.uploadPart(
                            b -> b.bucket(PLAIN).key("k").uploadId(id).partNumber(1), BODY)
                    .eTag();
            anna.completeMultipartUpload(b -> b.bucket(PLAIN)
                    .key("k")
                    .uploadId(id)
                    .multipartUpload(m -> m.parts(
                            CompletedPart.builder().partNumber(1).eTag(etag).build())));
        };
        put(_ -> {});
        multipart.run();

        refused("AccessDenied", multipart::run);
        refused("AccessDenied", () -> anna.putObject(b -> b.bucket(PLAIN).key("k"), BODY));
        refused(
                "AccessDenied",
                () -> anna.copyObject(b -> b.sourceBucket(VAULT)
                        .sourceKey("k")
                        .destinationBucket(PLAIN)
                        .destinationKey("k")));
        refused("AccessDenied", () -> anna.deleteObject(b -> b.bucket(PLAIN).key("k")));
        refused(
                "AccessDenied",
                () -> anna.deleteObjectTagging(b -> b.bucket(PLAIN).key("k")));
    }
}
