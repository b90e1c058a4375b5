package meridian.files;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import meridian.base.NodeId;
import meridian.cluster.Cluster;
import meridian.cluster.ResourceId;
import meridian.cluster.Rpc;
import meridian.component.Impact;
import meridian.component.ResourceImpact;
import meridian.files.chunk.ChunkPlacement;
import meridian.files.meta.Bucket;
import meridian.files.meta.ObjectStore;
import meridian.files.s3.S3Access;

/**
 * The impact of a region's failure on each bucket. Reading the replicas of every object would take too long, so it uses
 * the bucket's placement, and each node confirms that it has its chunks.
 */
final class BucketImpact {
    private static final Duration TIMEOUT = Duration.ofSeconds(2);

    private final ObjectStore objects;
    private final Rpc<Boolean, Boolean> complete;

    /** @param isComplete whether this node has all chunks that it should have */
    BucketImpact(Cluster cluster, ObjectStore objects, BooleanSupplier isComplete) {
        this.objects = objects;
        this.complete = cluster.rpc(
                Rpc.Spec.of("files-complete", Boolean.class, Boolean.class), _ -> isComplete.getAsBoolean());
    }

    List<ResourceImpact> survey() {
        Map<NodeId, Boolean> confirmed = complete.callAll(true, TIMEOUT).join();
        return objects.buckets().summaries().stream()
                .map(bucket -> of(bucket, confirmed))
                .toList();
    }

    private ResourceImpact of(Bucket bucket, Map<NodeId, Boolean> confirmed) {
        ChunkPlacement placement = objects.blobs().placement(bucket.name(), bucket.home());
        Impact unconfirmed = Impact.worst(placement.sites().stream()
                .filter(site -> !confirmed.getOrDefault(site.node(), false))
                .map(site -> Impact.unknown(site.node() + " has not confirmed its chunks")));
        ResourceId id = BucketKind.KIND.id(bucket.name());
        boolean hasOwnShard = objects.blobs().residencies().of(id).restricts();
        return new ResourceImpact(
                "bucket " + bucket.name(),
                user -> S3Access.mayRead(user, bucket.name()),
                failure -> placement
                        .impactOf(failure)
                        .and(unconfirmed)
                        .and(failure.storedIn("rows of " + id).when(hasOwnShard))
                        .and(failure.storedIn("space " + MetadataSpace.NAME))
                        .and(failure.needs(ResourceImpact.DEFAULT_SPACE)));
    }
}
