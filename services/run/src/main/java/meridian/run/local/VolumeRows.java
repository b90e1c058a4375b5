package meridian.run.local;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import meridian.cluster.JsonRow;
import meridian.cluster.Table;
import meridian.run.VolumeName;

/**
 * The volumes in the system state. One row says that a volume exists, and another where its files are. A restored cluster has only the
 * first, so it never takes a volume whose files are not restored for a new one.
 */
record VolumeRows(Table state) {
    static final String VOLUMES = "volumes/";
    static final String COPIES = "volume-copies/";
    static final String DISCARDS = "volume-discards/";
    static final String KEPT = "volume-kept/";

    enum Intent {
        KEEP,
        MOVE,
        DETACH,
        DELETE
    }

    /**
     * Says which files are a volume's.
     *
     * @param id tells them from other copies of the volume. It is the time of their creation
     * @param target of a move
     * @param error of the last move
     * @param leaseMillis that of its instance
     */
    record Copy(String node, long id, Intent intent, String target, String error, long leaseMillis) {
        static Copy on(String node, long id) {
            return new Copy(node, id, Intent.KEEP, "", "", 0);
        }

        Copy with(Intent other, String newTarget, String newError) {
            return new Copy(node, id, other, newTarget, newError, leaseMillis);
        }

        Copy withLease(long millis) {
            return new Copy(node, id, intent, target, error, millis);
        }

        boolean isReleased() {
            return intent == Intent.DETACH || intent == Intent.DELETE;
        }
    }

    /**
     * Tells a node to delete its copies with these ids, except one that is a volume's. A node deletes none without such an order,
     * because after a restore the cluster may not know the only recent copy.
     *
     * @param prefix of the names of their folders
     */
    record Discard(String prefix, long firstId, long lastId) {
        static Discard of(VolumeName name, long id) {
            return new Discard(name + "@", id, id);
        }

        boolean covers(VolumeFiles.Folder folder) {
            return folder.toString().startsWith(prefix) && folder.id() >= firstId && folder.id() <= lastId;
        }
    }

    /** The files of a deleted volume, until they are erased. */
    record Kept(String volume, Copy copy, long untilMillis) {}

    JsonRow<Kept> kept(VolumeName name, long id) {
        return new JsonRow<>(state, KEPT + name + "@" + id, Kept.class);
    }

    /** Returns those whose volumes' names have this prefix, the oldest first. */
    List<Kept> kept(String prefix) {
        return List.copyOf(
                new JsonRow<>(state, KEPT + prefix, Kept.class).below().values());
    }

    JsonRow<Boolean> volume(VolumeName name) {
        return new JsonRow<>(state, VOLUMES + name, Boolean.class);
    }

    Set<VolumeName> names() {
        return new JsonRow<>(state, VOLUMES, Boolean.class)
                .below().keySet().stream().map(VolumeName::parse).collect(Collectors.toSet());
    }

    JsonRow<Copy> copy(VolumeName name) {
        return new JsonRow<>(state, COPIES + name, Copy.class);
    }

    Map<VolumeName, Copy> copies() {
        Map<VolumeName, Copy> copies = new LinkedHashMap<>();
        new JsonRow<>(state, COPIES, Copy.class)
                .below()
                .forEach((name, copy) -> copies.put(VolumeName.parse(name), copy));
        return copies;
    }

    /** @param key empty for the prefix of all of the node's */
    JsonRow<Discard> discard(String node, String key) {
        return new JsonRow<>(state, DISCARDS + node + "/" + key, Discard.class);
    }

    void discard(Table.Txn txn, String node, Discard order) {
        discard(node, order.prefix + order.firstId + "-" + order.lastId).put(txn, order);
    }
}
