package meridian.server.sandbox;

import java.io.IOException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Set;

/** Measures the files in a folder that an untrusted child writes, including those that it has deleted but keeps open. */
final class TemporaryFiles {
    /** An empty file takes an inode, and time to count. */
    private static final long FILE_BYTES_MIN = 16 << 10;

    private static final int DEPTH_MAX = 100;
    private static final int DESCRIPTORS_MAX = 200_000;

    private final long limit;
    private long bytes;

    private TemporaryFiles(long limit) {
        this.limit = limit;
    }

    /**
     * Returns the bytes of the files. It stops counting just above the limit, and also returns that much for a folder that
     * the child has made impossible to read.
     *
     * @param folder without links
     */
    static long measure(Path folder, List<Long> pids, long limit) {
        TemporaryFiles files = new TemporaryFiles(limit);
        try {
            files.addFolder(folder, 0);
            files.addDeleted(folder, pids);
            return Math.min(files.bytes, limit + 1);
        } catch (IOException | DirectoryIteratorException _) {
            return limit + 1;
        }
    }

    private void addFolder(Path folder, int depth) throws IOException {
        if (depth > DEPTH_MAX) {
            throw new IOException("the folders are nested too deeply");
        }
        // With the dot this fails instead of blocking if the child has just replaced the folder by a pipe.
        try (DirectoryStream<Path> entries = Files.newDirectoryStream(folder.resolve("."))) {
            for (Iterator<Path> each = entries.iterator(); each.hasNext() && bytes <= limit; ) {
                addEntry(folder.resolve(each.next().getFileName()), depth);
            }
        } catch (NoSuchFileException | NotDirectoryException _) {
            // The child has removed it meanwhile.
        }
    }

    private void addEntry(Path entry, int depth) throws IOException {
        try {
            BasicFileAttributes found =
                    Files.readAttributes(entry, BasicFileAttributes.class, LinkOption.NOFOLLOW_LINKS);
            add(found);
            if (found.isDirectory()) {
                addFolder(entry, depth + 1);
            }
        } catch (NoSuchFileException _) {
            // The child has removed it meanwhile.
        }
    }

    private void add(BasicFileAttributes file) {
        bytes += Math.max(FILE_BYTES_MIN, Math.min(file.size(), limit + 1));
    }

    private void addDeleted(Path folder, List<Long> pids) {
        Set<Object> counted = new HashSet<>();
        pids.stream()
                .flatMap(pid -> PathRules.entries(Path.of("/proc/" + pid + "/fd")).stream())
                .limit(DESCRIPTORS_MAX)
                .forEach(descriptor -> {
                    try {
                        Path file = Files.readSymbolicLink(descriptor);
                        if (file.startsWith(folder) && file.toString().endsWith(" (deleted)")) {
                            BasicFileAttributes found = Files.readAttributes(descriptor, BasicFileAttributes.class);
                            if (counted.add(found.fileKey())) {
                                add(found);
                            }
                        }
                    } catch (IOException _) {
                        // The child has closed it meanwhile.
                    }
                });
    }
}
