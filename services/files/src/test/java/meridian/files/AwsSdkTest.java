package meridian.files;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Gatherers;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import meridian.base.Machine;
import meridian.files.maintenance.BucketMaintenance;
import meridian.store.Outbox;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.StaticCredentialsProvider;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.s3.S3AsyncClient;
import software.amazon.awssdk.services.s3.S3BaseClientBuilder;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.CommonPrefix;
import software.amazon.awssdk.services.s3.model.CompletedPart;
import software.amazon.awssdk.services.s3.model.LifecycleRule;
import software.amazon.awssdk.services.s3.model.ObjectIdentifier;
import software.amazon.awssdk.services.s3.model.S3Exception;
import software.amazon.awssdk.services.s3.model.S3Object;
import software.amazon.awssdk.services.s3.model.Tag;
import software.amazon.awssdk.services.s3.model.TopicConfiguration;
import software.amazon.awssdk.transfer.s3.S3TransferManager;

/** The AWS SDK for Java with its defaults. It checks checksums itself. */
class AwsSdkTest extends WithFiles {
    private static final String BOX = "box";

    @SuppressWarnings("NullAway.Init") // Set by a JUnit callback.
    private S3Client s3;

    private <B extends S3BaseClientBuilder<B, ?>> B here(B builder) {
        return builder.endpointOverride(files.endpoint)
                .region(Region.EU_CENTRAL_1)
                .credentialsProvider(
                        StaticCredentialsProvider.create(AwsBasicCredentials.create("meridian", "meridian")));
    }

    @BeforeEach
    void connect() {
        s3 = here(S3Client.builder()).build();
    }

    @AfterEach
    void disconnect() {
        s3.close();
    }

    private String put(String key, String text) {
        return s3.putObject(b -> b.bucket(BOX).key(key), RequestBody.fromString(text))
                .versionId();
    }

    private String get(String key) {
        return s3.getObjectAsBytes(b -> b.bucket(BOX).key(key)).asUtf8String();
    }

    @Test
    void lifecycle_rules_skip_a_locked_version() {
        s3.putBucketVersioning(b -> b.bucket(BOX).versioningConfiguration(c -> c.status("Enabled")));
        s3.putObjectLockConfiguration(b -> b.bucket(BOX).objectLockConfiguration(c -> c.objectLockEnabled("Enabled")));
        s3.putBucketLifecycleConfiguration(b -> b.bucket(BOX)
                .lifecycleConfiguration(c -> c.rules(List.of(LifecycleRule.builder()
                        .status("Enabled")
                        .filter(f -> f.prefix(""))
                        .noncurrentVersionExpiration(n -> n.noncurrentDays(1))
                        .build()))));
        List<String> versions = List.of(put("k", "held"), put("k", "expires"), put("k", "current"));
        s3.putObjectLegalHold(
                b -> b.bucket(BOX).key("k").versionId(versions.getFirst()).legalHold(hold -> hold.status("ON")));

        new BucketMaintenance(files.objects())
                .expireAndCount(files.objects().instant().plus(Duration.ofDays(3)));

        assertThat(s3.listObjectVersions(b -> b.bucket(BOX)).versions())
                .map(each -> each.versionId())
                .containsOnly(versions.getFirst(), versions.getLast());
    }

    private static void refused(int status, ThrowingCallable call) {
        assertThatThrownBy(call)
                .isInstanceOfSatisfying(
                        S3Exception.class,
                        e -> assertThat(e.statusCode()).as(e.toString()).isEqualTo(status));
    }

