package meridian.run.local;

import static meridian.server.Refusal.Code.REFUSED;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.zip.CRC32C;
import meridian.base.Bytes;
import meridian.base.DiskReserve;
import meridian.base.Formats;
import meridian.component.NodeContext;
import meridian.run.VolumeName;
import meridian.server.Refusal;

/** The copies of volumes on this node. Only the runner can read them, so each method is a request to it, and blocks. */
record VolumeFiles(NodeContext node, Runner runner) {
    private static final Duration TIMEOUT = Duration.ofHours(12);

    /** Names the folder of one copy. */
    record Folder(VolumeName name, long id) {
        static Folder parse(String text) {
            int at = text.indexOf('@');
            return new Folder(VolumeName.parse(text.substring(0, at)), Long.parseLong(text.substring(at + 1)));
        }

        @Override
        public String toString() {
            return name + "@" + id;
        }
    }

    /** Stops the instance that has a volume while an action runs, and starts no other. */
    interface Pause {
        void during(Interruptible action) throws InterruptedException;
    }

    interface Interruptible {
        void run() throws InterruptedException;
    }

    private String request(String action, Object folder) throws InterruptedException {
        return runner.request(new RunnerRequest("volume", action, folder), "done", TIMEOUT);
    }

    List<Folder> list() throws InterruptedException {
        return request("list", "")
                .lines()
                .filter(name -> name.matches("[a-z0-9][a-z0-9-]*\\.[a-z]([a-z0-9-]*[a-z0-9])?@\\d{1,18}"))
                .map(Folder::parse)
                .toList();
    }

    void create(Folder folder) throws InterruptedException {
        var _ = request("create", folder);
    }

    void delete(Folder folder) throws InterruptedException {
        var _ = request("delete", folder);
    }

    long measure(Folder folder) throws InterruptedException {
        String bytes = request("measure", folder);
        return bytes.isEmpty() ? 0 : Long.parseLong(bytes);
    }

    long spareBytes() {
        return reserve().spare();
    }

    private DiskReserve reserve() {
        return node.diskAlarm().reserve().in(runner.volumesDisk());
    }

    /** Reads a copy that no instance has. It waits for one that is stopping. */
    Reader read(Folder folder) throws InterruptedException {
        Reader reader = new Reader("export", folder);
        var _ = reader.session.readUntil("archive", TIMEOUT);
        return reader;
    }

    /** Reads a copy that may be in use, from a temporary copy of it. */
    Reader readInUse(Folder folder, Pause pause) throws InterruptedException {
        long bytes = measure(folder);
        Refusal.unless(
                bytes < spareBytes(),
                REFUSED,
                node.cluster().self().node() + " has no room for a temporary copy of " + Formats.bytes(bytes));
        Reader reader = new Reader("export-live", folder);
        try {
            var _ = reader.session.readUntil("copied", TIMEOUT);
            pause.during(() -> {
                reader.session.send(new RunnerRequest("continue"));
                var _ = reader.session.readUntil("consistent", TIMEOUT);
            });
            var _ = reader.session.readUntil("archive", TIMEOUT);
            return reader;
        } catch (InterruptedException | RuntimeException e) {
            reader.close();
            throw e;
        }
    }

    /** The archive of a copy, in parts whose ends depend on their content. So a backup finds unchanged parts again after an insertion. */
    final class Reader implements AutoCloseable {
        /** Tar aligns each file to a block. */
        private static final int BLOCK = 512;

        private static final int PART_MIN = 64 << 10;
        private static final int PART_MAX = 2 << 20;
        private static final int BLOCKS_PER_PART = 512;

        /** The runner ends a whole archive with it. It is shorter than a block. */
        private final String trailer =
                Long.toHexString(node.environment().randomness().nextLong());

        private final RunnerSession session;
        private boolean hasEnded;

        private Reader(String action, Folder folder) {
            this.session = runner.start(new RunnerRequest("volume", action, folder, trailer));
        }

        /** Returns the next part, or an empty one at the end. */
        byte[] next() {
            ByteArrayOutputStream part = new ByteArrayOutputStream();
            try {
                while (!hasEnded && part.size() < PART_MAX) {
                    byte[] block = session.readRaw(BLOCK);
                    if (block.length < BLOCK) {
                        Refusal.unless(
                                Arrays.equals(block, Bytes.utf8(trailer).array()),
                                REFUSED,
                                "the runner has failed to read the volume");
                        hasEnded = true;
                        break;
                    }
                    part.writeBytes(block);
                    CRC32C hash = new CRC32C();
                    hash.update(block);
                    if (part.size() >= PART_MIN && hash.getValue() % BLOCKS_PER_PART == 0) {
                        break;
                    }
                }
            } catch (IOException e) {
                throw new Refusal(REFUSED, "failed to read the volume: " + e.getMessage(), e);
            }
            return part.toByteArray();
        }

        @Override
        public void close() {
            session.disconnect();
        }
    }

    Writer write(Folder folder) {
        return new Writer(runner.start(new RunnerRequest("volume", "import", folder)));
    }

    /** Unpacks an archive. The copy exists only once all of that has arrived. */
    final class Writer implements AutoCloseable {
        private final RunnerSession session;

        private Writer(RunnerSession session) {
            this.session = session;
        }

        /** @param part an empty one ends the archive */
        void write(byte[] part) throws InterruptedException {
            Refusal.unless(
                    spareBytes() > 0,
                    REFUSED,
                    "the disk of " + node.cluster().self().node() + " is nearly full");
            session.sendNow(new RunnerRequest(part.length).toBytes());
            session.sendNow(part);
            if (part.length == 0) {
                var _ = session.readUntil("done", TIMEOUT);
            }
        }

        @Override
        public void close() {
            session.disconnect();
        }
    }
}
