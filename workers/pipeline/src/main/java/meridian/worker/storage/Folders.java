package meridian.worker.storage;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Predicate;
import org.apache.flink.core.fs.FileStatus;
import org.apache.flink.core.fs.FileSystem;
import org.apache.flink.core.fs.Path;

/** Folders in buckets. It never requests a folder's status, which fails for an empty one and needs a wider permission. */
public final class Folders {
    private Folders() {}

    /** The objects at any depth, sorted by name. */
    public static List<FileStatus> objects(Path folder, Predicate<String> names) throws IOException {
        List<FileStatus> objects = new ArrayList<>();
        for (FileStatus child : folder.getFileSystem().listStatus(folder)) {
            if (names.test(child.getPath().getName()) && !child.getPath().equals(folder)) {
                objects.addAll(child.isDir() ? objects(child.getPath(), names) : List.of(child));
            }
        }
        objects.sort(Comparator.comparing(object -> object.getPath().toString()));
        return objects;
    }

    /** Without hidden and empty objects. */
    public static List<FileStatus> dataObjects(Path folder) throws IOException {
        return objects(folder, name -> !name.startsWith(".") && !name.startsWith("_")).stream()
                .filter(object -> object.getLen() > 0)
                .toList();
    }

    public static void delete(Path folder, Predicate<FileStatus> objects) throws IOException {
        for (FileStatus object : objects(folder, _ -> true)) {
            if (objects.test(object)) {
                folder.getFileSystem().delete(object.getPath(), false);
            }
        }
    }

    /** Deletes the parts that a killed process has uploaded. */
    public static void abortUploads(Path folder, Predicate<Path> which) throws IOException {
        ((BucketFileSystem) FileSystem.getUnguardedFileSystem(folder.toUri())).abortUploads(folder, which);
    }
}