    @ParameterizedTest
    @CsvSource({"CRC32, FULL_OBJECT", "CRC32C, FULL_OBJECT", "SHA1, COMPOSITE", "SHA256, COMPOSITE"})
    void checksums_are_kept_for_objects_and_parts(String algorithm, String type) {
        byte[] bytes = FilesFixture.bytes(PART + 777, 1);
        String field = "Checksum" + algorithm;
        var whole = s3.putObject(
                        b -> b.bucket(BOX).key("one").checksumAlgorithm(algorithm), RequestBody.fromBytes(bytes))
                .getValueForField(field, String.class);
        assertThat(s3.getObjectAsBytes(b -> b.bucket(BOX).key("one").checksumMode("ENABLED"))
                        .response()
                        .getValueForField(field, String.class))
                .isPresent()
                .isEqualTo(whole);
        String id = s3.createMultipartUpload(b ->
                        b.bucket(BOX).key("two").checksumAlgorithm(algorithm).checksumType(type))
                .uploadId();
        s3.uploadPartCopy(b -> b.destinationBucket(BOX)
                .destinationKey("two")
                .uploadId(id)
                .partNumber(1)
                .sourceBucket(BOX)
                .sourceKey("one")
                .copySourceRange("bytes=0-" + (PART - 1)));
        s3.uploadPart(
                b -> b.bucket(BOX).key("two").uploadId(id).partNumber(2).checksumAlgorithm(algorithm),
                RequestBody.fromBytes(Arrays.copyOfRange(bytes, PART, bytes.length)));
        List<CompletedPart> parts =
                s3.listPartsPaginator(b -> b.bucket(BOX).key("two").uploadId(id).maxParts(1)).parts().stream()
                        .map(part -> CompletedPart.builder()
                                .partNumber(part.partNumber())
                                .eTag(part.eTag())
                                .build())
                        .toList();
        refused(404, () -> get("two"));
        for (int again = 0; again < 2; again++) {
            assertThat(s3.completeMultipartUpload(
                                    b -> b.bucket(BOX).key("two").uploadId(id).multipartUpload(m -> m.parts(parts)))
                            .getValueForField(field, String.class)
                            .orElseThrow())
                    .endsWith(type.equals("COMPOSITE") ? "-2" : whole.orElseThrow());
        }
        assertThat(s3.getObjectAsBytes(
                                b -> b.bucket(BOX).key("two").range("bytes=" + (PART - 70_000) + "-" + (PART + 9)))
                        .asByteArray())
                .isEqualTo(Arrays.copyOfRange(bytes, PART - 70_000, PART + 10));
        assertThat(s3.getObjectAsBytes(
                                b -> b.bucket(BOX).key("two").partNumber(2).checksumMode("ENABLED"))
                        .asByteArray())
                .hasSize(777);
        assertThat(s3.getObjectAttributes(b -> b.bucket(BOX).key("two").objectAttributesWithStrings("ObjectParts"))
                        .objectParts()
                        .totalPartsCount())
                .isEqualTo(2);
        refused(404, () -> s3.abortMultipartUpload(b -> b.bucket(BOX).key("two").uploadId(id)));
    }

    @Test
    void the_transfer_manager_uploads_copies_and_downloads_in_parts() throws IOException {
        Path up = Files.write(folder.resolve("up"), FilesFixture.bytes(20 << 20, 2));
        try (S3AsyncClient client =
                        here(S3AsyncClient.builder()).multipartEnabled(true).build();
                S3TransferManager manager =
                        S3TransferManager.builder().s3Client(client).build()) {
            assertThat(manager.uploadFile(b -> b.source(up)
                                    .putObjectRequest(p -> p.bucket(BOX).key("a")))
                            .completionFuture()
                            .join()
                            .response()
                            .eTag())
                    .endsWith("-3\"");
            manager.copy(b -> b.copyObjectRequest(c -> c.sourceBucket(BOX)
                            .sourceKey("a")
                            .destinationBucket(BOX)
                            .destinationKey("b")))
                    .completionFuture()
                    .join();
            manager.downloadFile(b -> b.destination(folder.resolve("down"))
                            .getObjectRequest(g -> g.bucket(BOX).key("b")))
                    .completionFuture()
                    .join();
        }
        assertThat(Files.mismatch(up, folder.resolve("down"))).isNegative();
    }

