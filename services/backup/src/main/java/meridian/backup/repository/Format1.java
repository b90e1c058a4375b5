package meridian.backup.repository;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.HexFormat;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import meridian.base.Bytes;
import meridian.base.Disk;
import meridian.base.Hashes;
import meridian.s3.RemoteStorage;

/** Reads the backups of earlier versions: a folder with a file for each group, and their checksums. */
public record Format1(Repository repository, Disk disk) {
    private static final Pattern CHECKSUM = Pattern.compile("(\\p{XDigit}{64}) {2}(\\w[\\w.-]*)");
    private static final int PIECE = 1 << 20;

    /** Downloads its files into the folder and verifies them. */
    public void fetch(Backup backup, Path folder) {
        List<Matcher> lines = Bytes.wrap(repository.read(backup.file()).orElseThrow())
                .toUtf8()
                .lines()
                .map(CHECKSUM::matcher)
                .toList();
        long files = repository.storage().names().stream()
                .filter(file -> file.startsWith(backup.name() + "/"))
                .count();
        if (!lines.stream().allMatch(Matcher::matches) || lines.size() < files - 1) {
            throw Repository.damaged(backup.file());
        }
        lines.forEach(
                line -> download(backup.name() + "/" + line.group(2), line.group(1), folder.resolve(line.group(2))));
    }

    private void download(String name, String checksum, Path file) {
        MessageDigest digest = Hashes.sha256();
        try (InputStream in = repository
                        .storage()
                        .open(name, 0, RemoteStorage.END)
                        .orElseThrow(() -> Repository.damaged(name));
                Disk.Appender out = disk.create(file)) {
            for (byte[] piece = in.readNBytes(PIECE); piece.length > 0; piece = in.readNBytes(PIECE)) {
                digest.update(piece);
                out.write(piece);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(name + ": " + e.getMessage(), e);
        }
        if (!HexFormat.of().formatHex(digest.digest()).equals(checksum)) {
            throw Repository.damaged(name);
        }
    }
}
