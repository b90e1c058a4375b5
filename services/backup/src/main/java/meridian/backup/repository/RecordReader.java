package meridian.backup.repository;

import java.io.ByteArrayOutputStream;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.NoSuchElementException;
import java.util.Objects;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.function.LongConsumer;
import java.util.function.Predicate;
import meridian.base.ByteReader;
import meridian.command.Failure;
import org.jspecify.annotations.Nullable;

/** Reads what a {@link RecordWriter} wrote, depth first. */
final class RecordReader implements Iterator<byte[]> {
    /** Packs are downloaded in blocks, since neighbouring chunks are usually needed next. */
    private static final int BLOCK_BYTES = 1 << 20;

    private static final int BLOCKS_CACHED = 32;

    private final Repository repository;
    private final ChunkCodec codec;
    private final Predicate<String> sections;
    private final LongConsumer progress;
    private final Deque<ByteReader> path = new ArrayDeque<>();
    private final SequencedMap<Block, byte[]> blocks = new LinkedHashMap<>();
    private byte @Nullable [] next;

    private record Block(String file, long start) {}

    RecordReader(Repository repository, ChunkRef root, Predicate<String> sections, LongConsumer progress) {
        this.sections = sections;
        this.repository = repository;
        this.codec = new ChunkCodec(repository.encryption());
        this.progress = progress;
        enter(root);
    }

    @Override
    public boolean hasNext() {
        try {
            while (next == null && !path.isEmpty()) {
                ByteReader chunk = path.element();
                switch (chunk.hasMore() ? chunk.u8() : -1) {
                    case RecordWriter.RECORD -> next = chunk.byteArray();
                    case RecordWriter.REFERENCE -> enter(ChunkRef.read(chunk));
                    case RecordWriter.IDENTITY -> chunk.bytes();
                    case RecordWriter.SECTION -> {
                        boolean wanted = sections.test(chunk.text());
                        ChunkRef root = ChunkRef.read(chunk);
                        if (wanted) {
                            enter(root);
                        }
                    }
                    default -> path.pop();
                }
            }
        } catch (ByteReader.Malformed _) {
            throw new Failure("The backup is damaged: a chunk is malformed.");
        }
        return next != null;
    }

    @Override
    public byte[] next() {
        if (!hasNext()) {
            throw new NoSuchElementException();
        }
        byte[] record = Objects.requireNonNull(next);
        next = null;
        progress.accept(record.length);
        return record;
    }

    private void enter(ChunkRef chunk) {
        String file = Repository.file(Repository.PACKS, chunk.pack());
        // The length is allocated only as far as the pack has that many bytes.
        ByteArrayOutputStream stored = new ByteArrayOutputStream(Math.min(chunk.length(), BLOCK_BYTES));
        while (stored.size() < chunk.length()) {
            long position = (long) chunk.offset() + stored.size();
            int within = (int) (position % BLOCK_BYTES);
            byte[] block = read(new Block(file, position - within));
            int count = Math.min(chunk.length() - stored.size(), block.length - within);
            if (count <= 0) {
                throw repository.markDamaged(file);
            }
            stored.write(block, within, count);
        }
        path.push(new ByteReader(
                codec.decode(chunk, stored.toByteArray()).orElseThrow(() -> repository.markDamaged(file))));
    }

    private byte[] read(Block block) {
        byte[] bytes = Optional.ofNullable(blocks.get(block))
                .or(() -> repository.read(block.file, block.start, block.start + BLOCK_BYTES))
                .orElseThrow(() -> Repository.damaged(block.file));
        blocks.putLast(block, bytes);
        if (blocks.size() > BLOCKS_CACHED) {
            blocks.pollFirstEntry();
        }
        return bytes;
    }
}