    @Test
    void lists_are_in_byte_order_for_any_page_size() {
        List<String> keys = List.of("a", "a b+c%", "a/", "a//x", "a/1", "a/2/<&>", "a0", "b/../1", "ｚ", "😀");
        keys.reversed().forEach(key -> put(key, key));
        for (int page : List.of(1, 3, 1000)) {
            assertThat(s3.listObjectsV2Paginator(
                                    b -> b.bucket(BOX).maxKeys(page).encodingType("url"))
                            .contents())
                    .extracting(S3Object::key)
                    .isEqualTo(keys);
            var folders = s3.listObjectsV2Paginator(
                    b -> b.bucket(BOX).maxKeys(page).prefix("a").delimiter("/"));
            assertThat(folders.contents()).extracting(S3Object::key).containsExactly("a", "a b+c%", "a0");
            assertThat(folders.commonPrefixes())
                    .extracting(CommonPrefix::prefix)
                    .containsExactly("a/");
        }
        assertThat(s3.listObjects(b -> b.bucket(BOX).delimiter("/").marker("a/").maxKeys(2))
                        .nextMarker())
                .isEqualTo("b/");
        assertThat(keys).allMatch(key -> get(key).equals(key));
        refused(409, () -> s3.deleteBucket(b -> b.bucket(BOX)));
        assertThat(s3.deleteObjects(b -> b.bucket(BOX)
                                .delete(d -> d.objects(keys.stream()
                                        .map(key -> ObjectIdentifier.builder()
                                                .key(key)
                                                .build())
                                        .toList())))
                        .deleted())
                .hasSameSizeAs(keys);
        s3.deleteBucket(b -> b.bucket(BOX));
        s3.createBucket(b -> b.bucket("other"));
        assertThat(s3.listBuckets().buckets())
                .singleElement()
                .matches(bucket -> bucket.name().equals("other"));
    }

    @Test
    void one_of_concurrent_creates_of_a_key_wins() {
        assertThat(IntStream.range(0, 12).boxed().gather(Gatherers.mapConcurrent(12, i -> {
                    try {
                        return s3.putObject(
                                        b -> b.bucket(BOX).key("k").ifNoneMatch("*"), RequestBody.fromString("v" + i))
                                .sdkHttpResponse()
                                .statusCode();
                    } catch (S3Exception e) {
                        return e.statusCode();
                    }
                })))
                .containsOnly(200, 412)
                .containsOnlyOnce(200);
        var head = s3.headObject(b -> b.bucket(BOX).key("k"));
        refused(304, () -> s3.getObjectAsBytes(b -> b.bucket(BOX).key("k").ifNoneMatch(head.eTag())));
        refused(304, () -> s3.getObjectAsBytes(b -> b.bucket(BOX).key("k").ifModifiedSince(head.lastModified())));
        refused(416, () -> s3.getObjectAsBytes(b -> b.bucket(BOX).key("k").range("bytes=9-")));
        s3.putObject(b -> b.bucket(BOX).key("k").ifMatch(head.eTag()), RequestBody.empty());
        refused(412, () -> s3.deleteObject(b -> b.bucket(BOX).key("k").ifMatch(head.eTag())));
        refused(
                501,
                () -> s3.putObject(
                        b -> b.bucket(BOX).key("k").serverSideEncryption("AES256"), RequestBody.fromString("v")));
        refused(501, () -> s3.deleteBucketReplication(b -> b.bucket(BOX)));
        assertThat(get("k")).isEmpty();
    }

