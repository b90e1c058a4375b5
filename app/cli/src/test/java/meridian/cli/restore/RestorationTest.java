package meridian.cli.restore;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import meridian.base.Disk;
import meridian.base.Environment;
import meridian.base.Machine;
import meridian.node.DataFolder;
import meridian.node.NodeConfig;
import meridian.raft.StateMachine;
import meridian.server.Refusal;
import meridian.store.rocks.SnapshotArchive;
import meridian.store.rocks.StorageConfig;
import meridian.store.state.StoreMachine;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

@Tag("node")
@Execution(ExecutionMode.CONCURRENT)
class RestorationTest {
    private final Disk disk = Machine.disk();

    @TempDir
    @SuppressWarnings("NullAway.Init") // JUnit sets it.
    private Path folder;

    @SuppressWarnings("NullAway.Init") // Set before each test.
    private Path archive;

    @SuppressWarnings("NullAway.Init") // Set before each test.
    private List<NodeConfig> nodes;

    @BeforeEach
    void takeSnapshot() {
        nodes = Stream.of("n1", "n2", "n3").map(this::config).toList();
        archive = folder.resolve("backup.db");
        try (StoreMachine machine = StoreMachine.open(folder.resolve("old"), storage(), disk);
                StateMachine.Snapshot snapshot = machine.snapshot();
                Disk.Appender file = disk.create(archive)) {
            new SnapshotArchive(disk).write(snapshot, (piece, _) -> file.write(piece));
        }
    }

    @Test
    void restored_nodes_can_start() {
        new Restoration(disk, archive).into(nodes, _ -> {});

        for (NodeConfig node : nodes) {
            try (DataFolder data = open(node);
                    StoreMachine machine = StoreMachine.open(data.store(), storage(), disk)) {
                assertThat(machine.applied().term()).isEqualTo(1);
            }
        }
    }

    @Test
    void while_one_node_lacks_the_state_none_of_them_starts() {
        new Restoration(disk, archive)
                .into(
                        nodes,
                        _ -> assertThat(nodes)
                                .allSatisfy(node -> assertThatThrownBy(() -> open(node))
                                        .isInstanceOf(Refusal.class)
                                        .hasMessageContaining("./meridian snapshot restore")));
    }

    @Test
    void a_failed_restore_leaves_nothing_behind() {
        Restoration restoration = new Restoration(disk, archive);

        assertThatThrownBy(() -> restoration.into(nodes, _ -> disk.delete(archive)))
                .isInstanceOf(UncheckedIOException.class);

        takeSnapshot();
        restoration.into(nodes, _ -> {});
    }

    @Test
    void existing_data_is_not_replaced() {
        long incarnation;
        try (DataFolder data = open(nodes.getLast())) {
            incarnation = data.identity().incarnation();
        }

        assertThatThrownBy(() -> new Restoration(disk, archive).into(nodes, _ -> {}))
                .isInstanceOf(Refusal.class)
                .hasMessageContaining(nodes.getLast().node().data().toString());
        try (DataFolder data = open(nodes.getLast())) {
            assertThat(data.identity().incarnation()).isEqualTo(incarnation);
        }
    }

    private DataFolder open(NodeConfig node) {
        return DataFolder.open(node, Environment.ofMachine());
    }

    private NodeConfig config(String id) {
        return NodeConfig.read("node: {id: %1$s, data: %1$s}".formatted(id), folder, List.of());
    }

    private StorageConfig storage() {
        return nodes.getFirst().store().storage();
    }
}
