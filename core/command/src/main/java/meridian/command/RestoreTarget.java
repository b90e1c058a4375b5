package meridian.command;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The new nodes that a snapshot or a backup is restored into. A command adds it as a mixin. */
public interface RestoreTarget {
    /** Returns whether there are members that another call has to restore. */
    boolean isPartOfCluster();

    /** Returns a scratch folder on the target disk. */
    Path scratch();

    /** Returns the nodes' section {@code encryption}, if they have one. */
    Optional<Keys> keys();

    record Keys(Optional<Path> file, Optional<String> command, Path keyring) {}

    /**
     * @param spaces the other files of a backup
     * @param files for each data folder, by their relative paths
     */
    void restore(Path archive, List<Path> spaces, Map<String, byte[]> files);
}
