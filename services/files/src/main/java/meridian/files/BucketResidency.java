package meridian.files;

import static meridian.server.Refusal.Code.UNAVAILABLE;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import meridian.api.DataFlow;
import meridian.api.StoreReplies;
import meridian.base.Poll;
import meridian.cluster.Residencies;
import meridian.cluster.ResidencyTable;
import meridian.cluster.ResourceId;
import meridian.cluster.ResourceType;
import meridian.component.NodeContext;
import meridian.component.Topics;
import meridian.files.chunk.BlobOwner;
import meridian.files.chunk.Volumes;
import meridian.files.meta.Bucket;
import meridian.files.meta.ObjectEvent;
import meridian.files.meta.ObjectStore;
import meridian.files.meta.Tables;
import meridian.files.s3.NotificationRule;
import meridian.server.Refusal;
import meridian.spaces.Restriction;
import meridian.spaces.Spaces;

/** Keeps the rows of each bucket with a residency in shards of their own, which are placed in its regions. Repair places its chunks. */
record BucketResidency(NodeContext node, ObjectStore objects, Volumes volumes) {
    private static final Duration INTERVAL = Duration.ofSeconds(10);
    private static final Duration PLACEMENT_TIMEOUT = Duration.ofMinutes(3);

    private Spaces spaces() {
        return node.services().use(Spaces.class);
    }

    /** Starts the job that follows the changes of residencies. */
    void start() {
        node.residencies().onChange(node.jobs().onLeader("residency", INTERVAL, _ -> {
            if (outdated().findAny().isPresent()) {
                node.residencies().catchUp();
                outdated().forEach(this::restrict);
            }
        })::trigger);
    }

    private Restriction wanted(String bucket) {
        ResourceId id = BucketKind.KIND.id(bucket);
        return new Restriction(
                id, Tables.contents(bucket), node.residencies().of(id).regions());
    }

    /** The shard of a deleted bucket stays where it is until its name is used again, because its files may have deleted rows. */
    private Stream<String> outdated() {
        List<Restriction> current = spaces().restrictions(MetadataSpace.NAME);
        return Stream.concat(
                        current.stream().map(each -> each.resource().name()),
                        node.residencies().table().restricted(ResourceType.BUCKET).stream())
                .distinct()
                .filter(bucket -> !current.contains(wanted(bucket))
                        && objects.buckets().find(bucket).isPresent());
    }

    private void restrict(String bucket) {
        StoreReplies.await(spaces().restrict(MetadataSpace.NAME, wanted(bucket)));
    }

    private Optional<String> pending(String bucket) {
        return wanted(bucket).regions().isEmpty()
                ? Optional.empty()
                : spaces().pendingRestriction(MetadataSpace.NAME, wanted(bucket));
    }

    /** Waits until a new bucket's rows would be stored only in its regions. */
    void prepare(String bucket) {
        if (pending(bucket).isPresent()) {
            restrict(bucket);
            Poll.until(PLACEMENT_TIMEOUT, () -> pending(bucket).isEmpty());
            pending(bucket).ifPresent(reason -> {
                throw new Refusal(UNAVAILABLE, "The bucket's shard is not in its regions yet: " + reason + ".");
            });
        }
    }

    /** Returns the notifications of the restricted buckets. */
    Stream<DataFlow> flows(ResidencyTable table) {
        return table.restricted(ResourceType.BUCKET).stream()
                .flatMap(name ->
                        objects.buckets().find(name).flatMap(bucket -> bucket.setting(ObjectEvent.SETTING)).stream()
                                .flatMap(document -> NotificationRule.parse(document).stream())
                                .map(rule -> new DataFlow(
                                        ResourceType.NONE.id("A notification"),
                                        BucketKind.KIND.id(name),
                                        Topics.id(rule.topic()))));
    }

    /** Chunks are not indexed by their owners, so a node counts as storing whatever may be placed on it, or has not been erased from it. */
    List<ResourceId> stored() {
        Residencies residencies = node.residencies();
        long erased = volumes.index().erasedMillis();
        Stream<ResourceId> buckets = objects.buckets().summaries().stream()
                .map(Bucket::name)
                .filter(name -> residencies.allowsHere(BucketKind.KIND.id(name))
                        || pending(name).isPresent())
                .map(BucketKind.KIND::id);
        Stream<ResourceId> others = residencies.table().entries().entrySet().stream()
                .filter(each -> BlobOwner.mayOwn(each.getKey())
                        && (residencies.allowsHere(each.getKey())
                                || each.getValue().movedMillis() > erased))
                .map(Map.Entry::getKey);
        return Stream.concat(buckets, others).toList();
    }
}
