package meridian.s3;

import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.regex.Pattern;
import meridian.access.AccessKey;
import meridian.base.Bytes;
import meridian.base.Disk;
import meridian.base.Machine;
import meridian.command.Failure;
import meridian.server.TlsFiles;
import meridian.server.config.Fields;
import meridian.server.config.Kind;
import meridian.server.config.Kinds;

/**
 * A folder, or a bucket of any provider.
 *
 * @param url an absolute path, or {@code https://HOST/BUCKET/PREFIX}
 * @param credentials a file; empty for the environment
 */
public record StorageLocation(String url, String region, Optional<Path> credentials, Optional<Path> authorities) {
    private static final int ATTEMPTS = 5;

    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    public StorageLocation {
        if (!url.startsWith("/")
                && (!url.matches("https?://[^/@]+/[^/].*") || (authorities.isPresent() && url.startsWith("http:")))) {
            throw new IllegalArgumentException(
                    "a location is an absolute path or https://HOST/BUCKET/PREFIX, and only https has authorities");
        }
    }

    public static StorageLocation read(Fields fields) {
        return new StorageLocation(
                fields.required(
                        "url",
                        Kind.of("a path or a URL", "/mnt/storage", text -> text),
                        "A folder as an absolute path, or a bucket as `https://HOST/BUCKET/PREFIX`."),
                fields.value("region", Kinds.TEXT, SigV4.ANY_REGION, "The bucket's region."),
                fields.optional(
                                "credentials",
                                Kinds.FILE,
                                "A file that sets `AWS_ACCESS_KEY_ID` and `AWS_SECRET_ACCESS_KEY`, read at each use. Without it they come from the environment.")
                        .map(fields.folder()::resolve),
                fields.optional(
                                "authorities",
                                Kinds.FILE,
                                "PEM file with the trusted CA certificates, instead of Java's.")
                        .map(fields.folder()::resolve));
    }

    public RemoteStorage open(Disk disk) {
        if (url.startsWith("/")) {
            return new FolderStorage(disk, Path.of(url));
        }
        URI uri = URI.create(url.endsWith("/") ? url : url + "/");
        // The signed host must match the Host header, which omits the default port.
        String endpoint = (uri.getScheme() + "://" + uri.getRawAuthority())
                .replaceFirst(url.startsWith("https") ? ":443$" : ":80$", "");
        AccessKey key = new AccessKey(credential("AWS_ACCESS_KEY_ID", disk), credential("AWS_SECRET_ACCESS_KEY", disk));
        return new BucketStorage(
                new S3Client(
                        URI.create(endpoint),
                        region,
                        key,
                        authorities.map(file -> TlsFiles.clientSockets(file, null, null)),
                        TIMEOUT,
                        ATTEMPTS),
                ObjectName.parse(uri.getPath()),
                disk);
    }

    private String credential(String name, Disk disk) {
        Optional<String> found = credentials.isEmpty()
                ? Machine.variable(name)
                : Pattern.compile("(?im)^[^#\\n]*" + name + " *= *[\"']?([^\\s\"']+)")
                        .matcher(Bytes.wrap(disk.read(credentials.get())).toUtf8())
                        .results()
                        .map(match -> match.group(1))
                        .findFirst();
        return found.orElseThrow(() -> new Failure(
                name + " is not set in " + credentials.map(Path::toString).orElse("the environment") + "."));
    }
}
