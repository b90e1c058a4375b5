package meridian.files.command;

import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.HexFormat;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import meridian.base.Disk;
import meridian.base.Hashes;
import meridian.base.Machine;
import meridian.command.Failure;
import meridian.command.ProgressBar;
import meridian.command.Screen;
import meridian.s3.ObjectName;
import meridian.s3.S3Client;

/** Transfers between the local disk and a bucket. */
record Transfers(S3Client s3, Disk disk, Screen screen) {
    private static final int PART_BYTES = S3Client.PART_BYTES;

    void upload(Path file, ObjectName name) {
        long size = disk.find(file)
                .filter(found -> !found.isFolder())
                .orElseThrow(() -> new Failure(file + " is not a file. For a folder use `meridian files sync`."))
                .size();
        try (ProgressBar bar = screen.progressBar()) {
            s3.upload(disk, file, name, done -> bar.show(done, size));
        }
        screen.remark(file + " -> s3://" + name);
    }

    /** Replaces the file atomically. */
    void download(ObjectName name, Path file) {
        S3Client.Response response = s3.call("GET", name, Map.of(), S3Client.NO_BODY);
        Path draft = file.toAbsolutePath()
                .resolveSibling(
                        ".meridian-" + Long.toHexString(Machine.randomness().nextLong()));
        disk.createFolders(Objects.requireNonNull(draft.getParent()));
        try (InputStream in = response.body();
                Disk.Appender out = disk.create(draft);
                ProgressBar bar = screen.progressBar()) {
            for (long done = 0; done < response.length(); bar.show(done, response.length())) {
                byte[] piece = in.readNBytes(1 << 20);
                if (piece.length == 0) {
                    throw new EOFException("the transfer was interrupted");
                }
                out.write(piece);
                done += piece.length;
            }
            disk.rename(draft, file);
        } catch (IOException e) {
            throw new Failure("s3://" + name + ": " + e.getMessage(), e);
        } finally {
            disk.delete(draft);
        }
        screen.remark("s3://" + name + " -> " + file);
    }

    void syncUp(Path folder, ObjectName prefix) {
        Path real = disk.find(folder)
                .filter(Disk.Found::isFolder)
                .orElseThrow(() -> new Failure(folder + " is not a folder."))
                .real();
        Map<String, String> there =
                s3.objects(prefix).collect(Collectors.toMap(each -> each.text("Key"), each -> each.text("ETag")));
        for (Path file : disk.walk(real)) {
            ObjectName name = prefix.with(prefix.key() + real.relativize(file));
            if (!there.containsKey(name.key()) || !etag(file).equals(there.get(name.key()))) {
                upload(folder.resolve(real.relativize(file)), name);
            }
        }
    }

    void syncDown(ObjectName prefix, Path folder) {
        s3.objects(prefix).filter(each -> !each.text("Key").endsWith("/")).forEach(object -> {
            Path below =
                    Path.of(object.text("Key").substring(prefix.key().length())).normalize();
            Path file = folder.resolve(below);
            if (below.isAbsolute() || below.startsWith("..") || below.toString().isEmpty()) {
                screen.remark("Skipped, as it would be outside the folder: " + object.text("Key"));
            } else if (!disk.exists(file) || !etag(file).equals(object.text("ETag"))) {
                download(prefix.with(object.text("Key")), file);
            }
        });
    }

    /** The ETag that {@link #upload} and the AWS CLI would produce. */
    private String etag(Path file) {
        long parts = Math.ceilDiv(disk.size(file), PART_BYTES);
        MessageDigest md5 = Hashes.md5();
        for (long part = 0; part < parts; part++) {
            byte[] bytes = disk.read(file, part * PART_BYTES, PART_BYTES);
            md5.update(parts == 1 ? bytes : Hashes.md5().digest(bytes));
        }
        return '"' + HexFormat.of().formatHex(md5.digest()) + (parts > 1 ? "-" + parts : "") + '"';
    }
}
