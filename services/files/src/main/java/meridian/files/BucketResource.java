package meridian.files;

import static meridian.server.Refusal.Code.INVALID;
import static meridian.server.Refusal.Code.REFUSED;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;
import meridian.access.Authorizer;
import meridian.access.Permission;
import meridian.access.Permission.Action;
import meridian.api.Change;
import meridian.api.Declaration;
import meridian.api.Denials;
import meridian.api.Item;
import meridian.api.Quota;
import meridian.api.Request;
import meridian.api.Resource;
import meridian.base.Bytes;
import meridian.cluster.Survival;
import meridian.component.NodeContext;
import meridian.component.PendingRestore;
import meridian.files.meta.Bucket;
import meridian.files.meta.Buckets;
import meridian.files.meta.Listings;
import meridian.files.meta.ObjectStore;
import meridian.files.s3.S3Access;
import meridian.s3.ObjectName;
import meridian.s3.S3Error;
import meridian.server.Refusal;

/** Serves {@link BucketKind}. Reading does not start the component. */
record BucketResource(ObjectStore objects, MetadataSpace metadata, BucketResidency residency, NodeContext node)
        implements Resource<BucketKind.Spec, BucketKind.Status> {
    private static final int MIB_SHIFT = 20;

    /** Runs work on the newest metadata, and converts S3's errors. */
    private <T> T request(Supplier<T> work) {
        try {
            Refusal.unless(!node.restore().isPending(BucketSource.KIND), REFUSED, PendingRestore.MESSAGE);
            metadata.open();
            objects.meta().catchUp();
            return work.get();
        } catch (S3Error.Raised e) {
            throw new Refusal(REFUSED, String.valueOf(e.getMessage()), e);
        }
    }

    @Override
    public BucketKind kind() {
        return BucketKind.KIND;
    }

    @Override
    public Optional<String> denial(Authorizer user, Use use, String name) {
        Action needed = use == Use.SEE || use == Use.READ_SPEC ? Action.READ : Action.ADMIN;
        return S3Access.mayAll(user, needed, new ObjectName(name, ""))
                ? Optional.empty()
                : Denials.of(user, List.of(Permission.below(S3Access.KIND, needed, Bytes.utf8(name + "/"))))
                        .or(() -> Optional.of("Permission denied: this bucket belongs to the nodes."));
    }

    @Override
    public Collection<String> names() {
        return metadata.exists()
                ? request(() ->
                        objects.buckets().summaries().stream().map(Bucket::name).toList())
                : List.of();
    }

    @Override
    public Optional<BucketKind.Spec> find(String name) {
        return metadata.exists() ? request(() -> objects.buckets().find(name)).map(this::spec) : Optional.empty();
    }

    private BucketKind.Spec spec(Bucket bucket) {
        long quota = bucket.setting(Bucket.QUOTA).map(Long::parseLong).orElse(0L);
        int mebibytes = Math.clamp(Math.ceilDiv(quota, 1 << MIB_SHIFT), 0, Integer.MAX_VALUE);
        return BucketKind.Spec.of(bucket.home(), bucket.keepsVersions(), mebibytes, Declaration.sites(node.cluster()));
    }

    @Override
    public BucketKind.Status status(Request request, String name) {
        return request(() -> status(objects.buckets().get(name)));
    }

    private BucketKind.Status status(Bucket bucket) {
        String survives =
                objects.blobs().placement(bucket.name(), bucket.home()).survives();
        return new BucketKind.Status(
                bucket.owner(),
                bucket.createdMillis(),
                survives,
                bucket.usage().objects(),
                bucket.usage().bytes());
    }

    @Override
    public List<Item<BucketKind.Status>> describe(Request request, List<String> names) {
        return request(() -> names.stream()
                .flatMap(name -> objects.buckets().find(name).stream())
                .map(bucket -> kind().item(bucket.name(), spec(bucket), status(bucket)))
                .toList());
    }

    /** It starts the component, whose metadata counts against the limit of spaces. */
    @Override
    public Optional<Quota> quota() {
        return Optional.of(new Quota(
                "the limit of buckets",
                Buckets.BUCKETS_MAX,
                request(this::names).size()));
    }

    /** The quota is the operator's, so a file that lacks it does not remove it. */
    @Override
    public BucketKind.Spec complete(BucketKind.Spec wanted, Optional<BucketKind.Spec> current) {
        return new BucketKind.Spec(
                wanted.home(),
                wanted.survive(),
                wanted.versioning(),
                Objects.requireNonNullElse(wanted.quotaMib(), quota(current)));
    }

    private static int quota(Optional<BucketKind.Spec> spec) {
        return spec.map(BucketKind.Spec::quotaMib).orElse(0);
    }

    @Override
    public void check(Request request, Change<BucketKind.Spec> change) {
        if (quota(Optional.of(change.wanted())) != quota(change.current())) {
            request.requireRoot(change.name());
        }
        Refusal.unless(
                !change.residency().restricts()
                        || kind().nameProblem(change.name()).isEmpty(),
                INVALID,
                "This bucket belongs to the nodes.");
        // This starts the component.
        request(() -> true);
    }

    @Override
    public void apply(Request request, Change<BucketKind.Spec> change) {
        BucketKind.Spec wanted = change.wanted();
        request(() -> {
            if (change.current().isPresent()) {
                objects.buckets()
                        .change(
                                change.name(),
                                bucket -> configured(
                                        spec(bucket).home().equals(wanted.home())
                                                ? bucket
                                                : bucket.withHome(wanted.home()),
                                        wanted));
            } else {
                residency.prepare(change.name());
                String home = change.placed() && !wanted.survive().equals(Survival.NODE.word()) ? wanted.home() : "";
                long now = node.environment().clock().unixMillis();
                objects.buckets()
                        .create(configured(
                                new Bucket(change.name(), request.owner(), now, home, Map.of(), Bucket.Usage.NONE),
                                wanted));
            }
            return true;
        });
    }

    private Bucket configured(Bucket bucket, BucketKind.Spec wanted) {
        BucketKind.Spec current = spec(bucket);
        Bucket next = current.versioning() == wanted.versioning()
                ? bucket
                : bucket.with(Bucket.VERSIONING, wanted.versioning() ? "Enabled" : "Suspended");
        long quota = quota(Optional.of(wanted));
        return quota == quota(Optional.of(current))
                ? next
                : next.with(Bucket.QUOTA, quota == 0 ? "" : Long.toString(quota << MIB_SHIFT));
    }

    @Override
    public void delete(Request request, String name) {
        Refusal.unless(kind().nameProblem(name).isEmpty(), INVALID, "This bucket belongs to the nodes.");
        empty(name);
        request(() -> {
            objects.buckets().delete(name);
            return true;
        });
    }

    /** Deletes the uploads and the versions one by one, and ends at one that Object Lock protects. */
    void empty(String name) {
        ObjectName bucket = new ObjectName(name, "");
        request(() -> {
            objects.listings()
                    .uploads(new Listings.Query(bucket, "", ""), "")
                    .forEachOrdered(item -> item.value().ifPresent(objects.uploads()::abort));
            objects.listings()
                    .versions(new Listings.Query(bucket, "", ""), "")
                    .forEachOrdered(item -> item.value()
                            .ifPresent(found -> objects.delete(
                                    bucket.with(item.key()), found.version().id(), ObjectStore.Precondition.NONE)));
            return true;
        });
    }
}
