package meridian.s3;

import java.io.InputStream;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import meridian.base.Disk;

/** Stores files as the objects below a prefix of a bucket. */
record BucketStorage(S3Client s3, ObjectName prefix, Disk disk) implements RemoteStorage {
    private ObjectName object(String name) {
        return prefix.with(prefix.key() + name);
    }

    @Override
    public void put(String name, Path file) {
        s3.upload(disk, file, object(name), _ -> {});
    }

    @Override
    public void put(String name, byte[] content) {
        s3.call("PUT", object(name), Map.of(), content).bytes();
    }

    @Override
    public Optional<InputStream> open(String name, long from, long to) {
        // An empty object has no range at all.
        Map<String, String> range =
                from == 0 && to == END ? Map.of() : Map.of("Range", "bytes=" + from + "-" + (to == END ? "" : to - 1));
        S3Client.Response response = s3.send("GET", object(name), Map.of(), range, S3Client.NO_BODY);
        if (response.status() == 404) {
            response.bytes();
            return Optional.empty();
        }
        return Optional.of(response.orFail(object(name)).body());
    }

    @Override
    public List<String> names() {
        return s3.objects(prefix)
                .map(each -> each.text("Key").substring(prefix.key().length()))
                .sorted()
                .toList();
    }

    @Override
    public void delete(String name) {
        s3.call("DELETE", object(name), Map.of(), S3Client.NO_BODY).bytes();
    }
}
