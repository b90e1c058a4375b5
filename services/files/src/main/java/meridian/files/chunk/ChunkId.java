package meridian.files.chunk;

import meridian.base.ByteReader;
import meridian.base.ByteWriter;
import meridian.base.Bytes;

/** Id of a chunk of a blob. All but the last have the same size, so no chunk lists are stored. */
public record ChunkId(BlobId blob, int index) {
    public static final int CHUNK_BYTES = 512 << 10;
    static final int KEY_BYTES = 48;

    Bytes key() {
        return blob.write(new ByteWriter(KEY_BYTES)).u64(index).toBytes();
    }

    static ChunkId read(ByteReader in) {
        return new ChunkId(BlobId.read(in), (int) in.u64());
    }
}
