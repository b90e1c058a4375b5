package meridian.edge.route;

import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import meridian.base.Disk;
import meridian.component.ObjectSource;

/**
 * The files of a folder. Nothing outside it is ever found, regardless of names and links.
 *
 * @param root without links
 */
record FolderTree(Disk disk, Path root) implements FileTree {
    /** @param path without links */
    record DiskContent(Disk disk, Path path) implements ObjectSource.Content {
        @Override
        public byte[] read(long offset, int length) {
            return disk.read(path, offset, length);
        }
    }

    @Override
    public boolean isFolder(String name) {
        return find(name).filter(Disk.Found::isFolder).isPresent();
    }

    @Override
    public Optional<File> file(String name) {
        return find(name)
                .filter(found -> !found.isFolder())
                .map(found -> new File(
                        found.size(), found.modified(), tag(found), Map.of(), new DiskContent(disk, found.real())));
    }

    private Optional<Disk.Found> find(String name) {
        try {
            return disk.find(root.resolve(name)).filter(found -> found.real().startsWith(root));
        } catch (InvalidPathException _) {
            return Optional.empty();
        }
    }

    private static String tag(Disk.Found file) {
        Instant modified = file.modified();
        return "\"" + Long.toHexString(file.size()) + "-" + Long.toHexString(modified.getEpochSecond()) + "-"
                + Integer.toHexString(modified.getNano()) + "\"";
    }
}
