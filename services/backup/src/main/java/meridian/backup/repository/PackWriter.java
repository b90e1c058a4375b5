package meridian.backup.repository;

import java.io.ByteArrayOutputStream;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongConsumer;
import meridian.base.ByteReader;
import meridian.base.ByteWriter;
import meridian.base.Bytes;
import meridian.base.Environment;
import meridian.base.Randomness;
import meridian.store.rocks.LocalTable;
import meridian.store.rocks.StorageConfig;

/** Uploads the chunks that no reusable pack has. Its index is on the local disk, since it grows with the data. */
final class PackWriter implements AutoCloseable {
    private static final int PACK_BYTES = 8 << 20;
    private static final int ENTRIES_MAX = 1 << 14;
    private static final StorageConfig MEMORY = new StorageConfig(8 << 20, 8 << 20, 1 << 20, 1);

    /** Keeps the index's keys for identities apart from those for chunks. */
    private static final Bytes IMMUTABLE = Bytes.utf8("i");

    private final Repository repository;
    private final ChunkCodec codec;
    private final Randomness randomness;
    private final LongConsumer uploaded;
    private final Optional<LocalTable> index;

    /** Rows of the index are written in batches, because each write waits for the disk. */
    private final Map<Bytes, Bytes> unwritten = new HashMap<>();

    private final Set<Long> usable = new HashSet<>();

    // The pack that is being filled, and its index.
    private final ByteArrayOutputStream content = new ByteArrayOutputStream();
    private final Map<Bytes, Bytes> entries = new HashMap<>();
    private long pack;
    private boolean failed;

    /** @param scratch the folder of the index; empty for a writer of so few chunks that their index fits into memory */
    PackWriter(Repository repository, Optional<Path> scratch, Environment machine, LongConsumer uploaded) {
        this.repository = repository;
        this.codec = new ChunkCodec(repository.encryption());
        this.randomness = machine.randomness();
        this.uploaded = uploaded;
        this.index = scratch.map(folder -> {
            LocalTable.create(folder, MEMORY, machine.disk());
            return new LocalTable(folder, MEMORY, machine.disk());
        });
        begin();
    }

    private void begin() {
        pack = randomness.nextLong();
        usable.add(pack);
        content.reset();
        entries.clear();
    }

    /**
     * Lets this backup refer to an existing pack, unless less than half of it is still used. Then its live chunks are uploaded again,
     * and it is deleted with the old backups.
     */
    void reuse(long existing, long usedBytes) {
        repository
                .readChecked(Repository.file(Repository.INDEXES, existing))
                .map(ByteReader::new)
                .ifPresent(in -> {
                    if (usedBytes >= in.varint() / 2) {
                        Map<Bytes, Bytes> rows = new HashMap<>();
                        while (in.hasMore()) {
                            rows.put(in.bytes(), in.bytes());
                        }
                        remember(rows);
                        usable.add(existing);
                    }
                });
    }

    private void remember(Map<Bytes, Bytes> rows) {
        unwritten.putAll(rows);
        if (index.isPresent() && unwritten.size() >= ENTRIES_MAX) {
            index.get().write(List.of(), unwritten);
            unwritten.clear();
        }
    }

    private Optional<ByteReader> find(Bytes key) {
        return Optional.ofNullable(entries.get(key))
                .or(() -> Optional.ofNullable(unwritten.get(key)))
                .map(entry -> new ByteReader(entry.array()))
                .or(() -> index.flatMap(table -> table.get(key)));
    }

    ChunkRef add(byte[] chunk) {
        Bytes id = codec.id(chunk);
        return find(id).map(ChunkRef::read).orElseGet(() -> {
            if (content.size() + chunk.length > PACK_BYTES || entries.size() >= ENTRIES_MAX) {
                flush();
            }
            byte[] stored = codec.encode(chunk);
            ChunkRef added = new ChunkRef(id, pack, content.size(), stored.length, chunk.length);
            content.writeBytes(stored);
            entries.put(id, added.write(new ByteWriter(1 << 6)).toBytes());
            return added;
        });
    }

    Optional<Tree> findImmutable(byte[] identity) {
        return find(IMMUTABLE.concat(codec.id(identity)))
                .map(Tree::read)
                .filter(tree -> usable.containsAll(tree.packs().keySet()));
    }

    Tree addImmutable(byte[] identity, Tree tree) {
        entries.put(IMMUTABLE.concat(codec.id(identity)), Bytes.wrap(tree.encode()));
        return tree;
    }

    /** Returns whether the last upload failed. */
    boolean hasFailed() {
        return failed;
    }

    void flush() {
        if (content.size() == 0) {
            return;
        }
        failed = true;
        String file = Repository.file(Repository.PACKS, pack);
        byte[] bytes = content.toByteArray();
        repository.storage().put(file, bytes);
        if (repository.read(file).filter(found -> Arrays.equals(found, bytes)).isEmpty()) {
            throw Repository.damaged(file);
        }
        ByteWriter list = new ByteWriter(1 << 10).varint(bytes.length);
        entries.forEach((key, value) -> list.bytes(key).bytes(value));
        uploaded.accept(
                (long) bytes.length + repository.putChecked(Repository.file(Repository.INDEXES, pack), list.toArray()));
        remember(entries);
        failed = false;
        begin();
    }

    @Override
    public void close() {
        index.ifPresent(LocalTable::close);
    }
}
