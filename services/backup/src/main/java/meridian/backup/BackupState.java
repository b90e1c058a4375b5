package meridian.backup;

import static meridian.server.Refusal.Code.REFUSED;

import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.function.Consumer;
import meridian.backup.repository.Backup;
import meridian.backup.repository.Manifest;
import meridian.base.Bytes;
import meridian.base.NodeId;
import meridian.cluster.JsonRow;
import meridian.cluster.SystemState;
import meridian.cluster.Table;
import meridian.component.NodeContext;
import meridian.component.PendingRestore;
import meridian.server.Refusal;
import meridian.store.KeyValue;
import org.jspecify.annotations.Nullable;

/** The component's rows in the system state. */
final class BackupState {
    static final String LINEAGE = "lineage";
    static final String TASKS = "tasks/";

    final JsonRow<Task> task;
    final JsonRow<BackupApi.Summary> lastGood;

    /** Set when the restore of the cluster has ended. */
    final JsonRow<Boolean> clusterRestored;

    /** The titles of the items that the restore of the cluster has failed to restore in its last attempt. */
    final JsonRow<String[]> unrestored;

    /** The id of the last task that has begun to create an item. */
    final JsonRow<String> creating;

    /** When the newest backup was last read without an error. */
    final JsonRow<Long> verifiedMillis;

    private final NodeContext node;
    private final SystemState state;
    private final String self;

    BackupState(NodeContext node) {
        this.node = node;
        this.state = node.state();
        this.self = node.links().self().name();
        this.task = new JsonRow<>(state, TASKS + "current", Task.class);
        this.lastGood = new JsonRow<>(state, TASKS + "last-good", BackupApi.Summary.class);
        this.verifiedMillis = new JsonRow<>(state, TASKS + "verified", Long.class);
        this.unrestored = new JsonRow<>(state, TASKS + "unrestored", String[].class);
        this.creating = new JsonRow<>(state, TASKS + "creating", String.class);
        this.clusterRestored = new JsonRow<>(state, TASKS + "cluster-restored", Boolean.class);
    }

    /** Generated once and kept in the system state, so that backups contain it. */
    Bytes lineage() {
        Bytes key = Bytes.utf8(LINEAGE);
        return state.get(key)
                .map(KeyValue::value)
                .orElseGet(() ->
                        state.transact(txn -> txn.get(key).map(KeyValue::value).orElseGet(() -> {
                            Bytes drawn = Bytes.utf8(Long.toHexString(
                                    node.environment().randomness().nextLong()));
                            txn.put(key, drawn);
                            return drawn;
                        })));
    }

    JsonRow<Boolean> restored(Manifest.Item item) {
        return new JsonRow<>(state, TASKS + "restored/" + item.title(), Boolean.class);
    }

    /** The task that this node has to run. */
    Optional<Task> own() {
        return task.get().filter(each -> each.running() && each.node().equals(self));
    }

    /** A task whose node is dead does not count. */
    boolean isActive(Task found) {
        return found.running()
                && node.cluster()
                        .nodes(member -> !node.cluster().isDown(member))
                        .contains(new NodeId(found.node()));
    }

    /** Assigns a new task to this node, and returns its id. */
    String begin(Task.Kind kind, BackupApi.@Nullable RestoreItem item) {
        String id = Backup.name(Instant.ofEpochMilli(node.environment().clock().unixMillis()), self);
        state.catchUp();
        state.update(txn -> {
            boolean restoring =
                    node.restore().isPending() && clusterRestored.get(txn).isEmpty();
            Refusal.unless(
                    restoring == (kind == Task.Kind.RESTORE_CLUSTER),
                    REFUSED,
                    restoring ? PendingRestore.MESSAGE : "The restore has ended.");
            Refusal.unless(
                    task.get(txn).filter(this::isActive).isEmpty(),
                    REFUSED,
                    "A backup or a restore is already running: see meridian backup status.");
            task.put(txn, new Task(id, kind, self, item, true, ""));
        });
        return id;
    }

    /** A transaction that fails if the task was canceled or replaced. */
    void fenced(Task own, Consumer<Table.Txn> work) {
        state.update(txn -> {
            if (task.get(txn)
                    .filter(current -> current.running() && current.id().equals(own.id()))
                    .isEmpty()) {
                throw new CancellationException("The task was canceled.");
            }
            work.accept(txn);
        });
    }

    void end(Task ended, String error) {
        fenced(ended, txn -> {
            task.put(txn, ended.with(false, error));
            if (ended.kind() == Task.Kind.RESTORE_CLUSTER) {
                clusterRestored.put(txn, true);
                unrestored.delete(txn);
            }
        });
    }
}