    @Test
    void versions_and_markers_stay_until_a_lifecycle_rule_expires_them() {
        put("t/k", "0");
        s3.putBucketVersioning(b -> b.bucket(BOX).versioningConfiguration(v -> v.status("Enabled")));
        String first = put("t/k", "1");
        String kept = put("z", "z");
        String marker = s3.deleteObject(b -> b.bucket(BOX).key("t/k")).versionId();
        refused(404, () -> get("t/k"));
        assertThat(s3.listObjectsV2(b -> b.bucket(BOX).delimiter("/")).commonPrefixes())
                .isEmpty();
        var all = s3.listObjectVersionsPaginator(b -> b.bucket(BOX).maxKeys(1));
        assertThat(all.versions().stream().map(each -> each.versionId())).containsExactly(first, "null", kept);
        s3.deleteObject(b -> b.bucket(BOX).key("t/k").versionId(marker));
        List.of("t/u", "t/u", "u")
                .forEach(key -> s3.createMultipartUpload(b -> b.bucket(BOX).key(key)));
        s3.putBucketLifecycleConfiguration(b -> b.bucket(BOX)
                .lifecycleConfiguration(c -> c.rules(LifecycleRule.builder()
                        .status("Enabled")
                        .filter(f -> f.prefix("t/"))
                        .expiration(e -> e.days(2))
                        .noncurrentVersionExpiration(e -> e.noncurrentDays(2))
                        .abortIncompleteMultipartUpload(a -> a.daysAfterInitiation(2))
                        .build())));
        afterDays(1);
        assertThat(get("t/k")).isEqualTo("1");
        assertThat(s3.listMultipartUploadsPaginator(b -> b.bucket(BOX).maxUploads(1))
                        .uploads())
                .hasSize(3);
        List.of(3, 6, 9).forEach(this::afterDays);
        assertThat(all.versions().stream().map(each -> each.versionId())).containsExactly(kept);
        assertThat(all.deleteMarkers()).isEmpty();
        assertThat(s3.listMultipartUploads(b -> b.bucket(BOX)).uploads()).hasSize(1);
    }

    @Test
    void a_lifecycle_rule_keeps_the_newest_noncurrent_versions() {
        s3.createBucket(b -> b.bucket("history"));
        s3.putBucketVersioning(b -> b.bucket("history").versioningConfiguration(c -> c.status("Enabled")));
        List<String> ids = Stream.generate(
                        () -> s3.putObject(b -> b.bucket("history").key("k"), RequestBody.empty())
                                .versionId())
                .limit(5)
                .toList();
        s3.putBucketLifecycleConfiguration(b -> b.bucket("history")
                .lifecycleConfiguration(c -> c.rules(LifecycleRule.builder()
                        .status("Enabled")
                        .filter(f -> f.prefix(""))
                        .noncurrentVersionExpiration(e -> e.noncurrentDays(1).newerNoncurrentVersions(2))
                        .build())));

        afterDays(3);

        assertThat(s3.listObjectVersions(b -> b.bucket("history")).versions())
                .map(each -> each.versionId())
                .isEqualTo(ids.reversed().subList(0, 3));
    }

    private void afterDays(int days) {
        new BucketMaintenance(files.objects())
                .expireAndCount(
                        Instant.ofEpochMilli(Machine.clock().unixMillis()).plus(Duration.ofDays(days)));
    }

    @Test
    void a_copy_has_headers_and_tags_and_notifies_a_topic() {
        s3.putBucketNotificationConfiguration(b -> b.bucket(BOX)
                .notificationConfiguration(c -> c.topicConfigurations(TopicConfiguration.builder()
                        .topicArn("news")
                        .eventsWithStrings("s3:ObjectCreated:Copy")
                        .build())));
        s3.putObject(
                b -> b.bucket(BOX).key("a b").metadata(Map.of("who", "ann")).tagging("x=1"),
                RequestBody.fromString("v"));
        s3.copyObject(
                b -> b.sourceBucket(BOX).sourceKey("a b").destinationBucket(BOX).destinationKey("c"));
        s3.deleteObjectTagging(b -> b.bucket(BOX).key("a b"));
        assertThat(s3.headObject(b -> b.bucket(BOX).key("c")))
                .matches(head -> head.metadata().equals(Map.of("who", "ann")) && head.contentEncoding() == null);
        assertThat(s3.getObjectTagging(b -> b.bucket(BOX).key("c")).tagSet())
                .extracting(Tag::value)
                .containsExactly("1");
        assertThat(s3.getObjectTagging(b -> b.bucket(BOX).key("a b")).tagSet()).isEmpty();
        new BucketMaintenance(files.objects()).notifyTopics(files.store, Optional.empty());
        assertThat(files.objects()
                        .meta()
                        .all(Outbox.ALL)
                        .map(row -> row.key().toUtf8() + row.value().toUtf8()))
                .singleElement()
                .asString()
                .contains("/news/", "\"key\":\"c\"");
    }
}
