package meridian.server;

import java.nio.file.Path;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** {@link TlsFiles} in JSON. */
public record TlsPaths(
        String certificate, String key, @Nullable String authorities) {
    public static @Nullable TlsPaths of(Optional<TlsFiles> files) {
        return files.map(each -> new TlsPaths(
                        each.certificate().toString(),
                        each.key().toString(),
                        each.authorities().map(Path::toString).orElse(null)))
                .orElse(null);
    }

    public static Optional<TlsFiles> files(@Nullable TlsPaths tls) {
        return Optional.ofNullable(tls)
                .map(each -> new TlsFiles(
                        Path.of(each.certificate),
                        Path.of(each.key),
                        Optional.ofNullable(each.authorities).map(Path::of)));
    }
}
