package meridian.postgres;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import meridian.base.Disk;
import meridian.base.Machine;

/** Damages the files of one replica, as a faulty disk would. */
record ReplicaFiles(Path folder) {
    private static final int PAGE_BYTES = 8192;

    static ReplicaFiles of(Databases shop, int node, String databaseId) {
        return new ReplicaFiles(shop.cluster.dataFolder(node).resolve("postgres/" + databaseId));
    }

    /** @param name relative to PostgreSQL's data directory */
    Path file(String name) {
        return folder.resolve("data").resolve(name);
    }

    Path identityFile() {
        return Path.of(folder + ".json");
    }

    void flipBit(String name, long offset) {
        flipBit(name, offset, 0);
    }

    void flipBit(String name, long offset, int bit) {
        Disk disk = Machine.disk();
        disk.overwrite(file(name), offset, new byte[] {(byte) (disk.read(file(name), offset, 1)[0] ^ (1 << bit))});
    }

    /** Cuts off half of a table's pages. */
    void halve(String name) {
        Machine.disk().truncate(file(name), Machine.disk().size(file(name)) / PAGE_BYTES / 2 * PAGE_BYTES);
    }

    /** The server may be running: the control file is copied first and the WAL last, so the snapshot looks like a crash. */
    void snapshot() {
        shell("""
                mkdir ../snapshot; cp -a "$1"/data/global/pg_control ../pg_control
                cp -a "$1"* ../snapshot || true
                cp -a "$1"/data/pg_wal ../snapshot/"$1"/data || true
                mv ../pg_control ../snapshot/"$1"/data/global""");
    }

    void revert() {
        shell("rm -rf ./*; mv ../snapshot/* .");
    }

    /** Returns the WAL segments that were kept because the primary lacks their end. */
    List<Path> divergedWal() {
        return Machine.disk().walk(folder.resolve("diverged"));
    }

    void backdateDivergedWal(int days) {
        shell("touch -d '" + days + " days ago' \"$1\"/diverged/*");
    }

    private void shell(String script) {
        try {
            Process process = new ProcessBuilder("sh", "-ec", script, "sh", String.valueOf(folder.getFileName()))
                    .directory(folder.resolveSibling("").toFile())
                    .start();
            assertThat(process.onExit().join().exitValue()).as(script).isZero();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
