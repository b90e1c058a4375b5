package meridian.console.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import meridian.base.NodeId;
import meridian.cluster.ClusterMember;
import meridian.cluster.Site;
import meridian.component.ComponentStatus;
import meridian.component.ConsolePage;
import meridian.component.FaultTolerance;
import meridian.component.Problem;
import meridian.component.ResourceImpact;
import meridian.server.Json;
import org.junit.jupiter.api.Test;

class ProblemsTest {
    private static final long NOW = Duration.ofDays(20_000).toMillis();

    private static final Map<String, ConsolePage> PAGES =
            Map.of("kafka", new ConsolePage("kafka", "Kafka", List.of(), _ -> ConsolePage.Headline.NONE));

    /** Three healthy nodes. */
    private final List<NodeView> nodes = new ArrayList<>(List.of(well("n1", "eu"), well("n2", "us"), well("n3", "ap")));

    private final List<ResourceImpact> resources = new ArrayList<>(List.of(replicatedOn("n1", "n2", "n3")));

    private static NodeView well(String id, String region) {
        ObjectNode facts = json("""
            {"region": "%s", "role": "follower", "leader": "n1", "version": "1", "uptimeMillis": 3600000,
             "databaseBytes": 100, "databaseBytesInUse": 90, "quotaBytes": 1000, "compacted": 0, "data": "/data",
             "alarms": [], "openPorts": [], "disk": {"free": 50, "total": 100},
             "certificate": {"file": "a.pem", "daysLeft": 90},
             "members": [{"id": "n1", "peer": "10.0.0.1:2380"}, {"id": "n2", "peer": "10.0.0.2:2380"},
                         {"id": "n3", "peer": "10.0.0.3:2380"}],
             "links": [],
             "components": {"kafka": {"state": "ready", "summary": "leads"}}}
            """.formatted(region));
        return new NodeView(id, NodeView.State.UP, NOW - 3_600_000, NOW, facts);
    }

