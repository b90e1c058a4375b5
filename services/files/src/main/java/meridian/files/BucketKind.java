package meridian.files;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import meridian.access.Permission.Action;
import meridian.api.Declaration;
import meridian.api.ResourceGrant;
import meridian.api.ResourceKind;
import meridian.cluster.Site;
import meridian.cluster.Survival;
import meridian.cluster.VoterPlacement;
import meridian.files.meta.Buckets;
import meridian.paxos.Content;
import meridian.server.config.Fields;
import meridian.server.config.Kinds;
import org.jspecify.annotations.Nullable;

/** Buckets as resources of the administration API. A bucket has no leader, so it has a home only if all its replicas are there. */
public final class BucketKind extends ResourceKind<BucketKind.Spec, BucketKind.Status> {
    public static final BucketKind KIND = new BucketKind();

    /** @param home empty if its replicas are spread over the regions */
    public record Spec(
            String home,
            String survive,
            boolean versioning,
            @Nullable Integer quotaMib) {
        /** Every bucket has three replicas, so only the home's zones distinguish {@code zone} from {@code none}. */
        static Spec of(String location, boolean versioning, @Nullable Integer quotaMib, List<Site> sites) {
            List<String> regions = sites.stream().map(Site::region).distinct().toList();
            if (location.isEmpty() && regions.size() != 1) {
                return new Spec("", Survival.REGION.word(), versioning, quotaMib);
            }
            String home = location.isEmpty() ? regions.getFirst() : location;
            boolean hasZones =
                    new VoterPlacement(home, Survival.ZONE).lack(sites).isEmpty();
            return new Spec(home, (hasZones ? Survival.ZONE : Survival.NONE).word(), versioning, quotaMib);
        }
    }

    /**
     * @param survives what its replicas survive now
     * @param bytes as last counted, with old versions and incomplete uploads
     */
    public record Status(String owner, long createdMillis, String survives, long objects, long bytes) {}

    private BucketKind() {
        super("buckets", "bucket", "", Status.class);
    }

    @Override
    public Content content() {
        return Content.DATA;
    }

    @Override
    public boolean hasResidency() {
        return true;
    }

    @Override
    protected Spec read(Fields fields, Declaration declaration) {
        VoterPlacement placement = declaration.placement(fields);
        Spec spec = Spec.of(
                placement.survival() == Survival.REGION ? "" : placement.home(),
                fields.value("versioning", Kinds.YES_OR_NO, "false", "Keep the old versions of objects."),
                fields.optional(
                                "quota-mib",
                                Kinds.COUNT_OR_NONE,
                                "Its size quota, or 0 for none (default: unchanged). Only root sets it.")
                        .orElse(null),
                declaration.sites());
        // A bucket from a cluster that is still small gets no location, so that it spreads over the regions that join.
        boolean grows = placement.survival() == Survival.NODE
                && declaration.sites().size() < VoterPlacement.DOMAINS
                && !declaration.settings().has(Declaration.HOME);
        if (!grows) {
            return spec;
        }
        Spec spread = Spec.of("", spec.versioning, spec.quotaMib, declaration.sites());
        return spread.home.isEmpty()
                ? spread
                : new Spec(spread.home, Survival.NODE.word(), spec.versioning, spec.quotaMib);
    }

    @Override
    public Optional<String> nameProblem(String name) {
        return name.equals(meridian.component.Buckets.SYSTEM)
                ? Optional.of("the name is reserved")
                : Buckets.nameError(name);
    }

    @Override
    public Set<String> immutableKeys() {
        return Set.of("home", "survive");
    }

    @Override
    public List<ResourceGrant> grants(String name) {
        return List.of(new ResourceGrant(Action.READ_WRITE, id(name), "files", name + "/*"));
    }
}
