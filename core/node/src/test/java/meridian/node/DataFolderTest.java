package meridian.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Optional;
import meridian.base.Disk;
import meridian.base.Encryption;
import meridian.base.Machine;
import meridian.base.NodeId;
import meridian.base.Randomness;
import meridian.server.Refusal;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DataFolderTest {
    private static final NodeId N1 = new NodeId("n1");

    private final Disk disk = Machine.disk();
    private long drawn = 100;
    private final Randomness randomness = () -> drawn++;

    @TempDir
    @SuppressWarnings("NullAway.Init") // JUnit sets it.
    private Path folder;

    @Test
    void a_node_keeps_its_incarnation_as_long_as_it_keeps_its_folder() {
        long first = incarnation("meridian", N1);
        long second = incarnation("meridian", N1);
        disk.delete(folder);
        long afterLoss = incarnation("meridian", N1);

        assertThat(second).isEqualTo(first);
        assertThat(afterLoss).isNotEqualTo(first);
    }

    @Test
    void the_folder_of_another_cluster_is_refused() {
        incarnation("orders", N1);

        assertThatThrownBy(() -> open("meridian", N1))
                .isInstanceOf(Refusal.class)
                .hasMessageContainingAll(
                        folder.toString(), "cluster 'orders'", "'meridian'", "node.data", "cluster.name");
    }

    @Test
    void the_folder_of_another_node_is_refused() {
        incarnation("meridian", new NodeId("n2"));

        assertThatThrownBy(() -> open("meridian", N1))
                .isInstanceOf(Refusal.class)
                .hasMessageContainingAll(folder.toString(), "node 'n2'", "'n1'", "node.data", "node.id");
    }

    @Test
    void the_data_folder_is_owner_only() throws IOException {
        try (DataFolder data = open("meridian", N1)) {
            for (Path secret : List.of(data.raft(), data.store())) {
                assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(secret)))
                        .isEqualTo("rwx------");
            }
            assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(folder.resolve(FolderLock.NAME))))
                    .isEqualTo("rw-------");
        }
    }

    @Test
    void a_folder_in_use_is_refused_with_the_process_that_uses_it() {
        long self = ProcessHandle.current().pid();
        try (DataFolder data = open("meridian", N1)) {
            assertThat(FolderLock.holder(folder))
                    .contains(new FolderLock.Holder(self, Optional.empty(), Optional.empty()));
            data.announce("http://127.0.0.1:1", "secret");
            assertThat(FolderLock.holder(folder))
                    .contains(new FolderLock.Holder(self, Optional.of("http://127.0.0.1:1"), Optional.of("secret")));
            assertThatThrownBy(() -> open("meridian", N1))
                    .isInstanceOf(Refusal.class)
                    .hasMessageContainingAll("in use", "process " + self);
        }
        assertThat(FolderLock.holder(folder)).isEmpty();
    }

    @Test
    void a_folder_with_foreign_files_is_refused() {
        disk.replace(folder.resolve("holiday.jpg"), new byte[1]);

        assertThatThrownBy(() -> open("meridian", N1))
                .isInstanceOf(Refusal.class)
                .hasMessageContaining("not empty");
    }

    @Test
    void data_without_its_identity_is_refused() {
        disk.createFolders(folder.resolve("raft"));

        assertThatThrownBy(() -> open("meridian", N1))
                .isInstanceOf(Refusal.class)
                .hasMessageContaining("identity.json");
    }

    @Test
    void an_identity_is_restored_from_its_spare_copy_and_the_other_way_round() {
        long incarnation = incarnation("meridian", N1);
        for (String name : List.of("identity.json", "identity.json.spare", "identity.json")) {
            Path file = folder.resolve(name);
            byte[] intact = disk.read(file);
            for (int position = 0; position < intact.length; position += 7) {
                disk.overwrite(file, position, new byte[] {(byte) (intact[position] ^ 1)});
                assertThat(incarnation("meridian", N1)).isEqualTo(incarnation);
            }
            disk.delete(file);
            assertThat(incarnation("meridian", N1)).isEqualTo(incarnation);
            assertThat(disk.read(file)).isEqualTo(intact);
        }
    }

    @Test
    void a_folder_that_was_found_running_twice_is_refused_until_its_marker_is_deleted() {
        try (DataFolder first = open("meridian", N1)) {
            assertThat(first.markDuplicate(new NodeId("n2"), disk))
                    .hasMessageContaining("n2 was connected to another process");
        }
        assertThatThrownBy(() -> open("meridian", N1)).hasMessageContaining("delete " + folder.resolve("duplicate"));

        disk.delete(folder.resolve("duplicate"));

        assertThat(incarnation("meridian", N1)).isEqualTo(100);
    }

    @Test
    void a_corrupt_identity_reports_how_to_rejoin() {
        disk.replace(folder.resolve("identity.json"), "{\"format\":1,\"clus".getBytes(StandardCharsets.UTF_8));

        assertThatThrownBy(() -> open("meridian", N1))
                .isInstanceOf(Refusal.class)
                .hasMessageContainingAll("n1's data is damaged", "identity.json", "./meridian up --rejoin n1");
    }

    @Test
    void a_folder_of_a_later_version_is_refused() {
        disk.replace(folder.resolve("identity.json"), "{\"format\":3}".getBytes(StandardCharsets.UTF_8));

        assertThatThrownBy(() -> open("meridian", N1))
                .isInstanceOf(Refusal.class)
                .hasMessageContaining("newer version");
    }

    @Test
    void a_refused_folder_is_not_left_locked() {
        incarnation("orders", N1);
        assertThatThrownBy(() -> open("meridian", N1)).isInstanceOf(Refusal.class);

        assertThat(incarnation("orders", N1)).isEqualTo(100);
    }

    private long incarnation(String cluster, NodeId node) {
        try (DataFolder data = open(cluster, node)) {
            return data.identity().incarnation();
        }
    }

    private DataFolder open(String cluster, NodeId node) {
        return DataFolder.open(folder, cluster, node, Encryption.NONE, disk, randomness);
    }
}
