package meridian.command;

import java.nio.file.Path;
import java.util.List;

/** The new nodes that a snapshot or a backup is restored into. A command adds it as a mixin. */
public interface RestoreTarget {
    /** Whether there are members that another call has to restore. */
    boolean isPartOfCluster();

    /** A scratch folder on the target disk. */
    Path scratch();

    /** @param spaces the other files of a backup */
    void restore(Path archive, List<Path> spaces);
}
