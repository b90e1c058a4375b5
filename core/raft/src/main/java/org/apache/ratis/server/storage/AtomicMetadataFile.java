package org.apache.ratis.server.storage;

import java.io.ByteArrayOutputStream;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Properties;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiConsumer;
import java.util.zip.CRC32C;
import meridian.base.Invariant;
import meridian.server.PatchedLibrary;
import org.apache.ratis.util.FileUtils;

/**
 * The file with a replica's term and vote. Ratis 3.3 renames its temporary file even if writing it has failed, so an election on a
 * full disk leaves an empty file, and a replica that cannot start. Ratis has no extension point for it, hence this package.
 * The file also gets a checksum: with a changed term or vote, a member could vote twice in one term.
 */
public final class AtomicMetadataFile extends RaftStorageMetadataFileImpl {
    /** The keys are stored in order, so a truncated file loses this one last. */
    private static final String CHECKSUM = "checksum";

    private final Path path;
    private final BiConsumer<Path, byte[]> replace;
    private RaftStorageMetadata current;

    private AtomicMetadataFile(File file, BiConsumer<Path, byte[]> replace) throws IOException {
        super(file);
        this.path = file.toPath();
        this.replace = replace;
        this.current = load(file);
        Properties stored = new Properties();
        try (InputStream content = FileUtils.newInputStream(file)) {
            stored.load(content);
        }
        // A file that Ratis or version 1.0.0 has written has no checksum.
        if (!stored.getProperty(CHECKSUM, checksum(current)).equals(checksum(current))) {
            throw new IOException(path + " is damaged: its checksum does not match");
        }
    }

    private static String checksum(RaftStorageMetadata metadata) {
        CRC32C crc = new CRC32C();
        crc.update((metadata.getTerm() + " " + metadata.getVotedFor()).getBytes(StandardCharsets.UTF_8));
        return Long.toHexString(crc.getValue());
    }

    /** @param replace replaces a file atomically and durably, or throws {@link UncheckedIOException} */
    @SuppressWarnings("unchecked")
    public static void install(RaftStorage storage, BiConsumer<Path, byte[]> replace) throws IOException {
        File file = ((RaftStorageImpl) storage).getStorageDir().getMetaFile();
        ((AtomicReference<RaftStorageMetadataFileImpl>) field(field(storage, "metaFile"), "ref"))
                .set(new AtomicMetadataFile(file, replace));
        Invariant.check(
                storage.getMetadataFile() instanceof AtomicMetadataFile, "Ratis ignores the replaced metadata file");
    }

    private static Object field(Object owner, String name) {
        return PatchedLibrary.read(PatchedLibrary.field(owner.getClass(), name), owner);
    }

    @Override
    public synchronized RaftStorageMetadata getMetadata() {
        return current;
    }

    @Override
    public synchronized void persist(RaftStorageMetadata next) throws IOException {
        if (next.equals(current)) {
            return;
        }
        Invariant.check(
                next.getTerm() >= current.getTerm(), "the stored term would decrease from %s to %s", current, next);
        Properties properties = new Properties();
        properties.setProperty(CHECKSUM, checksum(next));
        properties.setProperty("term", Long.toString(next.getTerm()));
        properties.setProperty("votedFor", next.getVotedFor().toString());
        ByteArrayOutputStream content = new ByteArrayOutputStream();
        properties.store(content, "");
        try {
            replace.accept(path, content.toByteArray());
        } catch (UncheckedIOException e) {
            throw new IOException(e.getMessage(), e);
        }
        current = next;
    }
}
