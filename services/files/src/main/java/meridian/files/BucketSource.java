package meridian.files;

import java.util.Iterator;
import java.util.List;
import meridian.component.BackupSource;
import meridian.component.Buckets;
import meridian.component.Formats;
import meridian.component.NodeContext;
import meridian.component.RestoreFilter;
import meridian.files.meta.Bucket;
import meridian.files.meta.BucketExport;
import meridian.files.meta.BucketImport;
import meridian.files.meta.ObjectStore;

/** Buckets in backups. */
record BucketSource(NodeContext node, ObjectStore objects, MetadataSpace metadata) implements BackupSource {
    @Override
    public String kind() {
        return "bucket";
    }

    private void open() {
        metadata.open();
        objects.meta().catchUp();
    }

    @Override
    public void backUp(Items items) {
        if (!metadata.exists()) {
            return;
        }
        open();
        for (Bucket bucket : objects.buckets().all()) {
            Item item = items.begin(bucket.name());
            objects.meta().catchUp();
            long versions = new BucketExport(objects, item)
                    .write(bucket, bucket.name().equals(Buckets.SYSTEM) ? Buckets.SYSTEM_BACKED_UP : List.of(""));
            item.finish(
                    Formats.count(versions, bucket.setting(Bucket.VERSIONING).isPresent() ? "version" : "object"));
        }
    }

    @Override
    public boolean exists(String name) {
        open();
        return objects.buckets().find(name).isPresent();
    }

    @Override
    public void restore(String name, Iterator<byte[]> records) {
        open();
        new BucketImport(objects, name, records)
                .run(RestoreFilter.of(node).map(filter -> filter.objects(name)).orElse(_ -> true));
    }
}
