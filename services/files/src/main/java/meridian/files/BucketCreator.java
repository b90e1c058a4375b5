package meridian.files;

import java.util.Map;
import meridian.base.Clock;
import meridian.files.meta.Bucket;
import meridian.files.meta.ObjectStore;
import meridian.s3.S3Error;
import meridian.server.Refusal;

/** Creates the buckets of {@code meridian dev} within the node, so that it needs no access key. */
record BucketCreator(ObjectStore objects, Clock clock) {
    /** An existing bucket is left unchanged. */
    void create(String name) {
        try {
            objects.meta().catchUp();
            if (objects.buckets().find(name).isEmpty()) {
                objects.buckets().create(new Bucket(name, "", clock.unixMillis(), "", Map.of(), Bucket.Usage.NONE));
            }
        } catch (S3Error.Raised e) {
            throw new Refusal("Failed to create bucket \"" + name + "\": " + e.getMessage());
        }
    }
}
