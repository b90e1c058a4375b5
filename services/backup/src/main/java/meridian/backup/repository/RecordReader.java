package meridian.backup.repository;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.NoSuchElementException;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.function.LongConsumer;
import meridian.base.ByteReader;

/** Reads what a {@link RecordWriter} wrote, depth first. */
final class RecordReader implements Iterator<byte[]> {
    /** Packs are downloaded in blocks, since neighbouring chunks are usually needed next. */
    private static final int BLOCK_BYTES = 1 << 20;

    private static final int BLOCKS_CACHED = 32;

    private final Repository repository;
    private final ChunkCodec codec;
    private final LongConsumer progress;
    private final Deque<ByteReader> path = new ArrayDeque<>();
    private final SequencedMap<Block, byte[]> blocks = new LinkedHashMap<>();
    private boolean atRecord;

    private record Block(String file, int start) {}

    RecordReader(Repository repository, ChunkRef root, LongConsumer progress) {
        this.repository = repository;
        this.codec = new ChunkCodec(repository.encryption());
        this.progress = progress;
        enter(root);
    }

    @Override
    public boolean hasNext() {
        while (!atRecord && !path.isEmpty()) {
            ByteReader chunk = path.element();
            switch (chunk.hasMore() ? chunk.u8() : -1) {
                case RecordWriter.RECORD -> atRecord = true;
                case RecordWriter.REFERENCE -> enter(ChunkRef.read(chunk));
                case RecordWriter.IDENTITY -> chunk.bytes();
                default -> path.pop();
            }
        }
        return atRecord;
    }

    @Override
    public byte[] next() {
        if (!hasNext()) {
            throw new NoSuchElementException();
        }
        atRecord = false;
        byte[] record = path.element().byteArray();
        progress.accept(record.length);
        return record;
    }

    private void enter(ChunkRef chunk) {
        String file = Repository.file(Repository.PACKS, chunk.pack());
        byte[] stored = new byte[chunk.length()];
        for (int done = 0; done < stored.length; ) {
            int within = (chunk.offset() + done) % BLOCK_BYTES;
            byte[] block = read(new Block(file, chunk.offset() + done - within));
            int count = Math.min(stored.length - done, block.length - within);
            if (count <= 0) {
                throw repository.markDamaged(file);
            }
            System.arraycopy(block, within, stored, done, count);
            done += count;
        }
        path.push(new ByteReader(codec.decode(chunk, stored).orElseThrow(() -> repository.markDamaged(file))));
    }

    private byte[] read(Block block) {
        byte[] bytes = Optional.ofNullable(blocks.get(block))
                .or(() -> repository.read(block.file, block.start, (long) block.start + BLOCK_BYTES))
                .orElseThrow(() -> Repository.damaged(block.file));
        blocks.putLast(block, bytes);
        if (blocks.size() > BLOCKS_CACHED) {
            blocks.pollFirstEntry();
        }
        return bytes;
    }
}
