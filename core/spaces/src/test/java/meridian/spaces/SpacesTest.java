package meridian.spaces;

import static meridian.spaces.TestSpaces.done;
import static meridian.testkit.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import meridian.base.Bytes;
import meridian.base.KeyRange;
import meridian.base.Machine;
import meridian.protocol.CreateSpaceRequest;
import meridian.store.Operation;
import meridian.store.RangeQuery;
import meridian.store.Reply;
import meridian.store.Store;
import meridian.store.Store.TransactionResult;
import meridian.store.Transaction;
import meridian.testcluster.TestCluster;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;

/** Raft and Paxos spaces on three nodes in three regions. {@code SpaceApiTest} covers them through etcd's API and commands. */
@Tag("node")
@Timeout(120)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class SpacesTest {
    private static final int EU = 0;
    private static final int US = 1;
    private static final int AP = 2;
    private static final int PAXOS_KEYS = 300;

    @AutoClose
    private final TestCluster cluster =
            TestCluster.inRegions("eu", "us", "ap").with(new SpacesComponent()).start();

    @BeforeAll
    void createSpaces() {
        await(
                Set.of("eu", "us", "ap"),
                () -> spaces(EU).survey().join().regions().stream()
                        .map(Survey.Region::name)
                        .collect(Collectors.toSet()));
        done(() -> spaces(EU).create(request("orders").setHome("us").build()));
        done(() -> spaces(EU).create(request("carts").setKind("paxos").build()));
        awaitReplicated();
    }

    @Test
    void a_space_that_cannot_be_placed_is_refused() {
        assertThat(spaces(EU)
                        .create(request("zoned")
                                .setHome("us")
                                .setSurvive("zone")
                                .build())
                        .join())
                .isInstanceOf(Reply.NotApplied.class)
                .asString()
                .contains("us needs nodes in 3 zones");
    }

    @Test
    void an_impossible_split_or_move_is_refused_with_its_reason() {
        Spaces spaces = spaces(EU);
        Map.of(
                        "orders is not sharded",
                        spaces.split("orders", Bytes.utf8("m")),
                        "default is not sharded",
                        spaces.setHome(Spaces.DEFAULT, Bytes.utf8("m"), "us"),
                        "no node is in mars",
                        spaces.setHome("orders", "mars"),
                        "has no leader",
                        spaces.setHome("carts", "us"),
                        "there is no space",
                        spaces.setHome("missing", "us"))
                .forEach((reason, reply) -> assertThat(reply.join())
                        .isInstanceOf(Reply.NotApplied.class)
                        .asString()
                        .contains(reason));
    }

    @Test
    void keys_stay_in_their_space() {
        done(() -> put(cluster.node(EU).store(), "k", "default"));
        done(() -> put(store(EU, "orders"), "k", "orders"));

        assertThat(values(cluster.node(AP).store(), "k")).containsExactly("default");
        assertThat(values(store(AP, "orders"), "k")).containsExactly("orders");
    }

    @Test
    void a_space_survives_the_loss_of_its_home_and_its_leader_returns() {
        done(() -> put(store(US, "orders"), "home", "before"));
        // If the leader is still on its way home, the write has returned before this replica has applied it.
        assertThat(values(store(US, "orders"), "home")).containsExactly("before");

        cluster.cut(US);
        SpaceStatus status = awaitStatus(
                "orders", space -> List.of("n1", "n3").contains(space.group().leader()));
        done(() -> put(store(EU, "orders"), "home", "after"));

        assertThat(status.group().replicas())
                .filteredOn(replica -> replica.region().equals("us"))
                .singleElement()
                .matches(replica -> !replica.ready());
        assertThat(status.group().canLose()).doesNotContain("eu", "ap");
        assertThat(done(() -> store(US, "orders").readRecent(query("home"), Duration.ofDays(1)))
                        .read()
                        .keyValues())
                .extracting(each -> each.value().toUtf8())
                .containsExactly("before");

        cluster.heal(US);
        awaitReplicated();
        assertThat(values(store(US, "orders"), "home")).containsExactly("after");
    }

    @Test
    void the_leader_of_the_default_space_moves_to_its_home() {
        // An earlier test may have left an election in progress.
        String leader = await("a leader", () -> cluster.node(EU).store().group().leader(), Optional::isPresent)
                .orElseThrow()
                .name();
        String home = leader.equals("n3") ? "eu" : "ap";

        done(() -> spaces(EU).setHome(Spaces.DEFAULT, home));

        awaitStatus(Spaces.DEFAULT, space -> space.group().leader().equals(home.equals("ap") ? "n3" : "n1"));
    }

    @Test
    void a_lost_replica_is_replaced() {
        done(() -> put(store(EU, "orders"), "kept", "v"));

        cluster.stop();
        Machine.disk().delete(cluster.dataFolder(US).resolve("spaces"));
        cluster.start();

        awaitReplicated();
        assertThat(values(store(US, "orders"), "kept")).containsExactly("v");
    }

    @Test
    void the_name_of_a_deleted_space_is_free_when_all_nodes_have_deleted_their_replicas() {
        CreateSpaceRequest again =
                request("reused").setHome("eu").setSurvive("none").build();
        done(() -> spaces(EU).create(request("reused").setHome("eu").build()));
        awaitStatus(
                "reused",
                space -> space.group().leader().equals("n1")
                        && space.group().canLose().size() == 3);
        done(() -> put(store(EU, "reused"), "k", "old"));
        Path replica = cluster.dataFolder(EU).resolve("spaces/3"); // After the two shared spaces.
        assertThat(replica).exists();

        cluster.cut(US);
        done(() -> spaces(EU).delete("reused"));
        await(false, () -> Machine.disk().exists(replica));
        assertThat(spaces(EU).create(again).join()).asString().contains("may still be served by [n2]");

        cluster.heal(US);
        done(() -> spaces(EU).create(again));
        awaitStatus("reused", space -> space.group().leader().equals("n1"));
        assertThat(values(store(EU, "reused"), "k")).isEmpty();
    }

    @Test
    @Tag("long")
    void paxos_keys_survive_the_loss_of_a_region_and_of_each_acceptor_in_turn() {
        List<Store> stores = List.of(store(EU, "carts"), store(US, "carts"), store(AP, "carts"));
        IntStream.range(0, PAXOS_KEYS).parallel().forEach(i -> done(() -> put(stores.get(i % 3), "c/" + i, "v")));

        cluster.cut(EU);
        done(() -> stores.get(US)
                .transact(Transaction.of(new Operation.Delete(KeyRange.single(Bytes.utf8("c/7")), false))));
        assertThat(put(stores.get(EU), "c/alone", "v").join()).isInstanceOf(Reply.NotApplied.class);
        cluster.heal(EU);
        for (int node : List.of(AP, US, EU)) {
            cluster.stop(node);
            Machine.disk().delete(cluster.dataFolder(node).resolve("spaces"));
            cluster.start();
            awaitReplicated();
        }

        assertThat(done(() -> store(EU, "carts").read(RangeQuery.of(KeyRange.prefix(Bytes.utf8("c/")))))
                        .keyValues())
                .hasSize(PAXOS_KEYS - 1);
        assertThat(values(store(EU, "carts"), "c/7")).isEmpty();
    }

    /** Both shared spaces have a ready voter in each region, and the leader of "orders" is at home. */
    private void awaitReplicated() {
        Predicate<SpaceStatus> replicated = space -> space.group().canLose().size() == 3
                && space.group().replicas().size() == 3
                && space.group().replicas().stream().allMatch(replica -> replica.voter() && replica.ready());
        awaitStatus("orders", replicated.and(space -> space.group().leader().equals("n2")));
        awaitStatus("carts", replicated.and(space -> !space.group().changesAcceptors()));
    }

    private SpaceStatus awaitStatus(String name, Predicate<SpaceStatus> condition) {
        return new TestSpaces(cluster, EU).awaitStatus(name, condition);
    }

    private Spaces spaces(int node) {
        return cluster.node(node).services().use(Spaces.class);
    }

    private Store store(int node, String space) {
        return new TestSpaces(cluster, node).store(space);
    }

    private static CreateSpaceRequest.Builder request(String name) {
        return CreateSpaceRequest.newBuilder().setName(name).setSurvive("region");
    }

    private static CompletableFuture<Reply<TransactionResult>> put(Store store, String key, String value) {
        return store.transact(Transaction.of(Operation.Put.of(Bytes.utf8(key), Bytes.utf8(value))));
    }

    private static List<String> values(Store store, String key) {
        return done(() -> store.read(query(key))).keyValues().stream()
                .map(each -> each.value().toUtf8())
                .toList();
    }

    private static RangeQuery query(String key) {
        return RangeQuery.of(KeyRange.single(Bytes.utf8(key)));
    }
}
