package meridian.files.chunk;

import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import meridian.cluster.ResidencyTable;
import meridian.component.Buckets;
import meridian.s3.ObjectName;

/**
 * Decides where a blob is placed.
 *
 * @param resource the id under which its residency is found
 * @param home of the bucket that it was written to
 */
public record BlobOwner(String resource, String home) {
    public static final String BUCKETS = "buckets/";

    /** The folder of a database has a suffix that tells it from earlier ones of the same name. */
    private static final Pattern DATABASE_SUFFIX = Pattern.compile("(-\\p{XDigit}{8}|\\.restore)$");

    public static BlobOwner of(ObjectName name, String home) {
        return new BlobOwner(resourceOf(name), home);
    }

    /** Returns the id of the resource whose content an object is. In the system bucket its folder decides that. */
    public static String resourceOf(ObjectName name) {
        String[] path = name.bucket().equals(Buckets.SYSTEM) ? name.key().split("/", 3) : new String[0];
        return switch (path.length < 3 ? "" : path[0] + "/") {
            case Buckets.SYSTEM_BUILDS, Buckets.SYSTEM_SECRETS, Buckets.SYSTEM_TELEMETRY ->
                ResidencyTable.APPLICATIONS + path[1];
            case Buckets.SYSTEM_TEXTS -> textOwner(path[1], path[2]).orElse(BUCKETS + name.bucket());
            case "flow/" -> "pipelines/" + path[1];
            case "postgres/" -> "databases/" + DATABASE_SUFFIX.matcher(path[1]).replaceFirst("");
            default -> BUCKETS + name.bucket();
        };
    }

    /** Root can write any key, so the kind may be none that has objects. */
    private static Optional<String> textOwner(String kind, String rest) {
        String id = kind + "/" + rest.split("/", 2)[0];
        return mayOwn(id) ? Optional.of(id) : Optional.empty();
    }

    /** Returns whether {@link #resourceOf} can return this id. */
    public static boolean mayOwn(String resource) {
        return Stream.of(BUCKETS, ResidencyTable.APPLICATIONS, "pipelines/", "databases/")
                .anyMatch(resource::startsWith);
    }
}
