package meridian.files;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Instant;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import meridian.files.maintenance.BucketMaintenance;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.auth.credentials.AnonymousCredentialsProvider;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProvider;
import software.amazon.awssdk.auth.credentials.StaticCredentialsProvider;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.Bucket;
import software.amazon.awssdk.services.s3.model.LifecycleRule;
import software.amazon.awssdk.services.s3.model.ObjectIdentifier;
import software.amazon.awssdk.services.s3.model.S3Exception;
import software.amazon.awssdk.services.s3.model.S3Object;

/** What set-up scripts and less common requests expect of S3, with the AWS SDK. */
@SuppressWarnings("NullAway.Init") // Set by a JUnit callback.
class CompatibilityTest extends WithFiles {
    private static final String BOX = "box";

    private S3Client s3;
    private S3Client anonymous;

    @BeforeEach
    void connect() {
        s3 = client(StaticCredentialsProvider.create(AwsBasicCredentials.create("meridian", "meridian")));
        anonymous = client(AnonymousCredentialsProvider.create());
    }

    private S3Client client(AwsCredentialsProvider credentials) {
        return S3Client.builder()
                .endpointOverride(files.endpoint)
                .region(Region.US_EAST_1)
                .credentialsProvider(credentials)
                .build();
    }

    @AfterEach
    void disconnect() {
        s3.close();
        anonymous.close();
    }

    private static void put(S3Client client, String key) {
        client.putObject(b -> b.bucket(BOX).key(key), RequestBody.fromString("value"));
    }

    private static String get(S3Client client, String key) {
        return client.getObjectAsBytes(b -> b.bucket(BOX).key(key)).asUtf8String();
    }

    private static void refused(String code, ThrowingCallable call) {
        assertThatThrownBy(call)
                .isInstanceOfSatisfying(
                        S3Exception.class,
                        e -> assertThat(e.awsErrorDetails().errorCode()).isEqualTo(code));
    }

    @Test
    void not_modified_has_no_checksum() {
        var put = s3.putObject(b -> b.bucket(BOX).key("k"), RequestBody.fromString("v"));
        assertThat(put.checksumTypeAsString()).isEqualTo("FULL_OBJECT");
        assertThatThrownBy(() -> s3.getObjectAsBytes(
                        b -> b.bucket(BOX).key("k").ifNoneMatch(put.eTag()).checksumMode("ENABLED")))
                .isInstanceOfSatisfying(
                        S3Exception.class,
                        e -> assertThat(e.awsErrorDetails()
                                        .sdkHttpResponse()
                                        .headers()
                                        .keySet())
                                .contains("ETag")
                                .noneMatch(name -> name.startsWith("x-amz-checksum")));
    }

    @Test
    void unknown_parameters_are_ignored_unless_they_may_select_a_write() {
        put(s3, "k");
        assertThat(s3.listObjectsV2(b ->
                                b.bucket(BOX).overrideConfiguration(o -> o.putRawQueryParameter("metadata", "true")))
                        .contents())
                .hasSize(1);
        refused(
                "NotImplemented",
                () -> s3.putObject(
                        b -> b.bucket(BOX).key("k").overrideConfiguration(o -> o.putRawQueryParameter("future", "")),
                        RequestBody.empty()));
        assertThat(get(s3, "k")).isEqualTo("value");
    }

    private void putRules(LifecycleRule.Builder... rules) {
        s3.putBucketLifecycleConfiguration(b -> b.bucket(BOX)
                .lifecycleConfiguration(c -> c.rules(
                        Stream.of(rules).map(LifecycleRule.Builder::build).toList())));
    }

    private static LifecycleRule.Builder rule() {
        return LifecycleRule.builder()
                .id("old")
                .status("Enabled")
                .filter(f -> f.prefix("logs/"))
                .expiration(e -> e.days(2));
    }

    @Test
    void invalid_lifecycle_rules_are_refused() {
        refused("MalformedXML", () -> putRules(rule().status("enabled")));
        refused("InvalidArgument", () -> putRules(rule(), rule()));
        refused("InvalidRequest", () -> putRules(rule().expiration(_ -> {})));
        refused(
                "InvalidArgument",
                () -> putRules(rule().expiration(e -> e.date(Instant.parse("2030-01-01T12:00:00Z")))));
    }

