package meridian.worker.storage;

import java.io.IOException;
import java.net.URI;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import meridian.s3.ObjectName;
import meridian.s3.Xml;
import org.apache.flink.core.fs.BlockLocation;
import org.apache.flink.core.fs.FSDataInputStream;
import org.apache.flink.core.fs.FSDataOutputStream;
import org.apache.flink.core.fs.FileStatus;
import org.apache.flink.core.fs.FileSystem;
import org.apache.flink.core.fs.Path;
import org.apache.flink.core.fs.RecoverableWriter;

/** Folders are only prefixes of keys: they are in listings, but are never created and have no status of their own. */
final class BucketFileSystem extends FileSystem {
    private final URI uri;
    private final ObjectClient client;

    BucketFileSystem(URI uri, ObjectClient client) {
        this.uri = uri;
        this.client = client;
    }

    private record Status(Path getPath, boolean isDir, long getLen, long getModificationTime) implements FileStatus {
        @Override
        public long getBlockSize() {
            return getLen;
        }

        @Override
        public short getReplication() {
            return 1;
        }

        @Override
        public long getAccessTime() {
            return 0;
        }
    }

    /** Only the statuses in a listing have a modification time. */
    @Override
    public FileStatus getFileStatus(Path path) throws IOException {
        return new Status(
                path,
                false,
                client.send("HEAD", ObjectClient.nameOf(path), Map.of()).length(),
                0);
    }

    @Override
    public FileStatus[] listStatus(Path folder) throws IOException {
        ObjectName name = ObjectClient.nameOf(folder);
        Map<String, String> query = new HashMap<>(
                Map.of("list-type", "2", "delimiter", "/", "prefix", name.key().isEmpty() ? "" : name.key() + "/"));
        List<FileStatus> children = new ArrayList<>();
        String next;
        do {
            Xml page = client.send("GET", name.with(""), query).xml();
            page.all("CommonPrefixes")
                    .forEach(each -> children.add(new Status(pathOf(name.with(each.text("Prefix"))), true, 0, 0)));
            page.all("Contents")
                    .forEach(each -> children.add(new Status(
                            pathOf(name.with(each.text("Key"))),
                            false,
                            Long.parseLong(each.text("Size")),
                            Instant.parse(each.text("LastModified")).toEpochMilli())));
            next = page.text("NextContinuationToken");
            query.put("continuation-token", next);
        } while (!next.isEmpty());
        return children.toArray(FileStatus[]::new);
    }

    /** Aborts up to 1,000 unfinished uploads. */
    void abortUploads(Path folder, Predicate<Path> which) throws IOException {
        ObjectName name = ObjectClient.nameOf(folder);
        for (Xml upload : client.send("GET", name.with(""), Map.of("uploads", "", "prefix", name.key() + "/"))
                .xml()
                .all("Upload")) {
            ObjectName object = name.with(upload.text("Key"));
            if (which.test(pathOf(object))) {
                client.send("DELETE", object, Map.of("uploadId", upload.text("UploadId")));
            }
        }
    }

    private Path pathOf(ObjectName name) {
        return new Path(uri.getScheme(), uri.getAuthority(), "/" + name);
    }

    @Override
    public FSDataInputStream open(Path path) throws IOException {
        return new ObjectDownload(client, ObjectClient.nameOf(path));
    }

    @Override
    public FSDataInputStream open(Path path, int bufferSize) throws IOException {
        return open(path);
    }

    /** It always overwrites. Flink forbids that only for files with random names. */
    @Override
    public FSDataOutputStream create(Path path, FileSystem.WriteMode mode) {
        return new ObjectUpload(client, ObjectClient.nameOf(path), true);
    }

    @Override
    public RecoverableWriter createRecoverableWriter() {
        return new PendingUploads(client);
    }

    @Override
    public boolean delete(Path path, boolean recursive) throws IOException {
        if (recursive) {
            Folders.delete(path, _ -> true);
        }
        client.send("DELETE", ObjectClient.nameOf(path), Map.of());
        return true;
    }

    @Override
    public boolean mkdirs(Path folder) {
        return true;
    }

    @Override
    public boolean rename(Path from, Path to) throws IOException {
        throw new IOException("Objects cannot be renamed");
    }

    @Override
    public URI getUri() {
        return uri;
    }

    @Override
    public Path getWorkingDirectory() {
        return new Path(uri);
    }

    @Override
    public Path getHomeDirectory() {
        return new Path(uri);
    }

    @Override
    public BlockLocation[] getFileBlockLocations(FileStatus file, long start, long length) {
        return new BlockLocation[0];
    }

    @Override
    public boolean isDistributedFS() {
        return true;
    }
}
