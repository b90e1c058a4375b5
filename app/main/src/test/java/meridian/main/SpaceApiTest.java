package meridian.main;

import static meridian.testkit.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Base64;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import meridian.base.Machine;
import meridian.client.KeyRange;
import meridian.client.Listing;
import meridian.client.Meridian;
import meridian.client.ReadOptions;
import meridian.terminal.ClusterCommands;
import meridian.testcluster.Http;
import meridian.testcluster.TestCluster;
import meridian.testkit.FreePorts;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;

/** Spaces through etcd's API, the Java client and commands, on three nodes in three regions. */
@Tag("node")
@Timeout(120)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class SpaceApiTest {
    private static final int KEYS = 300;
    private static final String K = "{\"key\": \"aw==\"}";

    @AutoClose
    private final TestCluster cluster = TestCluster.inRegions("eu", "us", "ap")
            .with(ClusterCommands.REQUIRED)
            .start();

    private final ClusterCommands commands = new ClusterCommands(cluster);
    private final int ordersPort = FreePorts.take(3);

    @BeforeAll
    void createSpaces() {
        commands.until("region list", "(?s)ap +1 of 1.*eu +1 of 1.*us +1 of 1");
        commands.done("space create orders --home us --port " + ordersPort);
        commands.done("space create carts --kind paxos --survive region");
        awaitReplicated();
        commands.done("kv put k default");
        commands.done("kv put k mine --space orders");
    }

    private void awaitReplicated() {
        commands.until("space list", "carts +- +region +paxos +ap 1, eu 1, us 1 +any region");
        commands.until("space list", "default .*ap 1, eu 1, us 1 +any region");
        commands.until("space list", "orders +us +region +n2 us +ap 1, eu 1, us 1 +any region");
    }

    @Test
    void commands_create_show_alter_and_delete_spaces() {
        assertThat(commands.fails("space create zoned --home us --survive zone"))
                .contains("us needs nodes in 3 zones");
        assertThat(commands.done("space create single --home eu --survive none"))
                .containsPattern("(?m)^single ");
        assertThat(commands.done("space show single")).containsPattern("n1 +eu +leader +yes");
        assertThat(commands.done("space show carts") + commands.err())
                .containsPattern("(?s)(acceptor +yes.*){3}any region");
        assertThat(commands.done("space delete single --yes") + commands.err()).contains("Deleted");
        commands.done("space move default --home ap --no-wait");
        commands.until("space list", "default +ap +- +n3 ap");
    }

    @Test
    void read_leases_are_switched_and_shown() {
        commands.done("space set orders --read-leases");
        commands.until("space list", "(?m)^orders .* on *$");
        commands.until("space show orders", "Read leases are on");
        commands.done("space set orders --no-read-leases");
        commands.until("space list", "(?m)^orders .* - *$");
    }

    @Test
    void read_leases_are_refused_where_they_cannot_work() {
        assertThat(commands.fails("space create flags --kind paxos --read-leases"))
                .contains("a Paxos space has no leader");
        assertThat(commands.fails("space set carts --read-leases")).contains("a Paxos space has no leader");
        assertThat(commands.fails("space set default --read-leases")).contains("the default space has no read leases");
    }

    @Test
    void a_space_is_served_by_name_and_on_its_own_port() {
        assertThat(commands.done("kv get k")).contains("default");
        assertThat(commands.done("kv get k --endpoints 127.0.0.1:" + ordersPort(2)))
                .contains("mine");
        assertThat(commands.done("member list --endpoints 127.0.0.1:" + ordersPort(0)))
                .contains(":" + ordersPort(1));
        assertThat(commands.fails("kv get k --space other")).contains("there is no space other");
        commands.done("lock l --space orders -- true");
    }

    @Test
    @Tag("long")
    void a_replaced_replica_serves_the_port_of_its_space() {
        cluster.stop();
        Machine.disk().delete(cluster.dataFolder(1).resolve("spaces"));
        cluster.start();
        awaitReplicated();

        assertThat(commands.done("kv get k --endpoints 127.0.0.1:" + ordersPort(1)))
                .contains("mine");
    }

    @Test
    void a_read_of_bounded_age_reports_its_age() {
        assertThat(commands.fails("kv get k --max-age soon")).contains("such as 500ms");
        try (Meridian client =
                Meridian.builder("127.0.0.1:" + port(2)).space("orders").connect()) {
            Listing found = await(
                    "a read from the local replica",
                    () -> client.kv().list(KeyRange.prefix("k"), ReadOptions.DEFAULT.maxAge(Duration.ofMinutes(1))),
                    listing -> !listing.entries().isEmpty());
            assertThat(found.entries()).singleElement().asString().contains("mine");
            assertThat(found.age()).hasValueSatisfying(age -> assertThat(age).isPositive());
        }
    }

    @Test
    void a_cut_region_serves_only_stale_reads() {
        commands.done("region cut us");
        commands.until("space list", "orders +us +region +n[13] .*us 0 of 1 +no voter");
        commands.done("kv put later v --space orders");

        HttpResponse<String> stale =
                Http.post(port(1), "/v3/kv/range", K, "meridian-space", "orders", "meridian-max-age", "any");
        assertThat(stale.body()).contains("bWluZQ==");
        assertThat(stale.headers().firstValue("meridian-age")).isPresent();
        assertThat(Http.post(ordersPort(1), "/v3/kv/range", K, "meridian-max-age", "500ms")
                        .statusCode())
                .isEqualTo(503);
        assertThat(put(1, "carts", "alone", "v").statusCode()).isEqualTo(503);

        commands.done("region heal us");
        awaitReplicated();
    }

    @Test
    void a_paxos_space_lists_and_deletes_keys() {
        IntStream.range(0, KEYS)
                .parallel()
                .forEach(i -> new ClusterCommands(cluster)
                        .done("kv put c/" + i + " v --space carts --endpoints 127.0.0.1:" + port(i % 3)));

        commands.done("kv del c/1 --space carts");

        assertThat(commands.done("kv get c/1 --space carts")).isEmpty();
        try (Meridian client =
                Meridian.builder("127.0.0.1:" + port(0)).space("carts").connect()) {
            assertThat(client.kv()
                            .list(KeyRange.prefix("c/"), ReadOptions.DEFAULT)
                            .entries())
                    .hasSize(KEYS - 1);
        }
    }

    @Test
    void a_paxos_space_refuses_what_needs_a_log() {
        for (String line : List.of(
                "kv watch k",
                "kv del k --prefix --yes",
                "snapshot save " + cluster.home().resolve("s"))) {
            assertThat(commands.fails(line + " --space carts")).containsPattern("a Paxos space has no .* --kind raft");
        }
        assertThat(commands.fails("lock l --space carts -- true")).contains("a Paxos space has no");
        assertThat(Http.post(port(0), "/v3/kv/range", "{\"key\": \"aw==\", \"revision\": 5}", "meridian-space", "carts")
                        .body())
                .contains("no past revisions");
    }

    @Test
    void a_paxos_space_limits_requests() {
        String txn = "{\"success\": " + Collections.nCopies(17, "{\"request_range\": " + K + "}") + "}";

        assertThat(Http.post(port(0), "/v3/kv/txn", txn, "meridian-space", "carts")
                        .body())
                .contains("too many operations");
        assertThat(put(0, "carts", "large", "x".repeat(70_000)).body()).contains("too large");
    }

    @Test
    void a_full_paxos_space_refuses_puts_and_accepts_deletes() {
        commands.done("space create small --kind paxos --quota-mib 1 --survive region");
        commands.done("kv put k v --space small");
        AtomicInteger count = new AtomicInteger();

        await(
                "the quota",
                () -> put(0, "small", "k" + count.incrementAndGet(), "x".repeat(60_000))
                        .body(),
                body -> body.contains("space exceeded"));

        commands.done("kv del k --space small");
        assertThat(commands.done("kv get k --space small")).isEmpty();
    }

    @Nested
    @TestInstance(TestInstance.Lifecycle.PER_CLASS)
    class WithAccessControl {
        @BeforeAll
        void enable() {
            commands.enableAccessControl(
                    "readwrite a --on space:orders",
                    "readwrite r --on space:orders",
                    "readwrite k --prefix --on space:carts",
                    "readwrite d");
        }

        @AfterAll
        void disable() {
            commands.disableAccessControl();
        }

        @Test
        void an_unauthenticated_client_is_refused() {
            assertThat(Http.post(port(0), "/v3/kv/range", K, "meridian-space", "orders")
                            .body())
                    .contains("user name is empty");
            await(true, () -> put(0, "carts", "k", "v").body().contains("user name is empty"));
            assertThat(commands.fails("space list")).contains("log in with --user");
        }

        @Test
        void a_grant_holds_in_one_space_only() {
            commands.done("kv put a v --space orders --user anna");
            commands.done("kv put k v --space carts --user anna");
            for (String line : List.of(
                    "kv put a v",
                    "kv put d v --space orders",
                    "kv put d v --space carts",
                    "kv get c/ --prefix --space carts",
                    "space delete orders --yes",
                    "space create more",
                    "space set orders --read-leases",
                    "space move default --home eu --no-wait")) {
                assertThat(commands.fails(line + " --user anna")).as(line).containsIgnoringCase("permission denied");
            }
        }

        @Test
        void a_revoked_grant_is_refused_at_once() {
            commands.done("kv put r v --space orders --user anna");

            commands.done("role revoke clerk r --on space:orders --user root");

            assertThat(commands.fails("kv put r v --space orders --user anna")).contains("permission denied");
        }
    }

    private int port(int node) {
        return cluster.port(node, "client");
    }

    /** Nodes on one host keep the distance between their client ports, which are consecutive here. */
    private int ordersPort(int node) {
        return ordersPort + node;
    }

    private HttpResponse<String> put(int node, String space, String key, String value) {
        return Http.post(
                port(node),
                "/v3/kv/put",
                "{\"key\": \"%s\", \"value\": \"%s\"}".formatted(base64(key), base64(value)),
                "meridian-space",
                space);
    }

    private static String base64(String text) {
        return Base64.getEncoder().encodeToString(text.getBytes(StandardCharsets.UTF_8));
    }
}
