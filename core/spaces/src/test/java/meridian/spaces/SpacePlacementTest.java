package meridian.spaces;

import static meridian.spaces.TestSpaces.done;
import static meridian.spaces.TestSpaces.isSettledIn;
import static meridian.spaces.TestSpaces.put;
import static meridian.spaces.TestSpaces.writeDuring;
import static meridian.testkit.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import meridian.base.Bytes;
import meridian.base.KeyRange;
import meridian.protocol.CreateSpaceRequest;
import meridian.store.Operation;
import meridian.store.RangeQuery;
import meridian.store.Store;
import meridian.store.Transaction;
import meridian.store.WatchQuery;
import meridian.store.Watcher;
import meridian.testcluster.TestCluster;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Votes move between real nodes while clients write. */
@Tag("node")
@Tag("smoke")
@Timeout(180)
class SpacePlacementTest {
    @Test
    void a_space_moves_and_returns_without_a_failed_write_or_a_gap_in_a_watch() {
        moveThereAndBack("none", "eu", "us", "us");
    }

    @Test
    @Tag("long")
    void all_three_voters_move() {
        moveThereAndBack("zone", "eu", "eu", "eu", "us", "us", "us");
    }

    private static void moveThereAndBack(String survival, String... regions) {
        try (TestCluster cluster =
                TestCluster.inRegions(regions).with(new SpacesComponent()).start()) {
            TestSpaces spaces = new TestSpaces(cluster, 0);
            Store store = spaces.create(CreateSpaceRequest.newBuilder()
                    .setName("orders")
                    .setHome("eu")
                    .setSurvive(survival));
            try (Watcher watcher = store.watch(new WatchQuery(KeyRange.ALL, 0, true, true, false), _ -> {})) {
                List<Long> written =
                        writeDuring(() -> Stream.of("us", "eu").forEach(home -> move(spaces, home)), store, "k");

                List<Long> seen = new ArrayList<>();
                await(written, () -> {
                    watcher.poll(1 << 20).events().forEach(event -> seen.add(event.revision()));
                    return seen;
                });
            }
        }
    }

    @Test
    @Tag("long")
    void spaces_outlive_all_their_first_voters_without_a_command() {
        try (TestCluster cluster = TestCluster.ofSize(7)
                .with(new SpacesComponent())
                .settings("spaces: {replace-after: 3s}\ncluster: {dead-after: 2s}")
                .start()) {
            List<String> spaces = List.of("raft", "paxos");
            for (String space : spaces) {
                put(
                        new TestSpaces(cluster, 0)
                                .create(CreateSpaceRequest.newBuilder()
                                        .setName(space)
                                        .setKind(space)
                                        .setSurvive("zone")),
                        Bytes.utf8("first"),
                        "k");
            }

            TestSpaces last = new TestSpaces(cluster, 6);
            for (int node = 0; node < 3; node++) {
                if (node == 2) {
                    cluster.cut(node);
                } else {
                    cluster.stop(node);
                }
                String name = "n" + (node + 1);
                for (String space : spaces) {
                    last.awaitStatus(
                            space,
                            status -> nonVoters(status, false).contains(name)
                                    && status.group().spareVoters() > 0);
                }
            }
            for (String space : spaces) {
                assertThat(value(last.store(space))).isEqualTo("first");
                done(() -> last.store(space)
                        .transact(Transaction.of(Operation.Put.of(Bytes.utf8("k"), Bytes.utf8("second")))));
            }

            cluster.heal(2);
            cluster.start();
            for (String space : spaces) {
                last.awaitStatus(space, status -> nonVoters(status, true).containsAll(List.of("n1", "n2", "n3")));
                IntStream.range(0, 3)
                        .forEach(node -> assertThat(value(new TestSpaces(cluster, node).store(space)))
                                .isEqualTo("second"));
            }
        }
    }

    private static void move(TestSpaces spaces, String home) {
        done(() -> spaces.api().setHome("orders", home));
        assertThat(spaces.awaitStatus("orders", space -> isSettledIn(space.group(), home))
                        .voters())
                .matches(home + " \\d");
    }

    private static List<String> nonVoters(SpaceStatus space, boolean ready) {
        return space.group().nodes(replica -> !replica.voter() && replica.ready() == ready);
    }

    private static String value(Store store) {
        return done(() -> store.read(RangeQuery.of(KeyRange.single(Bytes.utf8("k")))))
                .keyValues()
                .getFirst()
                .value()
                .toUtf8();
    }
}
