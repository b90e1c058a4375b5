package meridian.backup.repository;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.zip.CRC32C;
import meridian.base.ByteWriter;
import meridian.base.Bytes;
import meridian.base.SplitMix;
import meridian.component.BackupSource;

/**
 * Turns records into a tree of chunks. A chunk ends after an entry with a certain hash, so an inserted or deleted record changes only its
 * own chunk and those above it.
 */
class RecordWriter implements BackupSource.Records {
    // The kinds of a chunk's entries.
    static final int RECORD = 0;
    static final int REFERENCE = 1;
    static final int IDENTITY = 2;
    static final int SECTION = 3;

    private static final int CHUNK_BYTES_MIN = 1 << 10;
    private static final int CHUNK_BYTES_MEAN = 8 << 10;
    private static final int CHUNK_BYTES_MAX = 64 << 10;

    private final PackWriter packs;
    private final BackupWriter.Listener listener;

    /** The unfinished chunk of each level of the tree, from the leaves up. */
    private final List<ByteWriter> levels = new ArrayList<>(List.of(new ByteWriter(CHUNK_BYTES_MIN)));

    private final Map<Long, Long> used = new HashMap<>();
    private long bytes;

    RecordWriter(PackWriter packs, BackupWriter.Listener listener) {
        this.packs = packs;
        this.listener = listener;
    }

    @Override
    public void write(byte[] record) {
        listener.read(record.length);
        bytes += record.length;
        byte[] entry =
                new ByteWriter(record.length + 16).u8(RECORD).bytes(record).toArray();
        if (record.length > CHUNK_BYTES_MEAN) {
            refer(0, store(entry));
        } else {
            add(0, entry, entry);
        }
    }

    @Override
    public void writeImmutable(String identity, Consumer<BackupSource.Records> content) {
        byte[] label = label(identity);
        Optional<Tree> known = packs.findImmutable(label);
        known.ifPresent(tree -> listener.skipped(tree.bytes()));
        Tree tree = known.orElseGet(() -> {
            RecordWriter section = new RecordWriter(packs, listener);
            content.accept(section);
            // Makes the root a new chunk, so that the pack whose index has the identity stays in use.
            section.levels.getLast().raw(label);
            return packs.addImmutable(label, section.close());
        });
        bytes += tree.bytes();
        tree.addUsageTo(used);
        refer(0, tree.root());
    }

    static byte[] label(String identity) {
        return new ByteWriter(1 << 7).u8(IDENTITY).text(identity).toArray();
    }

    @Override
    public void writeSection(String name, Consumer<BackupSource.Records> content) {
        RecordWriter section = new RecordWriter(packs, listener);
        content.accept(section);
        Tree tree = section.close();
        bytes += tree.bytes();
        tree.addUsageTo(used);
        add(
                0,
                tree.root().write(new ByteWriter(1 << 7).u8(SECTION).text(name)).toArray(),
                Bytes.utf8(name).array());
    }

    private ChunkRef store(byte[] chunk) {
        ChunkRef stored = packs.add(chunk);
        used.merge(stored.pack(), (long) stored.length(), Long::sum);
        return stored;
    }

    private void refer(int level, ChunkRef chunk) {
        add(
                level,
                chunk.write(new ByteWriter(1 << 6).u8(REFERENCE)).toArray(),
                chunk.id().array());
    }

    private void add(int level, byte[] entry, byte[] hashed) {
        if (level == levels.size()) {
            levels.add(new ByteWriter(CHUNK_BYTES_MIN));
        }
        int length = levels.get(level).raw(entry).length();
        CRC32C hash = new CRC32C();
        hash.update(hashed);
        boolean boundary = Math.floorMod(SplitMix.mix(hash.getValue()), CHUNK_BYTES_MEAN) < entry.length;
        if (length >= (boundary ? CHUNK_BYTES_MIN : CHUNK_BYTES_MAX)) {
            endChunk(level);
        }
    }

    private void endChunk(int level) {
        refer(
                level + 1,
                store(levels.set(level, new ByteWriter(CHUNK_BYTES_MIN)).toArray()));
    }

    Tree close() {
        for (int level = 0; level < levels.size() - 1; level++) {
            endChunk(level);
        }
        return new Tree(store(levels.getLast().toArray()), bytes, used);
    }
}