    @Test
    void an_object_expires_at_the_time_in_its_header() {
        putRules(rule());
        put(s3, "other");
        String header = s3.putObject(b -> b.bucket(BOX).key("logs/1"), RequestBody.empty())
                .expiration();
        assertThat(header).endsWith(" 00:00:00 GMT\", rule-id=\"old\"");
        assertThat(s3.headObject(b -> b.bucket(BOX).key("logs/1")).expiration()).isEqualTo(header);
        assertThat(s3.headObject(b -> b.bucket(BOX).key("other")).expiration()).isNull();

        Instant expiry = DateTimeFormatter.RFC_1123_DATE_TIME.parse(header.split("\"", -1)[1], Instant::from);
        new BucketMaintenance(files.objects()).expireAndCount(expiry.minusSeconds(1));
        assertThat(get(s3, "logs/1")).isEmpty();
        new BucketMaintenance(files.objects()).expireAndCount(expiry.plusSeconds(1));
        refused("NoSuchKey", () -> get(s3, "logs/1"));
    }

    @Test
    void a_part_copy_beyond_the_source_is_refused() {
        put(s3, "k");
        String id = s3.createMultipartUpload(b -> b.bucket(BOX).key("copy")).uploadId();
        refused(
                "InvalidArgument",
                () -> s3.uploadPartCopy(b -> b.destinationBucket(BOX)
                        .destinationKey("copy")
                        .uploadId(id)
                        .partNumber(1)
                        .sourceBucket(BOX)
                        .sourceKey("k")
                        .copySourceRange("bytes=0-5")));
    }

    @Test
    void deletes_check_size_and_time() {
        put(s3, "k");
        Instant modified = s3.headObject(b -> b.bucket(BOX).key("k")).lastModified();
        refused(
                "PreconditionFailed",
                () -> s3.deleteObject(b -> b.bucket(BOX).key("k").ifMatchSize(4L)));
        refused(
                "PreconditionFailed",
                () -> s3.deleteObject(b -> b.bucket(BOX).key("k").ifMatchLastModifiedTime(modified.minusSeconds(1))));
        ObjectIdentifier.Builder object = ObjectIdentifier.builder().key("k").lastModifiedTime(modified);
        assertThat(s3.deleteObjects(b -> b.bucket(BOX)
                                .delete(d -> d.objects(object.size(4L).build())))
                        .errors())
                .hasSize(1);
        assertThat(s3.deleteObjects(b -> b.bucket(BOX)
                                .delete(d -> d.objects(object.size(5L).build())))
                        .deleted())
                .hasSize(1);
    }

    @Test
    void buckets_are_listed_in_pages() {
        List.of("box-2", "box-3").forEach(name -> s3.createBucket(b -> b.bucket(name)));
        assertThat(s3.listBuckets(b -> b.maxBuckets(2)).buckets()).hasSize(2);
        assertThat(s3.listBucketsPaginator(b -> b.maxBuckets(1)).buckets())
                .extracting(Bucket::name)
                .containsExactly(BOX, "box-2", "box-3");
    }

    @Test
    void another_owner_than_the_expected_one_is_refused() {
        refused("AccessDenied", () -> s3.listObjectsV2(b -> b.bucket(BOX).expectedBucketOwner("123456789012")));
    }

    @Test
    void invalid_bucket_names_are_refused() {
        for (String name : List.of("a..b", "a.-b", "10.0.0.1", "xn--abc", "abc-s3alias")) {
            assertThatThrownBy(() -> files.objects()
                            .buckets()
                            .create(new meridian.files.meta.Bucket(
                                    name, "", 0, "", Map.of(), meridian.files.meta.Bucket.Usage.NONE)))
                    .as(name)
                    .hasMessageContaining("valid host name");
        }
    }

    @Test
    void a_storage_class_is_checked_and_reported() {
        refused(
                "InvalidStorageClass",
                () -> s3.putObject(b -> b.bucket(BOX).key("k").storageClass("FAST"), RequestBody.empty()));
        s3.putObject(b -> b.bucket(BOX).key("k").storageClass("STANDARD_IA"), RequestBody.empty());
        assertThat(s3.listObjectsV2(b -> b.bucket(BOX)).contents())
                .extracting(S3Object::storageClassAsString)
                .containsExactly("STANDARD_IA");
    }

