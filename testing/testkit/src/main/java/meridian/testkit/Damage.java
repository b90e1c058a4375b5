package meridian.testkit;

import java.nio.file.Path;
import java.util.List;
import meridian.base.Disk;
import meridian.base.Invariant;
import meridian.base.Machine;
import meridian.base.Randomness;

/**
 * What a faulty disk does to one file. It affects only written data, and not the zeros with which logs are
 * preallocated. {@link OlderCopy} reverts a whole folder.
 */
public enum Damage {
    /** One bit changes. */
    FLIPPED_BIT,
    /** One bit of the last written byte changes, which in a log resembles a torn write. */
    FLIPPED_LAST_BIT,
    /** The file loses between one and all of its written bytes, from the end. */
    TRUNCATED,
    DELETED;

    /** Returns the files with written data whose path below the folder matches, sorted by that path. */
    public static List<Path> targets(Path folder, String regex) {
        return Machine.disk().walk(folder).stream()
                .filter(file -> folder.relativize(file).toString().matches(regex))
                .filter(file -> written(Machine.disk().read(file)) > 0)
                .sorted()
                .toList();
    }

    /** Damages a file that has written data, and returns a description for a failure's message. */
    public String apply(Path file, Randomness randomness) {
        Disk disk = Machine.disk();
        byte[] content = disk.read(file);
        int written = written(content);
        Invariant.check(written > 0, "%s holds nothing to damage", file);
        int offset = this == FLIPPED_LAST_BIT ? written - 1 : Math.floorMod(randomness.nextLong(), written);
        return switch (this) {
            case FLIPPED_BIT, FLIPPED_LAST_BIT -> {
                int bit = Math.floorMod(randomness.nextLong(), Byte.SIZE);
                disk.overwrite(file, offset, new byte[] {(byte) (content[offset] ^ (1 << bit))});
                yield "bit " + bit + " of byte " + offset + " of " + file + " flipped";
            }
            case TRUNCATED -> {
                disk.truncate(file, offset);
                yield file + " truncated to " + offset + " of " + written + " bytes";
            }
            case DELETED -> {
                disk.delete(file);
                yield file + " deleted";
            }
        };
    }

    private static int written(byte[] content) {
        int written = content.length;
        while (written > 0 && content[written - 1] == 0) {
            written--;
        }
        return written;
    }
}
