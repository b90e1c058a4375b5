package meridian.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import meridian.testcluster.TestCluster;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("node")
@Tag("smoke")
class BackupStateTest {
    @AutoClose
    private final TestCluster cluster = TestCluster.start(1);

    private final BackupState state = new BackupState(cluster.node(0));

    @Test
    void the_task_of_a_node_that_is_gone_is_replaced_and_can_write_nothing_more() {
        Task abandoned = new Task("old", Task.Kind.BACKUP, "n9", null, true, "");
        cluster.node(0).state().update(txn -> state.task.put(txn, abandoned));

        String id = state.begin(Task.Kind.BACKUP, null);

        assertThatThrownBy(() -> state.end(abandoned, "")).hasMessageContaining("canceled");
        assertThat(state.own().map(Task::id)).contains(id);
        assertThatThrownBy(() -> state.begin(Task.Kind.BACKUP, null)).hasMessageContaining("already running");
    }
}
