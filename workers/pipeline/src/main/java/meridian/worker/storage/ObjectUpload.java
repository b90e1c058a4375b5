package meridian.worker.storage;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.channels.ClosedChannelException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import meridian.s3.ObjectName;
import meridian.s3.S3Client;
import org.apache.flink.core.fs.RecoverableFsDataOutputStream;
import org.apache.flink.core.fs.RecoverableWriter;

/** Writes an object in parts. It becomes visible when it is closed, or for a sink when it is committed. */
final class ObjectUpload extends RecoverableFsDataOutputStream {
    private final ObjectClient client;
    private final ObjectName name;
    private final boolean commitsAtClose;
    private final ByteArrayOutputStream part = new ByteArrayOutputStream();
    private final List<String> etags = new ArrayList<>();
    private String id = "";
    private long size;
    private boolean closed;

    ObjectUpload(ObjectClient client, ObjectName name, boolean commitsAtClose) {
        this.client = client;
        this.name = name;
        this.commitsAtClose = commitsAtClose;
    }

    @Override
    public void write(int value) throws IOException {
        write(new byte[] {(byte) value}, 0, 1);
    }

    @Override
    public synchronized void write(byte[] bytes, int offset, int length) throws IOException {
        if (closed) {
            throw new ClosedChannelException();
        }
        for (int copied = 0; copied < length; ) {
            if (part.size() == S3Client.PART_BYTES) {
                uploadPart();
            }
            int count = Math.min(length - copied, S3Client.PART_BYTES - part.size());
            part.write(bytes, offset + copied, count);
            copied += count;
        }
        size += length;
    }

    private void uploadPart() throws IOException {
        if (id.isEmpty()) {
            id = client.send("POST", name, Map.of("uploads", "")).xml().text("UploadId");
        }
        etags.add(client.send(
                        "PUT",
                        name,
                        Map.of("uploadId", id, "partNumber", Integer.toString(etags.size() + 1)),
                        Map.of(),
                        part.toByteArray())
                .etag());
        part.reset();
    }

    @Override
    public synchronized RecoverableFsDataOutputStream.Committer closeForCommit() throws IOException {
        if (closed) {
            throw new ClosedChannelException();
        }
        uploadPart();
        closed = true;
        return new PendingUploads.Commit(client, new PendingUploads.Upload(name.bucket(), name.key(), id, etags));
    }

    @Override
    public synchronized void close() throws IOException {
        if (closed) {
            return;
        }
        if (commitsAtClose && id.isEmpty()) {
            client.send("PUT", name, Map.of(), Map.of(), part.toByteArray());
        } else if (commitsAtClose) {
            closeForCommit().commit();
        } else if (!id.isEmpty()) {
            client.send("DELETE", name, Map.of("uploadId", id));
        }
        closed = true;
    }

    @Override
    public synchronized long getPos() {
        return size;
    }

    @Override
    public void flush() {}

    @Override
    public void sync() {}

    @Override
    public RecoverableWriter.ResumeRecoverable persist() {
        throw new UnsupportedOperationException("sinks close their files at each checkpoint");
    }
}
