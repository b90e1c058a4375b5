package meridian.spaces;

import static meridian.testkit.Await.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import meridian.base.Bytes;
import meridian.base.KeyRange;
import meridian.base.Machine;
import meridian.base.NodeId;
import meridian.component.ComponentStatus;
import meridian.component.Problem;
import meridian.protocol.CreateSpaceRequest;
import meridian.store.GroupControl;
import meridian.store.KeyValue;
import meridian.store.RangeQuery;
import meridian.store.Reply;
import meridian.store.Store;
import meridian.store.rocks.StorageConfig;
import meridian.store.state.StoreMachine;
import meridian.testcluster.TestCluster;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;

@Tag("node")
@Timeout(300)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class VerifierTest {
    private static final Bytes RIGHT = Bytes.utf8("right");

    @AutoClose
    private final TestCluster cluster = TestCluster.ofSize(3)
            .with(new SpacesComponent())
            .settings("spaces: {verify-every: 1s}")
            .start();

    private ComponentStatus status(int node) {
        return Objects.requireNonNull(cluster.node(node).report().statuses().get("spaces"));
    }

    private List<String> problems(int node, String space) {
        return status(node).problems().stream()
                .map(Problem::title)
                .filter(title -> title.contains("space " + space))
                .toList();
    }

    /** Rewrites the replica with another value, and with valid checksums. */
    private void alter(int node, String folder) {
        cluster.stop(node);
        try (StoreMachine machine = StoreMachine.open(
                cluster.dataFolder(node).resolve(folder),
                new StorageConfig(4 << 20, 4 << 20, 64 << 10, 1),
                Machine.disk())) {
            List<byte[]> rows = new ArrayList<>();
            machine.exportRows(row -> rows.add(new String(row, StandardCharsets.ISO_8859_1)
                    .replace("right", "wrong")
                    .getBytes(StandardCharsets.ISO_8859_1)));
            machine.installRows(rows::forEach);
        }
        cluster.start();
    }

    private static Set<Path> folders(Path parent) {
        return Machine.disk().walk(parent).stream()
                .map(file -> parent.relativize(file).getName(0))
                .collect(Collectors.toSet());
    }

    private void awaitRepair(int node, String space) {
        await(1, () -> problems(node, space).size());
        await(ComponentStatus.State.READY, () -> status(node).state());
        assertThat(problems(node, space).getFirst()).endsWith("on n" + (node + 1) + " differed from the others");
        Store store = new TestSpaces(cluster, node).store(space);
        assertThat(TestSpaces.done(() -> store.read(RangeQuery.of(KeyRange.single(Bytes.utf8("key")))
                                .asSerializable()))
                        .keyValues())
                .extracting(KeyValue::value)
                .containsExactly(RIGHT);
    }

    @Test
    void an_altered_replica_is_named_and_rebuilt_during_writes() {
        Store store = new TestSpaces(cluster, 0).store(Spaces.DEFAULT);
        TestSpaces.put(store, RIGHT, "key");
        new TestSpaces(cluster, 2).all(Spaces.DEFAULT);
        alter(2, "store");

        TestSpaces.writeDuring(() -> awaitRepair(2, Spaces.DEFAULT), store, "other");

        assertThat(new TestSpaces(cluster, 2).all(Spaces.DEFAULT))
                .isEqualTo(new TestSpaces(cluster, 1).all(Spaces.DEFAULT));
        assertThat(problems(0, Spaces.DEFAULT)).isEmpty();
    }

    @Test
    void an_altered_replica_of_a_shard_is_rebuilt() {
        Path groups = cluster.dataFolder(1).resolve("spaces");
        Set<Path> before = folders(groups);
        Store store = new TestSpaces(cluster, 0)
                .create(CreateSpaceRequest.newBuilder()
                        .setName("stock")
                        .setSharded(true)
                        .setSurvive("zone"));
        TestSpaces.put(store, RIGHT, "key");
        Path shard = folders(groups).stream()
                .filter(each -> !before.contains(each))
                .findFirst()
                .orElseThrow();
        new TestSpaces(cluster, 1).all("stock");

        alter(1, "spaces/" + shard + "/store");

        awaitRepair(1, "stock");
    }

    @Test
    void a_diverged_replica_serves_no_reads_and_no_snapshots_until_it_is_rebuilt() throws Exception {
        GroupControl control = cluster.node(1).group();
        control.machine().markDiverged();

        assertThat(control.store()
                        .read(RangeQuery.of(KeyRange.ALL).asSerializable())
                        .join())
                .isInstanceOf(Reply.NotApplied.class);
        assertThatThrownBy(control.machine()::snapshot).hasMessage(StoreMachine.DIVERGED);
        assertThat(status(1).state()).isEqualTo(ComponentStatus.State.DEGRADED);

        while (control.machine().isDiverged()) {
            control.store().transferLeadership(new NodeId("n1")).join();
            control.rebuildFrom(new NodeId("n1"));
        }
        new TestSpaces(cluster, 1).all(Spaces.DEFAULT);
    }

    @Test
    void splits_compactions_and_paxos_spaces_cause_no_false_alarm() {
        TestSpaces spaces = new TestSpaces(cluster, 0);
        TestSpaces.put(
                spaces.create(CreateSpaceRequest.newBuilder()
                        .setName("flags")
                        .setKind("paxos")
                        .setSurvive("zone")),
                RIGHT,
                "key");
        Store bank = spaces.create(
                CreateSpaceRequest.newBuilder().setName("bank").setSharded(true).setSurvive("zone"));
        TestSpaces.put(bank, RIGHT, "a", "z");
        await(true, () -> spaces.api().split("bank", Bytes.utf8("m")).join() instanceof Reply.Done<?>);
        spaces.awaitStatus("bank", space -> space.shards().size() == 2);

        for (int node : cluster.runningNodes()) {
            await(true, () -> {
                bank.compact(TestSpaces.put(bank, RIGHT, "a", "z")).join();
                return status(node).summary().contains("; verified 20");
            });
            assertThat(problems(node, "bank")).isEmpty();
            assertThat(problems(node, "flags")).isEmpty();
        }
    }
}
