package meridian.files.chunk;

import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import meridian.base.Disk;
import meridian.base.DiskReserve;
import meridian.server.Tasks;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The folders that hold this node's volumes. A folder has failed from an I/O error until it passes a probe. */
public final class VolumeFolders {
    private static final Logger LOG = LoggerFactory.getLogger(VolumeFolders.class);
    private static final String SUFFIX = ".volume";

    private final List<Path> folders;
    private final Disk disk;
    private final DiskReserve reserve;
    private final Map<Path, String> failures = new ConcurrentHashMap<>();
    private final Map<Long, Path> folderOf = new ConcurrentHashMap<>();

    /** @param folders the first also holds the index. The parent of each other one must exist, since it may be on a disk that is not mounted */
    public VolumeFolders(List<Path> folders, Disk disk, DiskReserve reserve) {
        this.folders = folders;
        this.disk = disk;
        this.reserve = reserve;
    }

    Path first() {
        return folders.getFirst();
    }

    /** Tests each folder, and returns the numbers of the volumes in ascending order. */
    List<Long> probe() {
        for (Path folder : folders) {
            try {
                if (!disk.exists(Objects.requireNonNull(folder.getParent()))) {
                    throw Volumes.failure(folder.getParent() + " does not exist");
                }
                Set<Long> found = disk.list(folder).stream()
                        .map(file -> file.getFileName().toString())
                        .filter(name -> name.matches("\\d{1,18}\\" + SUFFIX))
                        .map(name -> Long.parseLong(name.replace(SUFFIX, "")))
                        .collect(Collectors.toSet());
                folderOf.entrySet().removeIf(each -> each.getValue().equals(folder) && !found.contains(each.getKey()));
                found.forEach(number -> folderOf.put(number, folder));
                disk.createPrivateFolder(folder);
                if (reserve(folder).available() > 0) {
                    disk.replace(folder.resolve("probe"), new byte[1]);
                }
                failures.remove(folder);
            } catch (UncheckedIOException e) {
                fail(folder, e);
            }
        }
        return folderOf.keySet().stream().sorted().toList();
    }

    void fail(Path folder, UncheckedIOException error) {
        if (failures.put(folder, Tasks.messageOf(error)) == null) {
            LOG.warn("The folder {} has failed: {}", folder, error.getMessage());
        }
    }

    /** Returns the error of each failed folder. */
    public Map<Path, String> failures() {
        return new TreeMap<>(failures);
    }

    /** If all folders have failed, nothing is gained by avoiding them. */
    private boolean isUsable(Path folder) {
        return !failures.containsKey(folder) || failures.size() == folders.size();
    }

    boolean isUsable(long volume) {
        return folderOf.containsKey(volume) && isUsable(folder(volume));
    }

    Path folder(long volume) {
        return folderOf.getOrDefault(volume, first());
    }

    Path file(long volume) {
        return folder(volume).resolve(volume + SUFFIX);
    }

    void assign(long volume, Path folder) {
        folderOf.put(volume, folder);
    }

    private DiskReserve reserve(Path folder) {
        return folder.equals(first()) ? reserve : new DiskReserve(reserve.disk(), folder, reserve.bytes());
    }

    /** @param compacting whether half of the reserve may be used */
    long available(Path folder, boolean compacting) {
        try {
            return Math.max(0, (compacting ? reserve(folder).half() : reserve(folder)).available());
        } catch (UncheckedIOException e) {
            fail(folder, e);
            return 0;
        }
    }

    long available() {
        return folders.stream()
                .filter(this::isUsable)
                .mapToLong(folder -> available(folder, false))
                .sum();
    }

    /** Returns the usable folders that have room for so many bytes, the one with the most free space first. */
    List<Path> withRoom(long bytes, boolean compacting) {
        return folders.stream()
                .filter(this::isUsable)
                .map(folder -> Map.entry(folder, available(folder, compacting)))
                .filter(each -> each.getValue() >= bytes)
                .sorted(Map.Entry.comparingByValue())
                .map(Map.Entry::getKey)
                .toList()
                .reversed();
    }
}