    private static ObjectNode json(String text) {
        try {
            return (ObjectNode) Json.read(text.getBytes(StandardCharsets.UTF_8));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private ClusterView view() {
        List<ClusterMember> members = nodes.stream()
                .map(node -> new ClusterMember(
                        new Site(new NodeId(node.id()), node.text("region"), Site.NO_ZONE),
                        node.state() == NodeView.State.DOWN
                                ? ClusterMember.Liveness.STOPPED
                                : ClusterMember.Liveness.ALIVE,
                        false,
                        Optional.empty()))
                .toList();
        return new ClusterView("orders", "n1", NOW, nodes, List.of(), FaultTolerance.of(members, resources));
    }

    private static ResourceImpact replicatedOn(String... replicas) {
        return new ResourceImpact(
                "database shop", _ -> true, failure -> failure.ofMajority(List.of(replicas), List.of(replicas)));
    }

    private List<Problem> problems() {
        return Problems.in(view(), PAGES);
    }

    private List<String> titles() {
        return problems().stream().map(Problem::title).toList();
    }

    private ObjectNode facts(int node) {
        return (ObjectNode) nodes.get(node).facts();
    }

    /** Down for five minutes. */
    private void stop(int node) {
        NodeView known = nodes.get(node);
        nodes.set(node, new NodeView(known.id(), NodeView.State.DOWN, NOW - 300_000, NOW - 300_000, known.facts()));
    }

    private void all(String field, String value) {
        for (int i = 0; i < nodes.size(); i++) {
            facts(i).setAll(json("{\"" + field + "\": " + value + "}"));
        }
    }

    private HealthSummary outlook() {
        return HealthSummary.of(view(), problems());
    }

    @Test
    void a_healthy_cluster_has_no_problems() {
        assertThat(titles()).isEmpty();
        assertThat(outlook())
                .isEqualTo(new HealthSummary(
                        "well",
                        "The cluster is healthy.",
                        "All 3 nodes respond. Any one node may fail without an outage. So may any one region."));
    }

    @Test
    void a_resource_with_one_replica_limits_the_fault_tolerance() {
        resources.add(replicatedOn("n2"));

        assertThat(outlook().text()).isEqualTo("All 3 nodes respond. If n2 fails, some resources become unavailable.");
    }

    @Test
    void nothing_is_promised_while_a_resource_is_not_checked() {
        resources.add(replicatedOn());

        assertThat(outlook().text()).endsWith("is not known.");
    }

    @Test
    void busy_nodes_are_not_missing_voters() {
        nodes.replaceAll(known -> new NodeView(known.id(), NodeView.State.UNKNOWN, NOW, NOW, known.facts()));

        assertThat(titles()).hasSize(3).allMatch(title -> title.endsWith("is not responding"));
    }

    @Test
    void a_down_node_is_reported_with_impact_and_remedy() {
        stop(1);

        assertThat(problems()).singleElement().satisfies(problem -> {
            assertThat(problem.severity()).isEqualTo(Problem.Severity.CRITICAL);
            assertThat(problem.title()).isEqualTo("n2 has been down for 5 minutes");
            assertThat(problem.text())
                    .isEqualTo("The other nodes have taken over. If n1 or n3 fails, writes stop until another node is"
                            + " back.");
            assertThat(problem.remedy().orElseThrow().command()).isEqualTo("meridian up");
        });
        assertThat(outlook().title()).isEqualTo("The cluster is available. n2 has been down for 5 minutes.");
    }

    @Test
    void quorum_loss_is_one_problem_instead_of_one_per_node() {
        stop(1);
        stop(2);

        assertThat(titles()).containsExactly("Writes are unavailable: 2 of 3 voters are missing");
        assertThat(outlook().state()).isEqualTo("bad");
        assertThat(outlook().title()).startsWith("Writes are unavailable");
    }

    @Test
    void a_group_without_a_leader_is_reported() {
        all("leader", "\"\"");

        assertThat(titles()).containsExactly("There is no leader, so writes are blocked");
    }

    @Test
    void an_unresponsive_node_is_reported() {
        NodeView known = nodes.get(2);
        nodes.set(2, new NodeView("n3", NodeView.State.UNKNOWN, NOW, NOW, known.facts()));

        assertThat(titles()).containsExactly("n3 is not responding");
    }

    @Test
    void a_missing_link_is_reported_once_and_only_for_running_nodes() {
        facts(1).setAll(json("{\"links\": [{\"peer\": \"n3\", \"connected\": false}]}"));
        facts(2).setAll(json("{\"links\": [{\"peer\": \"n2\", \"connected\": false}]}"));

        assertThat(problems()).singleElement().satisfies(problem -> {
            assertThat(problem.title()).isEqualTo("n2 does not reach n3, though both run");
            assertThat(problem.remedy().orElseThrow().command()).isEqualTo("nc -vz 10.0.0.3 2380");
        });
        stop(2);
        assertThat(titles()).containsExactly("n3 has been down for 5 minutes");
    }

    @Test
    void a_filling_store_is_reported_and_escalated_when_nearly_full() {
        facts(2).put("databaseBytes", 850).put("databaseBytesInUse", 800);
        assertThat(problems()).singleElement().satisfies(problem -> {
            assertThat(problem.severity()).isEqualTo(Problem.Severity.WARNING);
            assertThat(problem.title()).isEqualTo("Keys fill 85 % of the quota");
            assertThat(problem.remedy().orElseThrow().command()).matches("meridian compact \\d+");
        });
        facts(2).put("databaseBytes", 970).put("databaseBytesInUse", 100);
        assertThat(problems()).singleElement().satisfies(problem -> {
            assertThat(problem.severity()).isEqualTo(Problem.Severity.CRITICAL);
            assertThat(problem.remedy().orElseThrow().command()).isEqualTo("meridian defrag");
        });
    }

    @Test
    void a_store_without_a_quota_is_not_reported_as_full() {
        facts(2).put("databaseBytes", 850).put("quotaBytes", 0);
        assertThat(problems()).isEmpty();
    }

    @Test
    void an_alarm_is_reported_without_its_cause() {
        all("databaseBytes", "1000");
        all("alarms", "[\"NO_SPACE on n2\"]");
        assertThat(titles()).containsExactly("The store is full, so writes are refused");
        assertThat(outlook().title()).isEqualTo("The store is full, so writes are refused.");

        all("alarms", "[\"CORRUPT on n2\"]");
        all("corruptNodes", "[\"n2\"]");
        assertThat(problems().getFirst().remedy().orElseThrow().command()).isEqualTo("meridian up --rejoin n2");
    }

    @Test
    void a_filling_disk_is_reported() {
        facts(0).setAll(json("{\"disk\": {\"free\": 5, \"total\": 100}}"));
        facts(1).setAll(json("{\"disk\": {\"free\": 2, \"total\": 100}}"));

        assertThat(titles()).containsExactly("The disk of n2 is nearly full", "The disk of n1 is nearly full");
    }

    @Test
    void an_expiring_certificate_is_reported() {
        facts(0).setAll(json("{\"certificate\": {\"file\": \"a.pem\", \"daysLeft\": 20}}"));
        facts(1).setAll(json("{\"certificate\": {\"file\": \"a.pem\", \"daysLeft\": -1}}"));

        assertThat(titles())
                .containsExactly("A certificate of n2 has expired", "A certificate of n1 expires in 20 days");
    }

    @Test
    void a_failed_component_is_critical_and_not_reported_as_served() {
        component(
                1,
                "kafka",
                new ComponentStatus(ComponentStatus.State.FAILED, "the port is in use")
                        .toJson()
                        .toString());
        assertThat(titles()).containsExactly("Kafka has failed on n2");
        assertThat(outlook().title()).isEqualTo("Kafka has failed on n2.");
    }

    @Test
    void a_degraded_component_is_not_green_while_a_node_is_down() {
        component(
                0,
                "kafka",
                new ComponentStatus(ComponentStatus.State.DEGRADED, "").toJson().toString());
        stop(1);
        assertThat(ClusterPage.of(view(), PAGES).at("/components/1/state").asText())
                .isEqualTo("look");
    }

    @Test
    void advice_is_given_once_and_only_if_all_nodes_give_it() {
        String status = new ComponentStatus(ComponentStatus.State.DISABLED, "")
                .with(Problem.advice("There is no backup", ""))
                .toJson()
                .toString();
        component(0, "backup", status);
        component(1, "backup", status);
        assertThat(titles()).isEmpty();
        component(2, "backup", status);
        assertThat(titles()).containsExactly("There is no backup");
        assertThat(ClusterPage.of(view(), PAGES).path("problems")).isEmpty();
    }

    @Test
    void a_partitioned_region_suggests_heal_instead_of_start() {
        facts(0).setAll(json("{\"links\": [{\"peer\": \"n2\", \"cut\": true}]}"));
        stop(1);
        assertThat(problems())
                .singleElement()
                .satisfies(problem ->
                        assertThat(problem.remedy().orElseThrow().command()).isEqualTo("meridian region heal us"));
    }

    private void component(int node, String name, String value) {
        ((ObjectNode) facts(node).get("components")).set(name, json(value));
    }

    @Test
    void an_unhealthy_component_is_reported_unless_a_down_node_explains_it() {
        component(0, "kafka", "{\"state\": \"degraded\", \"summary\": \"3 lack a replica\"}");
        assertThat(titles()).containsExactly("Kafka is degraded on n1");

        stop(1);
        assertThat(titles()).containsExactly("n2 has been down for 5 minutes");
    }

    @Test
    void mixed_versions_are_reported() {
        facts(0).put("version", "2");

        assertThat(titles()).containsExactly("The nodes run 2 versions");
    }

    @Test
    void a_port_without_a_login_is_reported() {
        facts(0).setAll(json("{\"openPorts\": [\"client.listen 0.0.0.0:2379\"]}"));

        assertThat(titles()).containsExactly("Anyone who can reach n1 can read the traffic");
    }

    @Test
    void a_region_that_must_not_be_lost_is_named() {
        facts(1).put("region", "eu");

        assertThat(outlook().text()).endsWith("If eu fails, some resources become unavailable.");
    }

    @Test
    void the_page_contains_all_sections() {
        stop(1);

        ObjectNode page = ClusterPage.of(view(), PAGES);

        assertThat(page.at("/answer/state").asText()).isEqualTo("bad");
        assertThat(page.at("/problems/0/command").asText()).isEqualTo("meridian up");
        assertThat(page.at("/nodes/1/state").asText()).isEqualTo("down");
        assertThat(page.at("/nodes/1/region").asText()).isEqualTo("us");
        assertThat(page.at("/group/voters").size()).isEqualTo(3);
    }
}
