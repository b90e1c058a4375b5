package meridian.backup;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import meridian.base.Bytes;
import meridian.base.Disk;
import meridian.base.Hashes;
import meridian.command.Failure;
import meridian.s3.RemoteStorage;

/**
 * The backups at one destination. Each is a folder named by its time and node. It is complete once it has its
 * checksums, which are written after it was fully read back and restored.
 */
public record BackupRepository(RemoteStorage storage, Disk disk) {
    private static final String CHECKSUMS = "SHA256SUMS";
    private static final String LINEAGE = "lineage";
    private static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("yyyyMMdd'T'HHmmss.SSS'Z'", Locale.ROOT).withZone(ZoneOffset.UTC);
    private static final Pattern FILE = Pattern.compile("(\\d{8}T\\d{6}\\.\\d{3}Z-[^/]+)/([^/]+)");
    private static final Pattern CHECKSUM = Pattern.compile("(\\p{XDigit}{64}) {2}(\\w[\\w.-]*)");
    private static final Duration UNFINISHED_MAX = Duration.ofDays(1);
    private static final int PIECE = 1 << 20;

    public record Backup(String name, List<String> files) {
        public Instant time() {
            return TIME.parse(name.substring(0, name.indexOf('-')), Instant::from);
        }

        public boolean isComplete() {
            return files.contains(CHECKSUMS);
        }
    }

    /**
     * Binds the destination to one cluster and those restored from it. Otherwise a reinstalled cluster would displace
     * the good backups with empty ones.
     */
    void claim(Bytes lineage) {
        Optional<InputStream> found = storage.open(LINEAGE, 0, RemoteStorage.END);
        if (found.isEmpty()) {
            storage.put(LINEAGE, lineage.array());
            return;
        }
        try (InputStream in = found.get()) {
            if (!Bytes.wrap(in.readNBytes(PIECE)).equals(lineage)) {
                throw new Failure(
                        "The backups there belong to another cluster: restore one, or choose another backup.to.");
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Oldest first. Other files are ignored. */
    public List<Backup> all() {
        Map<String, List<String>> files = new TreeMap<>();
        storage.names().stream()
                .map(FILE::matcher)
                .filter(Matcher::matches)
                .forEach(file -> files.computeIfAbsent(file.group(1), _ -> new ArrayList<>())
                        .add(file.group(2)));
        return files.entrySet().stream()
                .map(each -> new Backup(each.getKey(), each.getValue()))
                .toList();
    }

    public List<Backup> complete() {
        return all().stream().filter(Backup::isComplete).toList();
    }

    /**
     * @param folder contains its files, and is consumed
     * @param test receives each file as read back, and throws if it is unusable
     */
    Backup add(Instant time, String node, Path folder, Consumer<Path> test) {
        String name = TIME.format(time) + "-" + node;
        List<String> files = new ArrayList<>();
        StringBuilder checksums = new StringBuilder();
        try {
            for (Path file : disk.list(folder)) {
                String checksum = checksum(file);
                files.add(file.getFileName().toString());
                storage.put(name + "/" + files.getLast(), file);
                fetch(name, checksum, file);
                test.accept(file);
                disk.delete(file);
                checksums.append(checksum).append("  ").append(files.getLast()).append('\n');
            }
        } catch (RuntimeException e) {
            try {
                delete(new Backup(name, files));
            } catch (RuntimeException too) {
                e.addSuppressed(too);
            }
            throw e;
        }
        storage.put(name + "/" + CHECKSUMS, Bytes.utf8(checksums.toString()).array());
        files.add(CHECKSUMS);
        return new Backup(name, files);
    }

    private String checksum(Path file) {
        MessageDigest digest = Hashes.sha256();
        disk.copy(file, digest::update);
        return HexFormat.of().formatHex(digest.digest());
    }

    /** Downloads its files into the folder and verifies them. */
    public List<Path> fetch(Backup backup, Path folder) {
        Path checksums = folder.resolve(CHECKSUMS);
        download(backup.name, checksums);
        List<Matcher> lines = Bytes.wrap(disk.read(checksums, 0, PIECE))
                .toUtf8()
                .lines()
                .map(CHECKSUM::matcher)
                .toList();
        if (!lines.stream().allMatch(Matcher::matches) || lines.size() < backup.files.size() - 1) {
            throw new Failure(backup.name + "/" + CHECKSUMS + " does not list the files beside it.");
        }
        return lines.stream()
                .map(line -> fetch(backup.name, line.group(1), folder.resolve(line.group(2))))
                .toList();
    }

    private Path fetch(String backup, String checksum, Path file) {
        download(backup, file);
        if (!checksum(file).equals(checksum)) {
            throw new Failure(backup + "/" + file.getFileName() + " is damaged.");
        }
        return file;
    }

    private void download(String backup, Path file) {
        String name = backup + "/" + file.getFileName();
        try (InputStream in =
                        storage.open(name, 0, RemoteStorage.END).orElseThrow(() -> new Failure(name + " is missing."));
                Disk.Appender out = disk.create(file)) {
            for (byte[] piece = in.readNBytes(PIECE); piece.length > 0; piece = in.readNBytes(PIECE)) {
                out.write(piece);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(name + ": " + e.getMessage(), e);
        }
    }

    /** Counts back from the backup just made: those with a later time, as from a wrong clock, displace none. */
    void prune(Backup newest, int keep) {
        int kept = 1;
        for (Backup each : all().reversed()) {
            if (each.time().isBefore(newest.time())
                    && (each.isComplete()
                            ? ++kept > keep
                            : each.time().plus(UNFINISHED_MAX).isBefore(newest.time()))) {
                delete(each);
            }
        }
    }

    /** The checksums first, so that a partial backup never counts as complete. */
    private void delete(Backup backup) {
        backup.files.stream()
                .sorted(Comparator.comparing(file -> !file.equals(CHECKSUMS)))
                .forEach(file -> storage.delete(backup.name + "/" + file));
    }
}
