package meridian.registry;

import static meridian.testkit.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import meridian.base.NodeId;
import meridian.net.LinkShape;
import meridian.net.NettyTransport;
import meridian.terminal.ClusterCommands;
import meridian.testcluster.TestCluster;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.xbill.DNS.ClientSubnetOption;
import org.xbill.DNS.Message;
import org.xbill.DNS.Section;

/** n1 and n2 are in eu, n3 in us and n4 in ap. From ap, us is nearer than eu. */
@Tag("node")
@Tag("long")
@Timeout(240)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class RegistryRegionsTest {
    private static final int US = 2;
    private static final int AP = 3;

    @AutoClose
    private final TestCluster cluster;

    RegistryRegionsTest(@TempDir Path folder) throws IOException {
        cluster = TestCluster.inRegions("eu", "eu", "us", "ap")
                .with(ClusterCommands.REQUIRED)
                .with(new RegistryComponent())
                .settings("""
            cluster: {dead-after: 3s}
            registry:
              own-endpoints: true
              checks: {scripts: true}
              dns:
                geo:
                  networks: %s
                  names:
                    - {name: www.example.org, service: www}
                    - {name: half.example.org, service: half, weights: {ap: 50, us: 0}}
            """.formatted(
                                Files.writeString(folder.resolve("networks.csv"), "203.0.113.0/24,ap\n127.0.0.9,us\n")))
                .start();
    }

    @BeforeEach
    void awaitRoundTrips() {
        List.of("n1", "n2")
                .forEach(to -> cluster.node(AP)
                        .links()
                        .shape(new NodeId(to), LinkShape.delayed(Duration.ofMillis(200), Duration.ZERO)));
        for (int node = 0; node <= AP; node++) {
            Consul consul = at(node);
            await(
                    "[\"ap\",\"us\",\"eu\"]",
                    () -> consul.send("GET", "catalog/datacenters?dc=ap", "").body());
            consul.awaitCheck("consul", "^passing");
            await(4, () -> consul.get("health/service/consul?dc=*&passing").size());
        }
        await(
                true,
                () -> cluster.node(0)
                                .cluster()
                                .roundTrip(new NodeId("n2"), new NodeId("n4"))
                                .orElse(Duration.ZERO)
                                .toMillis()
                        > 150);
    }

    private Consul at(int node) {
        return new Consul(cluster, node);
    }

    /** The instance of node N has the address 192.0.2.N. */
    private void registerInEachRegion(String name) {
        IntStream.of(AP, US, 0)
                .forEach(node -> at(node).register(
                                "'Name':'%s','Address':'192.0.2.%d','Check':{'TTL':'1h','Status':'passing'}",
                                name, node));
    }

    private Dig fromAp() {
        return new Dig(cluster, 0)
                .with(each ->
                        each.setEDNS(0, 1232, 0, new ClientSubnetOption(24, InetAddress.ofLiteral("203.0.113.0"))));
    }

    @Test
    void a_public_name_has_the_nearest_healthy_region() {
        registerInEachRegion("www");
        assertThat(new Dig(cluster, 0).answers("www.example.org", "A")).containsExactly("192.0.2.0");
        assertThat(new Dig(cluster, 0)
                        .with(each -> each.setLocalAddress(InetAddress.ofLiteral("127.0.0.9")))
                        .answers("www.example.org", "A"))
                .containsExactly("192.0.2.2");
        assertThat(fromAp().answers("www.example.org", "A")).containsExactly("192.0.2.3");
        assertThat(fromAp().ask("www.example.org", "A").getOPT().getOptions())
                .map(each -> ((ClientSubnetOption) each).getScopePrefixLength())
                .containsExactly(24);
        at(AP).put("agent/check/fail/service:www", "");
        await(List.of("192.0.2.2"), () -> fromAp().answers("www.example.org", "A"));
        IntStream.of(US, 0).forEach(node -> at(node).put("agent/check/fail/service:www", ""));
        assertThat(fromAp().answers("www.example.org", "A"))
                .as("when all are critical")
                .containsExactly("192.0.2.3");
    }

    @Test
    void weights_pass_queries_on_to_the_next_region() {
        registerInEachRegion("half");
        assertThat(Stream.generate(
                                () -> fromAp().answers("half.example.org", "A").getFirst())
                        .limit(40))
                .containsOnly("192.0.2.3", "192.0.2.0");
    }

    @Test
    void a_prepared_query_fails_over_to_the_nearest_region() {
        registerInEachRegion("db");
        at(0).send("POST", "query", "{'Name':'db','Service':{'Service':'db','Failover':{'NearestN':2}}}");
        at(AP).put("agent/check/fail/service:db", "");
        assertThat(at(AP).get("query/db/execute").path("Datacenter").asText()).isEqualTo("us");
        assertThat(new Dig(cluster, AP).answers("db.query.consul", "A")).containsExactly("192.0.2.2");
        assertThat(new Dig(cluster, AP).answers("db.service.eu.consul", "A")).containsExactly("192.0.2.0");
    }

    @Test
    void near_sorts_by_round_trip() {
        assertThat(at(1).get("catalog/nodes?near=_agent").findValuesAsText("Node"))
                .containsExactly("n2", "n1");
    }

    @Test
    void each_region_has_its_own_keys_and_any_node_reads_them() {
        at(US).put("kv/home", "1");
        assertThat(at(AP).status("GET kv/home?dc=us")).isEqualTo(200);
        assertThat(at(AP).status("GET kv/home")).isEqualTo(404);
    }

    @Test
    void any_node_of_the_region_serves_an_instance_with_its_own_address() {
        String definition = "'Name':'mobile','Address':'192.0.2.9','Check':{'TTL':'1h'}";
        at(0).register(definition);
        at(1).put("agent/check/pass/service:mobile", "");
        at(1).register(definition);
        assertThat(at(1).get("health/checks/mobile").findValuesAsText("Status")).containsExactly("passing");
        at(1).put("agent/service/deregister/mobile", "");
        assertThat(at(0).get("catalog/service/mobile?consistent")).isEmpty();
    }

    @Test
    void a_check_moves_when_its_node_fails_and_what_depends_on_the_node_ends() throws IOException {
        ServerSocket service = new ServerSocket(0, 1000);
        try {
            at(1).register(
                            "'Name':'moving','Address':'127.0.0.1','Check':{'TCP':'127.0.0.1:%d','Interval':'1s','Status':'passing'}",
                            service.getLocalPort());
            String session = at(1).put("session/create", "").path("ID").asText();
            at(1).with(cluster.ownerSecret(1))
                    .register("'Name':'bound','Check':{'Args':['true'],'Interval':'1s','Status':'passing'}");
            cluster.stop(1);
            at(0).awaitCheck("bound", "^critical .*machine of n2");
            await(1, () -> at(0).get("health/service/etcd?passing").size());
            await(0, () -> at(0).get("session/info/" + session).size());
            assertThat(at(0).get("health/service/moving?passing")).hasSize(1);
            service.close();
            at(0).awaitCheck("moving", "^critical");
        } finally {
            service.close();
            cluster.start();
        }
    }

    @Test
    void a_region_that_is_cut_off_serves_its_last_state_as_stale() {
        at(US).register(
                        "'Name':'island','Address':'127.0.0.1','Check':{'TCP':':%d','Interval':'1s','Status':'passing','DeregisterCriticalServiceAfter':'1m'}",
                        at(US).port());
        cluster.cut(US);
        try {
            await("false", () -> at(US).header("health/service/island", "KnownLeader"));
            await(0, () -> at(0).get("health/service/island?dc=us&passing").size());
            assertThat(at(US).get("health/service/island?passing")).hasSize(1);
            assertThat(at(US).header("health/service/island", "LastContact")).isNotEqualTo("0");
            Message response = new Dig(cluster, US).ask("island.service.consul", "A");
            assertThat(response.getSection(Section.ANSWER)).hasSize(1);
            assertThat(response.getOPT().getOptions().toString()).contains("STALE_ANSWER");
            assertThat(at(US).status("GET health/service/island?consistent")).isEqualTo(500);
            assertThat(at(US).status("GET health/service/island?max_stale=1ms")).isEqualTo(500);
        } finally {
            cluster.heal(US);
        }
        await(1, () -> at(0).get("health/service/island?dc=us&passing").size());
    }

    @Test
    void status_shows_who_sees_whom() {
        NettyTransport transport = cluster.node(0).links();
        transport.shape(new NodeId("n2"), LinkShape.severed());
        try {
            ClusterCommands commands = new ClusterCommands(cluster);
            commands.until("status", "(?s)n1 +- +suspect +alive +alive.*One-way loss: n1 receives packets from n2");
            assertThat(commands.run("status")).doesNotContain("n2 receives", "dead");
        } finally {
            transport.shape(new NodeId("n2"), LinkShape.NONE);
        }
    }
}
