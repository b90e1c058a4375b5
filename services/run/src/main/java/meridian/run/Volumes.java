package meridian.run;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import meridian.base.NodeId;

/**
 * The volumes of applications. One is created with the first instance that has it, and stays until it is deleted. The methods check no
 * permissions, and may block.
 */
public interface Volumes {
    /** Without a runner of its own, a node keeps them in this folder of its data folder. */
    String FOLDER = "volumes";

    enum State {
        ATTACHED,
        MOVING,
        /** It is being detached or deleted, which waits until its instance has certainly stopped. */
        RELEASING,
        /** Its node is down. */
        UNREACHABLE,
        /** It has no files: it was detached, or its cluster was restored without it. Its service waits for a restore. */
        MISSING
    }

    /**
     * @param node empty if it is missing
     * @param error why its last move has failed
     */
    record Volume(VolumeName name, State state, String node, String error) {}

    /** @param isSetAside whether the volume has other files by now */
    record Copy(VolumeName name, Path folder, boolean isSetAside) {}

    List<Volume> all();

    /** Returns the bytes that the nodes have measured last. */
    Map<VolumeName, Long> usage(Collection<Volume> volumes);

    /** Returns the files on this node. It does not block. */
    List<Copy> copiesHere();

    /** Begins a move, or with the volume's own node ends one. */
    void move(VolumeName name, String node);

    /** Begins to make it {@link State#MISSING}. Its node sets the files aside. */
    void detach(VolumeName name);

    /** Begins to delete it. Its files, and those that were set aside, are erased after this time. */
    void delete(VolumeName name, Duration kept);

    /** Returns an application's deleted volumes whose files are kept. */
    Set<VolumeName> deleted(String application);

    /** Gives a volume the files that were deleted last. Any others that it has are set aside. */
    void undelete(VolumeName name);

    /** Erases the files that were deleted or set aside for an application's volumes. */
    void prune(String application);

    /** Writes its files as they were at one instant, in the format of tar. Unchanged files mostly give the same parts again. */
    void export(VolumeName name, Consumer<byte[]> parts) throws InterruptedException;

    /**
     * Gives a volume the files of an {@link #export}. Any others that it has are set aside.
     *
     * @param regions the preferred ones
     */
    void restore(VolumeName name, List<String> regions, Iterator<byte[]> parts) throws InterruptedException;

    /** Refuses if the member has a volume that cannot move. */
    void requireRemovable(NodeId member);

    /** Returns what must still happen before the member has no volume. */
    List<String> pendingHandover(NodeId member);
}
