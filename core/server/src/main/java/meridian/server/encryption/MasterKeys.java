package meridian.server.encryption;

import static meridian.server.Refusal.Code.REFUSED;
import static meridian.server.Refusal.Code.UNAVAILABLE;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import meridian.base.Bytes;
import meridian.base.Disk;
import meridian.base.Encryption;
import meridian.base.Machine;
import meridian.server.Refusal;

/**
 * The source of the master keys: a file, or a shell command that prints them. Each line is a key in hexadecimal or Base64. The first
 * is the current one; others are there during a rotation. A line that begins with {@code #} is a comment.
 */
public record MasterKeys(Optional<Path> file, Optional<String> command) {
    private static final Duration COMMAND_TIMEOUT = Duration.ofSeconds(30);
    private static final int OUTPUT_BYTES_MAX = 4096;

    public MasterKeys {
        if (file.isPresent() && command.isPresent()) {
            throw new IllegalArgumentException("key-file and key-command exclude each other");
        }
    }

    public boolean isSet() {
        return file.isPresent() || command.isPresent();
    }

    public List<String> ids(Disk disk) {
        return read(disk).stream().map(Encryption::keyId).toList();
    }

    /** @throws Refusal unless there is at least one key */
    public List<Encryption> read(Disk disk) {
        Refusal.unless(isSet(), REFUSED, "The master key is missing: set key-file or key-command.");
        byte[] text = file.map(path -> Refusal.unlessReadable("The master key", path, disk, bytes -> bytes))
                .orElseGet(this::run);
        List<Encryption> keys = Bytes.wrap(text)
                .toUtf8()
                .lines()
                .map(String::strip)
                .filter(line -> !line.isEmpty() && !line.startsWith("#"))
                .map(this::parse)
                .toList();
        Refusal.unless(!keys.isEmpty(), REFUSED, "There is no master key in " + this + ".");
        return keys;
    }

    private Encryption parse(String line) {
        try {
            byte[] key = line.length() == 2 * Encryption.KEY_BYTES
                    ? HexFormat.of().parseHex(line)
                    : Base64.getDecoder().decode(line);
            return Encryption.with(key, Machine.randomness());
        } catch (IllegalArgumentException _) {
            throw new Refusal(
                    REFUSED, "Each line of " + this + " must be a key of 256 bits, as from `openssl rand -hex 32`.");
        }
    }

    private byte[] run() {
        try {
            Process process = new ProcessBuilder("/bin/sh", "-c", command.orElseThrow())
                    .redirectError(ProcessBuilder.Redirect.INHERIT)
                    .start();
            try {
                process.getOutputStream().close();
                Refusal.unless(
                        process.waitFor(COMMAND_TIMEOUT),
                        REFUSED,
                        "The key command timed out after " + COMMAND_TIMEOUT.toSeconds() + " s.");
                Refusal.unless(
                        process.exitValue() == 0,
                        REFUSED,
                        "The key command failed with exit code " + process.exitValue() + ".");
                return process.getInputStream().readNBytes(OUTPUT_BYTES_MAX);
            } finally {
                process.descendants().forEach(ProcessHandle::destroyForcibly);
                process.destroyForcibly();
            }
        } catch (IOException e) {
            throw new Refusal(REFUSED, "Failed to run the key command: " + e.getMessage(), e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new Refusal(UNAVAILABLE, "The key command was interrupted.", e);
        }
    }

    /** Omits the command, which may contain a credential. */
    @Override
    public String toString() {
        return file.map(Path::toString).orElse("the output of the key command");
    }
}
