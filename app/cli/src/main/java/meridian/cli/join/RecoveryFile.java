package meridian.cli.join;

import java.nio.file.Path;
import java.util.HexFormat;
import meridian.base.Bytes;
import meridian.base.Disk;
import meridian.base.Encryption;
import meridian.base.Machine;
import meridian.command.Failure;

/** The file with a cluster's master key, which the operator keeps elsewhere. It is also valid wherever a master key is expected. */
public final class RecoveryFile {
    private RecoveryFile() {}

    /**
     * Writes a file with a new key.
     *
     * @param comments further lines, each of which begins with {@code #}
     */
    public static void create(Path file, String comments, Disk disk) {
        String text =
                """
                # The recovery file of a Meridian cluster. Keep it away from the cluster's machines.
                # Without it, the backups cannot be read. To restore one: meridian init --recover --recovery-file FILE
                """ + comments + HexFormat.of().formatHex(Machine.randomness().nextBytes(Encryption.KEY_BYTES)) + "\n";
        disk.replacePrivately(file, Bytes.utf8(text).array(), _ -> {});
    }

    public static String keyIn(Path file, Disk disk) {
        return Bytes.wrap(disk.read(file))
                .toUtf8()
                .lines()
                .map(String::strip)
                .filter(line -> !line.isEmpty() && !line.startsWith("#"))
                .findFirst()
                .orElseThrow(() -> new Failure(file + " has no key."));
    }
}
