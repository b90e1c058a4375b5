package meridian.files;

import static meridian.server.Refusal.Code.REFUSED;

import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import meridian.access.AccessKey;
import meridian.cluster.ResourceId;
import meridian.component.Buckets;
import meridian.files.chunk.BlobOwner;
import meridian.files.meta.Bucket;
import meridian.files.meta.Listings;
import meridian.files.meta.ObjectMetadata;
import meridian.files.meta.ObjectStore;
import meridian.files.s3.HashedPayload;
import meridian.files.s3.S3Access;
import meridian.s3.ObjectName;
import meridian.s3.S3Error;
import meridian.server.PortConfig;
import meridian.server.Refusal;

/** Uses buckets within the node, which needs no access key. */
record LocalBuckets(ObjectStore objects, MetadataSpace metadata, S3Access access, PortConfig port) implements Buckets {
    @Override
    public AccessKey accessKey(String apiToken) {
        return access.underMasterKey().apply(AccessKey.of(apiToken));
    }

    @Override
    public boolean exists(String name) {
        return request(
                "read bucket \"" + name + "\"",
                () -> objects.buckets().find(name).isPresent());
    }

    @Override
    public void create(String name) {
        if (!exists(name)) {
            Bucket bucket = new Bucket(name, "", access.clock().unixMillis(), "", Map.of(), Bucket.Usage.NONE);
            request("create bucket \"" + name + "\"", () -> objects.buckets().createIfAbsent(bucket));
        }
    }

    @Override
    public List<String> names() {
        return metadata.exists()
                ? request(
                        "list the buckets",
                        () -> objects.buckets().summaries().stream()
                                .map(Bucket::name)
                                .toList())
                : List.of();
    }

    @Override
    public List<String> list(String bucket, String prefix, String delimiter, int limit) {
        Listings.Query query = new Listings.Query(new ObjectName(bucket, prefix), delimiter, "");
        return metadata.exists()
                ? request(
                        "list bucket \"" + bucket + "\"",
                        () -> objects.listings()
                                .objects(query)
                                .map(Listings.Item::key)
                                .limit(limit)
                                .toList())
                : List.of();
    }

    @Override
    public boolean hasUpload(String bucket, String prefix, Predicate<String> keys) {
        Listings.Query query = new Listings.Query(new ObjectName(bucket, prefix), "", "");
        return request(
                "list the uploads of bucket \"" + bucket + "\"",
                () -> objects.listings()
                        .uploads(query, "")
                        .map(Listings.Item::key)
                        .anyMatch(keys));
    }

    @Override
    public void put(String bucket, String key, InputStream content, long size) {
        ObjectName name = new ObjectName(bucket, key);
        request(
                "write " + name,
                () -> objects.put(
                        name, HashedPayload.of(content, size), ObjectMetadata.NONE, ObjectStore.Precondition.NONE));
    }

    @Override
    public void delete(String bucket, String key) {
        ObjectName name = new ObjectName(bucket, key);
        request("delete " + name, () -> objects.delete(name, "", ObjectStore.Precondition.NONE));
    }

    @Override
    public ResourceId resourceOf(String bucket, String key) {
        return BlobOwner.resourceOf(new ObjectName(bucket, key));
    }

    private interface Request<T> {
        T run() throws IOException;
    }

    private <T> T request(String action, Request<T> request) {
        try {
            metadata.open();
            objects.meta().catchUp();
            return request.run();
        } catch (S3Error.Raised | IOException e) {
            throw new Refusal(REFUSED, "Failed to " + action + ": " + e.getMessage(), e);
        }
    }
}
