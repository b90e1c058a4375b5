package meridian.pipeline;

import java.io.Serializable;
import java.net.URL;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import meridian.server.config.Kind;

/**
 * An object or a folder in one of the cluster's buckets.
 *
 * @param path without a slash at either end; empty for the whole bucket
 */
public record Location(String bucket, String path) implements Serializable {
    private static final Pattern URL =
            Pattern.compile("s3://([a-z0-9][a-z0-9-]{1,61}[a-z0-9])(?:/(?!\\.|/|.*/[./])([\\w=./-]{0,512}?))?/?");
    static final Kind<Location> KIND =
            Kind.of("a location such as s3://lake/orders", "s3://lake/orders", Location::parse);

    public static Location parse(String text) {
        Matcher url = URL.matcher(text);
        Syntax.require(url.matches(), "not a location");
        return new Location(url.group(1), Objects.requireNonNullElse(url.group(2), ""));
    }

    /** As a folder in a permission. */
    public String prefix() {
        return bucket + "/" + (path.isEmpty() ? "" : path + "/");
    }

    @Override
    public String toString() {
        return "s3://" + bucket + "/" + path;
    }
}
