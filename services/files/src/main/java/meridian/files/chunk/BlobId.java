package meridian.files.chunk;

import meridian.base.ByteReader;
import meridian.base.ByteWriter;

/**
 * Id of the data of one PutObject or UploadPart. It determines which row would refer to the blob.
 *
 * @param epoch the writer's epoch: once it has ended, no new row can refer to the blob
 * @param attempt distinguishes uploads of the same part
 */
public record BlobId(Uid body, int part, long epoch, long attempt) {
    public ByteWriter write(ByteWriter out) {
        return body.write(out).u64(part).u64(epoch).u64(attempt);
    }

    public static BlobId read(ByteReader in) {
        return new BlobId(Uid.read(in), (int) in.u64(), in.u64(), in.u64());
    }

    /** Returns an id that stands for all blobs of a body. The numbers of real parts begin at 1. */
    public static BlobId allOf(Uid body) {
        return new BlobId(body, 0, 0, 0);
    }

    public boolean isAll() {
        return part == 0;
    }
}
