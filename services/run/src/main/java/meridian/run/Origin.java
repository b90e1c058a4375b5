package meridian.run;

import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * What a process gets from a release of its application.
 *
 * @param release the one that has last changed the process; 0 until a release has it
 * @param build the hash of its files
 * @param image the reference of a container image
 * @param secrets their versions, by name; 0 until a release has chosen one
 */
public record Origin(
        String application,
        int release,
        @Nullable String build,
        @Nullable String image,
        Map<String, Long> secrets) {
    private static final String BUILT = "localhost/meridian-built/";

    /** Returns the reference of the image that a build has as its first entry. */
    public static String builtImage(String application, String build) {
        return BUILT + application + ":" + build;
    }

    /** Returns whether an image is in a build, and not in a registry. */
    public static boolean isBuilt(String image) {
        return image.startsWith(BUILT);
    }

    public Origin withRelease(int number) {
        return new Origin(application, number, build, image, secrets);
    }

    public Origin withImage(String reference) {
        return new Origin(application, release, build, reference, secrets);
    }

    public Origin withSecrets(Map<String, Long> versions) {
        return new Origin(application, release, build, image, versions);
    }

    /** Returns the reference of an image without its tag and its digest. */
    public static String repositoryOf(String image) {
        return image.replaceFirst("[:@][^/]*$", "");
    }
}
