package meridian.worker.storage;

import java.io.FileNotFoundException;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import meridian.s3.ObjectName;
import meridian.s3.Xml;
import meridian.server.Json;
import org.apache.flink.core.fs.Path;
import org.apache.flink.core.fs.RecoverableFsDataOutputStream;
import org.apache.flink.core.fs.RecoverableWriter;
import org.apache.flink.core.io.SimpleVersionedSerializer;

/** The two-phase commit of files: a checkpoint has the parts of a multipart upload, which is completed afterwards. */
record PendingUploads(ObjectClient client) implements RecoverableWriter {
    record Upload(String bucket, String key, String id, List<String> etags)
            implements RecoverableWriter.ResumeRecoverable {}

    record Commit(ObjectClient client, Upload upload) implements RecoverableFsDataOutputStream.Committer {
        @Override
        public void commit() throws IOException {
            ObjectName name = new ObjectName(upload.bucket, upload.key);
            Xml parts = new Xml("CompleteMultipartUpload");
            for (int i = 0; i < upload.etags.size(); i++) {
                parts.child("Part").add("PartNumber", i + 1).add("ETag", upload.etags.get(i));
            }
            try {
                client.send("POST", name, Map.of("uploadId", upload.id), Map.of(), parts.document());
            } catch (FileNotFoundException _) {
                // This throws unless an earlier request has completed the upload.
                client.send("HEAD", name, Map.of());
            }
        }

        @Override
        public void commitAfterRecovery() throws IOException {
            commit();
        }

        @Override
        public Upload getRecoverable() {
            return upload;
        }
    }

    private record Serializer<T>(Class<? extends T> type) implements SimpleVersionedSerializer<T> {
        @Override
        public int getVersion() {
            return 1;
        }

        @Override
        public byte[] serialize(T upload) {
            return Json.encode(upload);
        }

        @Override
        public T deserialize(int version, byte[] json) throws IOException {
            return Json.MAPPER.readValue(json, type);
        }
    }

    @Override
    public RecoverableFsDataOutputStream open(Path path) {
        return new ObjectUpload(client, ObjectClient.nameOf(path), false);
    }

    @Override
    public Commit recoverForCommit(RecoverableWriter.CommitRecoverable upload) {
        return new Commit(client, (Upload) upload);
    }

    @Override
    public SimpleVersionedSerializer<RecoverableWriter.CommitRecoverable> getCommitRecoverableSerializer() {
        return new Serializer<>(Upload.class);
    }

    @Override
    public SimpleVersionedSerializer<RecoverableWriter.ResumeRecoverable> getResumeRecoverableSerializer() {
        return new Serializer<>(Upload.class);
    }

    @Override
    public boolean supportsResume() {
        return false;
    }

    @Override
    public RecoverableFsDataOutputStream recover(RecoverableWriter.ResumeRecoverable upload) {
        throw new UnsupportedOperationException("see supportsResume");
    }

    @Override
    public boolean requiresCleanupOfRecoverableState() {
        return false;
    }

    @Override
    public boolean cleanupRecoverableState(RecoverableWriter.ResumeRecoverable upload) {
        return false;
    }
}
