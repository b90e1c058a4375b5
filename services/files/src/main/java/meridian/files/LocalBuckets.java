package meridian.files;

import java.util.Map;
import meridian.access.AccessKey;
import meridian.component.Buckets;
import meridian.files.meta.Bucket;
import meridian.files.meta.ObjectStore;
import meridian.files.s3.S3Access;
import meridian.s3.S3Error;
import meridian.server.PortConfig;
import meridian.server.Refusal;

/** Finds and creates buckets within the node, which needs no access key. */
record LocalBuckets(ObjectStore objects, MetadataSpace metadata, S3Access access, PortConfig port) implements Buckets {
    @Override
    public AccessKey accessKey(String apiToken) {
        return access.underMasterKey().apply(AccessKey.of(apiToken));
    }

    @Override
    public boolean exists(String name) {
        try {
            metadata.open();
            objects.meta().catchUp();
            return objects.buckets().find(name).isPresent();
        } catch (S3Error.Raised e) {
            throw new Refusal("Failed to read bucket \"" + name + "\": " + e.getMessage());
        }
    }

    @Override
    public void create(String name) {
        try {
            if (!exists(name)) {
                objects.buckets()
                        .create(new Bucket(name, "", access.clock().unixMillis(), "", Map.of(), Bucket.Usage.NONE));
            }
        } catch (S3Error.Raised e) {
            throw new Refusal("Failed to create bucket \"" + name + "\": " + e.getMessage());
        }
    }
}
