package meridian.chaos.fault;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import meridian.base.Invariant;
import meridian.chaos.base.ChaosFailure;
import meridian.testkit.SeededRandomness;

/** A reversible corruption of one byte of a file. */
public record Damage(Path file, int offset) {
    /** Whether the file contains any written data. */
    static boolean canHit(Path file) {
        return written(read(file)) > 0;
    }

    /** Changes one bit of what was written. */
    public static Damage flip(Path file, SeededRandomness randomness) {
        int written = written(read(file));
        Invariant.check(written > 0, "%s holds nothing to damage", file);
        Damage damage = new Damage(file, randomness.nextInt(written));
        damage.flip();
        return damage;
    }

    /** Trailing zeros are preallocated space. */
    private static int written(byte[] content) {
        int written = content.length;
        while (written > 0 && content[written - 1] == 0) {
            written--;
        }
        return written;
    }

    /** Flipping twice restores the file. */
    public void flip() {
        byte[] content = read(file);
        content[offset] ^= 0x10;
        try {
            Files.write(file, content);
        } catch (IOException e) {
            throw new ChaosFailure("Cannot write " + file + ": " + e.getMessage(), e);
        }
    }

    private static byte[] read(Path file) {
        try {
            return Files.readAllBytes(file);
        } catch (IOException e) {
            throw new ChaosFailure("Cannot read " + file + ": " + e.getMessage(), e);
        }
    }
}
