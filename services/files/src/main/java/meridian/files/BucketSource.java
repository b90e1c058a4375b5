package meridian.files;

import static meridian.server.Refusal.Code.REFUSED;

import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import meridian.base.Formats;
import meridian.cluster.ResourceId;
import meridian.cluster.ResourceType;
import meridian.component.BackupSource;
import meridian.component.Buckets;
import meridian.component.NodeContext;
import meridian.component.RestoreFilter;
import meridian.files.chunk.BlobOwner;
import meridian.files.meta.Bucket;
import meridian.files.meta.BucketExport;
import meridian.files.meta.BucketImport;
import meridian.files.meta.Listings;
import meridian.files.meta.ObjectStore;
import meridian.s3.ObjectName;
import meridian.server.Refusal;
import meridian.server.Tasks;

/** Buckets in backups. */
record BucketSource(NodeContext node, ObjectStore objects, MetadataSpace metadata, BucketResidency residency)
        implements BackupSource {
    static final String KIND = Buckets.BACKUP_KIND;

    @Override
    public String kind() {
        return KIND;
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
            (bucket.name().equals(Buckets.SYSTEM) ? systemItems() : Map.of(bucket.name(), List.of("")))
                    .forEach((name, prefixes) -> {
                        Item item = items.begin(name);
                        objects.meta().catchUp();
                        long versions = export(bucket, prefixes, item);
                        item.finish(Formats.count(
                                versions, bucket.setting(Bucket.VERSIONING).isPresent() ? "version" : "object"));
                    });
        }
    }

    private long export(Bucket bucket, List<String> prefixes, Item item) {
        try {
            return new BucketExport(objects, item).write(bucket, prefixes);
        } catch (BucketExport.MissingBody e) {
            boolean isRestricted =
                    node.residencies().of(ResourceType.BUCKET.id(bucket.name())).restricts();
            throw new Refusal(REFUSED, isRestricted ? Tasks.messageOf(e) : "The body of " + e.name() + " is missing.");
        }
    }

    /** Returns the folders of each item of the system bucket. Those of a restricted application are an item of their own. */
    private Map<String, List<String>> systemItems() {
        Map<String, List<String>> items = new TreeMap<>(Map.of(Buckets.SYSTEM, new ArrayList<>()));
        for (String folder : Buckets.SYSTEM_BACKED_UP) {
            objects.listings()
                    .objects(new Listings.Query(new ObjectName(Buckets.SYSTEM, folder), "/", ""))
                    .map(Listings.Item::key)
                    .forEach(prefix -> {
                        ResourceId owner = BlobOwner.resourceOf(new ObjectName(Buckets.SYSTEM, prefix));
                        items.computeIfAbsent(
                                        Buckets.SYSTEM
                                                + (node.residencies().of(owner).restricts() ? "/" + owner : ""),
                                        _ -> new ArrayList<>())
                                .add(prefix);
                    });
        }
        return items;
    }

    private static String bucketOf(String item) {
        return item.split("/", 2)[0];
    }

    @Override
    public ResourceId resourceOf(String item) {
        return item.contains("/") ? ResourceId.parse(item.split("/", 2)[1]) : BucketKind.KIND.id(item);
    }

    @Override
    public boolean exists(String name) {
        open();
        return objects.buckets().find(bucketOf(name)).isPresent();
    }

    @Override
    public void restore(String item, Iterator<byte[]> records) {
        String name = bucketOf(item);
        open();
        residency.prepare(name);
        new BucketImport(objects, name, records)
                .run(RestoreFilter.of(node).map(filter -> filter.objects(name)).orElse(_ -> true));
    }
}
