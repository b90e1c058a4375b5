package meridian.chaos.host;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import meridian.chaos.base.ChaosFailure;
import meridian.chaos.base.Folders;

/** A loop device with its own ext4 file system, which can lose power independently. */
public final class LoopDisk implements AutoCloseable {
    static final long BYTES_DEFAULT = 8L << 30;

    private static final Duration RELEASE_MAX = Duration.ofSeconds(20);
    private static final String FILLER = "filler";
    private static final int BLOCK = 4096;
    private static final int BLOCKS_MAX = 10_000;

    private final Path image;
    private final Path folder;
    private final long bytes;
    private final List<Stall> stalls = new ArrayList<>();

    private LoopDisk(Path image, Path folder, long bytes) {
        this.image = image;
        this.folder = folder;
        this.bytes = bytes;
    }

    /**
     * Creates an empty disk and mounts it.
     *
     * @param image its sparse backing file
     * @param folder its mount point
     */
    static LoopDisk create(Path image, Path folder, long bytes) {
        Isolation.require();
        Folders.create(folder);
        LoopDisk disk = new LoopDisk(image, folder, bytes);
        disk.format();
        disk.mount();
        return disk;
    }

    Path folder() {
        return folder;
    }

    /**
     * Simulates a power loss: unsynced data is lost. Its users must have been killed; afterwards it is mounted again.
     */
    public void powerLoss() {
        fail();
        unmount();
        mount();
    }

    /** Makes all I/O fail, also on open files. {@link #powerLoss} recovers it. */
    public void fail() {
        awaitStalls();
        FileSystemShutdown.shutDown(folder);
    }

    /** Fills it completely. */
    public void fill() {
        Path filler = folder.resolve(FILLER);
        long free = Attempt.to(
                "ask for the space of " + folder,
                () -> Files.getFileStore(folder).getUsableSpace());
        // It may not get all of that, because the file system needs space for metadata.
        Command.of("fallocate", "--length", Long.toString(Math.max(free, BLOCK)), filler.toString())
                .attempt();
        try (FileChannel channel = FileChannel.open(filler, StandardOpenOption.CREATE, StandardOpenOption.APPEND)) {
            topUp(channel);
        } catch (IOException e) {
            throw new ChaosFailure("Cannot fill " + folder + ": " + e, e);
        }
    }

    private void topUp(FileChannel filler) throws IOException {
        for (int blocks = 0; blocks < BLOCKS_MAX; blocks++) {
            try {
                filler.write(ByteBuffer.allocate(BLOCK));
            } catch (IOException full) {
                if (Files.getFileStore(folder).getUsableSpace() >= BLOCK) {
                    throw full;
                }
                filler.force(true);
                return;
            }
        }
        throw new ChaosFailure(folder + " is not full after " + BLOCKS_MAX + " blocks more than it had room for");
    }

    /** Durably frees what {@link #fill} took, so that a power loss does not bring it back. */
    public void free() {
        Folders.delete(folder.resolve(FILLER));
        sync();
    }

    /** Makes all writes durable. */
    public void sync() {
        Command.of("sync", "--file-system", folder.toString()).run();
    }

    /** Blocks writers for this long. The stall has begun when this returns, and ends even if we die. */
    public synchronized Stall stall(Duration length) {
        Stall stall = Stall.begin(folder, length);
        stalls.add(stall);
        return stall;
    }

    /** Replaces it with an empty disk. It must not be in use. */
    public void replace() {
        unmount();
        format();
        mount();
    }

    private void format() {
        Folders.delete(image);
        // No blocks are reserved for root, as which the nodes run here.
        Command.of("mkfs.ext4", "-q", "-F", "-m", "0", image.toString(), (bytes >> 10) + "k")
                .run();
    }

    /** The loop device goes with the mount. That of an earlier mount may take a moment to go. */
    private void mount() {
        Command.of("mount", "-t", "ext4", "-o", "loop", image.toString(), folder.toString())
                .runUntilItWorks(RELEASE_MAX);
    }

    /** The files of a killed process may take a moment to be closed. */
    private void unmount() {
        awaitStalls();
        Command.of("umount", folder.toString()).runUntilItWorks(RELEASE_MAX);
    }

    private synchronized void awaitStalls() {
        stalls.forEach(Stall::awaitEnd);
        stalls.clear();
    }

    /** The image is kept for later inspection. */
    @Override
    public void close() {
        unmount();
    }
}
