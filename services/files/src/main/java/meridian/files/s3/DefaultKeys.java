package meridian.files.s3;

import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import meridian.access.AccessKey;

/**
 * The access keys that are valid while access control is off. They are well known, so they are not accepted from web
 * pages, by cross-site requests or by DNS rebinding.
 *
 * @param extra besides {@link AccessKey#OPEN}
 * @param remote whether other machines may use them
 */
public record DefaultKeys(List<AccessKey> extra, boolean remote) {
    public static final DefaultKeys LOCAL = new DefaultKeys(List.of(), false);

    private static final Pattern LOOPBACK =
            Pattern.compile("(?i)(https?://)?(([\\w.-]+\\.)?localhost|127(\\.\\d+){3}|0\\.0\\.0\\.0|\\[::1])(:\\d+)?");
    /** IP addresses, and names that public DNS cannot resolve, such as those of containers. */
    private static final Pattern PRIVATE =
            Pattern.compile("(?i)([\\w-]+|[\\d.]+|\\[[\\da-f:]+]|[\\w.-]+\\.(internal|local|svc))(:\\d+)?");

    Optional<String> secret(String id, S3Request request) {
        return Stream.concat(extra.stream(), Stream.of(AccessKey.OPEN))
                .filter(key -> key.id().equals(id) && isAccepted(request))
                .map(AccessKey::secret)
                .findFirst();
    }

    private boolean isAccepted(S3Request request) {
        String host = request.header("host").orElse("");
        return (remote || request.exchange.from().isLoopbackAddress())
                && (LOOPBACK.matcher(host).matches()
                        || request.isInDomain()
                        || (remote && PRIVATE.matcher(host).matches()))
                && request.header("origin")
                        .map(origin -> LOOPBACK.matcher(origin).matches())
                        .orElse(true);
    }
}
