package meridian.files.chunk;

import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import meridian.cluster.ResourceId;
import meridian.cluster.ResourceType;
import meridian.component.Buckets;
import meridian.s3.ObjectName;

/**
 * Decides where a blob is placed.
 *
 * @param resource the id under which its residency is found
 * @param home of the bucket that it was written to
 */
public record BlobOwner(ResourceId resource, String home) {

    private static final Set<ResourceType> OWNERS =
            Set.of(ResourceType.BUCKET, ResourceType.APPLICATION, ResourceType.PIPELINE, ResourceType.DATABASE);

    /** The folder of a database has a suffix that tells it from earlier ones of the same name. */
    private static final Pattern DATABASE_SUFFIX = Pattern.compile("(-\\p{XDigit}{8}|\\.restore)$");

    public static BlobOwner of(ObjectName name, String home) {
        return new BlobOwner(resourceOf(name), home);
    }

    /** Returns the id of the resource whose content an object is. In the system bucket its folder decides that. */
    public static ResourceId resourceOf(ObjectName name) {
        String[] path = name.bucket().equals(Buckets.SYSTEM) ? name.key().split("/", 3) : new String[0];
        return switch (path.length < 3 ? "" : path[0] + "/") {
            case Buckets.SYSTEM_BUILDS, Buckets.SYSTEM_SECRETS, Buckets.SYSTEM_TELEMETRY ->
                ResourceType.APPLICATION.id(path[1]);
            case Buckets.SYSTEM_TEXTS -> textOwner(path[1], path[2]).orElse(ResourceType.BUCKET.id(name.bucket()));
            case "flow/" -> ResourceType.PIPELINE.id(path[1]);
            case "postgres/" ->
                ResourceType.DATABASE.id(DATABASE_SUFFIX.matcher(path[1]).replaceFirst(""));
            default -> ResourceType.BUCKET.id(name.bucket());
        };
    }

    /** Root can write any key, so the kind may be none that has objects. */
    private static Optional<ResourceId> textOwner(String kind, String rest) {
        return OWNERS.stream()
                .filter(type -> type.word().equals(kind))
                .findFirst()
                .map(type -> type.id(rest.split("/", 2)[0]));
    }

    /** Returns whether {@link #resourceOf} can return this id. */
    public static boolean mayOwn(ResourceId resource) {
        return OWNERS.contains(resource.type());
    }
}
