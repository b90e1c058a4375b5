package meridian.component;

import java.util.List;

/** The backup sources of this node's components, in the order in which the components start. */
@FunctionalInterface
public interface BackupSources {
    List<BackupSource> all();
}
