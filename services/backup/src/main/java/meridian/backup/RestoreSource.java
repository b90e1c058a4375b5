package meridian.backup;

import java.nio.file.Path;
import java.util.Optional;
import meridian.backup.repository.Backup;
import meridian.backup.repository.Repository;
import meridian.base.Disk;
import meridian.base.Encryption;
import meridian.cluster.Rpc;
import meridian.s3.StorageLocation;
import meridian.server.encryption.MasterKeys;

/** The backup that a restored node has to finish restoring. Paths are absolute; empty stands for none. */
public record RestoreSource(
        String backup,
        String url,
        String region,
        String credentials,
        String authorities,
        String keyFile,
        String keyCommand) {
    public static final Rpc.Codec<RestoreSource> JSON = Rpc.Codec.json(RestoreSource.class);

    public static RestoreSource of(Backup backup, StorageLocation location, MasterKeys keys) {
        return new RestoreSource(
                backup.name(),
                location.url(),
                location.region(),
                text(location.credentials()),
                text(location.authorities()),
                text(keys.file()),
                keys.command().orElse(""));
    }

    private static String text(Optional<Path> path) {
        return path.map(found -> found.toAbsolutePath().toString()).orElse("");
    }

    private static Optional<String> given(String text) {
        return Optional.of(text).filter(_ -> !text.isEmpty());
    }

    /** @param configured is preferred if it has the same URL, since a service lacks the environment of the command */
    Repository open(Optional<StorageLocation> configured, Disk disk) {
        StorageLocation location = configured
                .filter(own -> own.url().equals(url))
                .orElse(new StorageLocation(
                        url,
                        region,
                        given(credentials).map(Path::of),
                        given(authorities).map(Path::of)));
        return new Repository(location.open(disk), Encryption.NONE)
                .unlock(new MasterKeys(given(keyFile).map(Path::of), given(keyCommand)), disk);
    }
}
