package meridian.s3;

import java.io.InputStream;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import meridian.base.Disk;

/** Stores files below a folder, where only their owner can read them. */
record FolderStorage(Disk disk, Path folder) implements RemoteStorage {

    @Override
    public void put(String name, Path file) {
        write(name, out -> disk.copy(file, out::write));
    }

    @Override
    public void put(String name, byte[] content) {
        write(name, out -> out.write(content));
    }

    private void write(String name, Consumer<Disk.Appender> content) {
        Path draft = folder.resolve(name + ".part");
        Path parent = draft.resolveSibling("");
        disk.createFolders(parent);
        try (Disk.Appender out = disk.create(draft)) {
            disk.hide(draft);
            content.accept(out);
            out.force();
            disk.rename(draft, folder.resolve(name));
        } finally {
            disk.delete(draft);
        }
        disk.forceFolder(parent);
    }

    @Override
    public Optional<InputStream> open(String name, long from, long to) {
        return disk.find(folder.resolve(name))
                .map(file -> new Slice(disk, file.real(), from, Math.min(to, file.size())));
    }

    @Override
    public List<String> names() {
        return disk.find(folder).stream()
                .map(Disk.Found::real)
                .flatMap(real -> disk.walk(real).stream()
                        .map(file -> real.relativize(file).toString()))
                .sorted()
                .toList();
    }

    @Override
    public void delete(String name) {
        Path parent = folder.resolve(name).resolveSibling("");
        disk.delete(folder.resolve(name));
        if (name.contains("/") && disk.exists(parent) && disk.walk(parent).isEmpty()) {
            disk.delete(parent);
        }
    }

    private static final class Slice extends InputStream {
        private final Disk disk;
        private final Path file;
        private final long end;
        private long at;

        Slice(Disk disk, Path file, long at, long end) {
            this.disk = disk;
            this.file = file;
            this.at = at;
            this.end = end;
        }

        @Override
        public int read() {
            byte[] one = new byte[1];
            return read(one, 0, 1) < 0 ? -1 : Byte.toUnsignedInt(one[0]);
        }

        @Override
        public int read(byte[] into, int offset, int length) {
            byte[] piece = disk.read(file, at, Math.clamp(end - at, 0, length));
            System.arraycopy(piece, 0, into, offset, piece.length);
            at += piece.length;
            return piece.length == 0 && length > 0 ? -1 : piece.length;
        }
    }
}
