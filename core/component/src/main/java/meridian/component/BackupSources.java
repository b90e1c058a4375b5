package meridian.component;

import java.util.List;

/** The backup sources of this node's components, in the order in which they are copied. */
@FunctionalInterface
public interface BackupSources {
    List<BackupSource> all();
}
