package meridian.files.chunk;

import java.util.List;
import java.util.stream.IntStream;
import meridian.base.NodeId;

/**
 * Metadata of a blob.
 *
 * @param nodes the nodes that should store all its chunks
 */
public record Blob(BlobId id, long size, List<NodeId> nodes) {
    public List<ChunkId> chunks() {
        return IntStream.range(0, (int) Math.ceilDiv(size, ChunkId.CHUNK_BYTES))
                .mapToObj(index -> new ChunkId(id, index))
                .toList();
    }

    int length(ChunkId chunk) {
        return (int) Math.min(ChunkId.CHUNK_BYTES, size - (long) chunk.index() * ChunkId.CHUNK_BYTES);
    }
}
