package meridian.files.command;

import static meridian.component.Buckets.SYSTEM;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import meridian.cluster.Site;
import meridian.cluster.Survival;
import meridian.cluster.VoterPlacement;
import meridian.component.application.ApplicationApi;
import meridian.component.application.ApplyContext;
import meridian.component.application.Declaration;
import meridian.component.application.FileSection;
import meridian.component.application.Quota;
import meridian.component.application.ResourceType;
import meridian.files.meta.Buckets;
import meridian.s3.ObjectName;
import meridian.s3.S3Client;
import meridian.s3.Xml;
import meridian.server.config.Fields;
import meridian.server.config.Kinds;

/** The buckets of an application file. A bucket has no leader, so it has a home only if all its replicas are there. */
public final class BucketResource implements ResourceType<BucketResource.Spec> {
    private static final Map<String, String> VERSIONING = Map.of("versioning", "");

    /** @param home empty if its replicas are spread over the regions */
    public record Spec(String home, String survive, boolean versioning) {
        /** Every bucket has three replicas, so only the home's zones distinguish {@code zone} from {@code none}. */
        static Spec of(String location, boolean versioning, List<Site> sites) {
            List<String> regions = sites.stream().map(Site::region).distinct().toList();
            if (location.isEmpty() && regions.size() > 1) {
                return new Spec("", Survival.REGION.word(), versioning);
            }
            String home = location.isEmpty() ? regions.getFirst() : location;
            boolean hasZones =
                    new VoterPlacement(home, Survival.ZONE).lack(sites).isEmpty();
            return new Spec(home, (hasZones ? Survival.ZONE : Survival.NONE).word(), versioning);
        }
    }

    @Override
    public FileSection section() {
        return new FileSection("buckets", "bucket", FileSection.Content.DATA);
    }

    @Override
    public ObjectNode schema() {
        return Declaration.schema((fields, _) -> readVersioning(fields), "A bucket");
    }

    @Override
    public Spec parse(Declaration declaration) {
        return declaration.read(
                (fields, placement) -> Spec.of(location(placement), readVersioning(fields), declaration.sites()));
    }

    @Override
    public Optional<String> nameProblem(String name) {
        return name.equals(SYSTEM) ? Optional.of("the name is reserved") : Buckets.nameError(name);
    }

    @Override
    public Optional<Quota> quota(ApplyContext context) {
        return Optional.of(new Quota(
                "the limit of buckets",
                Buckets.BUCKETS_MAX,
                read(context, "", Map.of()).at("Buckets").all("Bucket").size()));
    }

    /** S3's location constraint: the region of all replicas, or empty to spread them. */
    static String location(VoterPlacement placement) {
        return placement.survival() == Survival.REGION ? "" : placement.home();
    }

    static void create(S3Client s3, ObjectName bucket, String location) {
        s3.call(
                "PUT",
                bucket,
                Map.of(),
                new Xml("CreateBucketConfiguration")
                        .add("LocationConstraint", location)
                        .document());
    }

    private static boolean readVersioning(Fields fields) {
        return fields.value("versioning", Kinds.YES_OR_NO, "false", "Keep the old versions of objects.");
    }

    private static void withClient(ApplyContext context, Consumer<S3Client> work) {
        new FilesOptions(context.command(), context.remote()).with(work);
    }

    private static Xml read(ApplyContext context, String bucket, Map<String, String> query) {
        List<Xml> response = new ArrayList<>();
        withClient(
                context,
                s3 -> response.add(s3.call("GET", new ObjectName(bucket, ""), query, S3Client.NO_BODY)
                        .xml()));
        return response.getFirst();
    }

    private static Map<String, String> locations(ApplyContext context) {
        return read(context, "", Map.of()).at("Buckets").all("Bucket").stream()
                .filter(bucket -> !bucket.text("Name").equals(SYSTEM))
                .collect(Collectors.toMap(bucket -> bucket.text("Name"), bucket -> bucket.text("BucketRegion")));
    }

    @Override
    public Set<String> names(ApplyContext context) {
        return locations(context).keySet();
    }

    @Override
    public Spec get(ApplyContext context, String name) {
        return Spec.of(
                locations(context).getOrDefault(name, ""),
                read(context, name, VERSIONING).text("Status").equals("Enabled"),
                ApplicationApi.LIST.send(context.cluster(), true).sites());
    }

    @Override
    public Set<String> immutableKeys() {
        return Set.of("home", "survive");
    }

    @Override
    public void apply(ApplyContext context, String name, Optional<Spec> current, Spec wanted) {
        ObjectName bucket = new ObjectName(name, "");
        withClient(context, s3 -> {
            if (current.isEmpty()) {
                create(s3, bucket, wanted.home);
            }
            if (current.isPresent() || wanted.versioning) {
                s3.call(
                        "PUT",
                        bucket,
                        VERSIONING,
                        new Xml("VersioningConfiguration")
                                .add("Status", wanted.versioning ? "Enabled" : "Suspended")
                                .document());
            }
        });
    }

    @Override
    public void delete(ApplyContext context, String name) {
        ObjectName bucket = new ObjectName(name, "");
        withClient(context, s3 -> {
            Xml page;
            do {
                page = s3.call("GET", bucket, Map.of("versions", ""), S3Client.NO_BODY)
                        .xml();
                Stream.concat(page.all("Version").stream(), page.all("DeleteMarker").stream())
                        .forEach(each -> s3.call(
                                "DELETE",
                                bucket.with(each.text("Key")),
                                Map.of("versionId", each.text("VersionId")),
                                S3Client.NO_BODY));
            } while (page.text("IsTruncated").equals("true"));
            s3.call("DELETE", bucket, Map.of(), S3Client.NO_BODY);
        });
    }

    @Override
    public List<String> grants(String name) {
        return List.of("readwrite files " + name + "/*");
    }
}
