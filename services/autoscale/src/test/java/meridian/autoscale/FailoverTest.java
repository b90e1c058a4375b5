package meridian.autoscale;

import static meridian.testkit.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("process")
class FailoverTest {
    private static final String SLEEP = "process: {command: [sleep, 600], health: none}";

    @Test
    void a_controller_that_is_cut_off_does_not_act_and_another_takes_over() {
        try (Cloud cloud = new Cloud();
                ScaleCluster scale = new ScaleCluster(cloud.endpoint(), "eu", "eu", "eu")) {
            scale.apply(Cloud.TARGET, "min: 4", ScaleCluster.QUICK);
            scale.awaitSize(4, "steady");
            JsonNode first = cloud.changes.getFirst();

            scale.cluster.cut(Integer.parseInt(first.path("controller").asText().substring(1)) - 1);
            cloud.replicas = 1;

            await(4, () -> cloud.replicas);
            assertThat(cloud.changes)
                    .hasSize(2)
                    .map(each -> each.path("controller"))
                    .doesNotHaveDuplicates();
            assertThat(cloud.changes.getLast().path("token").asLong())
                    .isGreaterThan(first.path("token").asLong());
        }
    }

    @Test
    void the_instance_of_an_unreachable_node_is_replaced_and_stops_when_the_node_returns() {
        try (ScaleCluster scale = new ScaleCluster("", "eu", "eu", "eu")) {
            scale.apply("min: 3, max: 3", SLEEP);
            scale.awaitSize(3, "steady");
            long pid = scale.instances().stream()
                    .filter(each -> each.node().equals("n3"))
                    .findFirst()
                    .orElseThrow()
                    .pid();

            scale.cluster.cut(2);
            scale.commands.until("scale show shop", "(?s)( n[12] +ready.*){3}");
            assertThat(ProcessHandle.of(pid)).isPresent();

            scale.cluster.heal(2);
            await(Optional.empty(), () -> ProcessHandle.of(pid));
        }
    }

    @Test
    void member_remove_replaces_the_instances_first() {
        try (ScaleCluster scale = new ScaleCluster("", "eu", "eu", "eu")) {
            scale.apply("min: 3, max: 4", SLEEP);
            scale.awaitSize(3, "steady");

            scale.cluster.remove(2, () -> scale.commands.done("member remove n3"));

            assertThat(scale.commands.err()).contains("autoscale: 1 instance to replace");
            scale.commands.until("scale show shop", "(?s)( n[12] +ready.*){3}");
        }
    }

    @Test
    void each_region_starts_its_instances_for_its_own_requests() {
        try (ScaleCluster scale = new ScaleCluster("", "eu", "us", "ap")) {
            scale.apply(
                    "regions: [eu, us], min: 0, max: 2",
                    ScaleCluster.app("$(REGION)"),
                    "signals: {rate: {service: shop, target: 100}}");
            scale.commands.until("scale list", "(?s)( 0 +0 +steady.*){2}");
            assertThat(scale.commands.done("region list --output json")).contains("scaling of shop");
            assertThat(scale.commands.done("region list")).doesNotContain("scaling of shop");

            assertThat(scale.request(2, 0).join().body()).isEqualTo("eu");
            assertThat(scale.commands.done("scale list")).containsPattern(" us .* 0-2 +0 +0 ");
            scale.commands.until("scale list", " us .* 0 +0 +steady");

            assertThat(scale.request(1, 0).join().statusCode()).isEqualTo(200);
            scale.commands.until("scale list", " us .* 1 +1 +steady");

            scale.apply("regions: [us], min: 1, max: 2", ScaleCluster.app("$(REGION)"));
            scale.commands.until("region list", "us +scaling of shop +stops");

            String apply = "scale apply " + scale.file("min: 0, max: 1", ScaleCluster.app("1"));
            assertThat(scale.commands.done(apply + " --home us")).contains("in us, ap and eu.");
            assertThat(scale.commands.done(apply + " --home ap --survive none")).contains("in ap.");
        }
    }
}