    @Test
    void public_read_opens_one_object_and_is_not_copied() {
        s3.putObject(b -> b.bucket(BOX).key("k").acl("public-read"), RequestBody.fromString("v"));
        s3.copyObject(
                b -> b.sourceBucket(BOX).sourceKey("k").destinationBucket(BOX).destinationKey("copy"));
        assertThat(get(anonymous, "k")).isEqualTo("v");
        assertThat(s3.getObjectAcl(b -> b.bucket(BOX).key("k")).grants()).hasSize(2);
        refused("AccessDenied", () -> get(anonymous, "copy"));
        refused("AccessDenied", () -> anonymous.listObjectsV2(b -> b.bucket(BOX)));

        s3.putObjectAcl(b -> b.bucket(BOX).key("k").acl("private"));
        refused("AccessDenied", () -> get(anonymous, "k"));
        refused(
                "NotImplemented",
                () -> s3.putObjectAcl(b -> b.bucket(BOX).key("k").acl("public-read-write")));
    }

    @Test
    void public_read_on_a_bucket_allows_only_listing() {
        put(s3, "k");
        s3.putBucketAcl(b -> b.bucket(BOX).acl("public-read"));
        assertThat(anonymous.listObjectsV2(b -> b.bucket(BOX)).contents()).hasSize(1);
        refused("AccessDenied", () -> get(anonymous, "k"));
    }

    @Test
    void a_policy_allows_its_actions_on_its_prefixes() {
        String policy = """
                {"Statement": [
                  {"Effect": "Allow", "Principal": {"AWS": ["*"]}, "Action": "s3:ListBucket", "Resource": "arn:aws:s3:::box",
                   "Condition": {"StringLike": {"s3:prefix": ["in/*"]}}},
                  {"Effect": "Allow", "Principal": "*", "Action": ["s3:PutObject", "s3:Delete*"], "Resource": "arn:aws:s3:::box/in/*.txt"}]}""";
        refused("NotImplemented", () -> s3.putBucketPolicy(b -> b.bucket(BOX).policy(policy.replace("Allow", "Deny"))));
        s3.putBucketPolicy(b -> b.bucket(BOX).policy(policy));
        put(s3, "private");

        put(anonymous, "in/a.txt");
        assertThat(anonymous.listObjectsV2(b -> b.bucket(BOX).prefix("in/")).contents())
                .hasSize(1);
        refused("AccessDenied", () -> put(anonymous, "in/a.html"));
        refused("AccessDenied", () -> get(anonymous, "in/a.txt"));
        refused("AccessDenied", () -> anonymous.listObjectsV2(b -> b.bucket(BOX)));
        refused(
                "AccessDenied",
                () -> anonymous.putObject(b -> b.bucket(BOX).key("in/b.txt").acl("public-read"), RequestBody.empty()));
        refused(
                "AccessDenied",
                () -> anonymous.copyObject(b -> b.sourceBucket(BOX)
                        .sourceKey("private")
                        .destinationBucket(BOX)
                        .destinationKey("in/b.txt")));
        anonymous.deleteObjects(b -> b.bucket(BOX)
                .delete(d -> d.objects(Stream.of("in/a.txt", "private")
                        .map(key -> ObjectIdentifier.builder().key(key).build())
                        .toList())));
        assertThat(s3.listObjectsV2(b -> b.bucket(BOX)).contents())
                .extracting(S3Object::key)
                .containsExactly("private");
    }

    @Test
    void a_bucket_setting_is_limited_in_bytes() {
        s3.createBucket(b -> b.bucket("large"));
        assertThatThrownBy(() -> s3.putBucketWebsite(b -> b.bucket("large")
                        .websiteConfiguration(site -> site.indexDocument(index -> index.suffix("€".repeat(16_000))))))
                .hasMessageContaining("16 KiB");
    }

    @Test
    void many_buckets_are_listed() {
        List<String> names = IntStream.range(10, 50).mapToObj(i -> "many" + i).toList();
        names.forEach(name -> s3.createBucket(b -> b.bucket(name)));
        assertThat(s3.listBuckets(b -> b.prefix("many")).buckets())
                .map(Bucket::name)
                .isEqualTo(names);
    }
}
