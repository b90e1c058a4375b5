package meridian.autoscale;

import static meridian.testkit.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.util.List;
import meridian.autoscale.policy.Reading;
import meridian.base.Bytes;
import meridian.terminal.ClusterCommands;
import meridian.testcluster.Http;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("node")
@Tag("smoke")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ControllerTest {
    @AutoClose
    private final Cloud cloud = new Cloud();

    @AutoClose
    private final ScaleCluster scale = new ScaleCluster(cloud.endpoint(), "eu");

    private final ClusterCommands commands = scale.commands;

    @AfterEach
    void reset() {
        scale.reset();
        cloud.reset();
    }

    @Test
    void a_decision_is_applied_and_kept_with_its_inputs() {
        cloud.load = "55";
        scale.apply(Cloud.TARGET, Cloud.QUERY, ScaleCluster.QUICK);

        scale.awaitSize(6, "steady");
        ScaleApi.Decision decision = scale.show().decisions().getFirst();
        assertThat(decision.from()).isEqualTo(3);
        assertThat(decision.readings()).containsExactly(new Reading("promql cloud", 55.0, 10, 5.5, true, ""));
        assertThat(cloud.changes)
                .singleElement()
                .asString()
                .startsWith("{\"target\":\"shop\",\"region\":\"eu\",\"replicas\":6,");
    }

    @ParameterizedTest
    @CsvSource({"'', returned 0 series", "NaN, its value is NaN"})
    void a_missing_signal_holds_the_size_and_shows_in_the_metrics(String load, String reason) {
        cloud.load = load;
        scale.apply(Cloud.TARGET, Cloud.QUERY, "interval: 100ms, scale-down: {stabilization: 0s}");

        scale.awaitSize(3, "signal-missing .*" + reason);
        assertThat(cloud.changes).isEmpty();
        await(
                "the alert's metric is set",
                () -> Http.get(scale.cluster.port(0, "metrics"), "/metrics").body(),
                text -> text.contains("meridian_autoscale_targets{state=\"signal-missing\"} 1"));
    }

    @Test
    void an_old_sample_counts_as_missing() {
        scale.apply(Cloud.TARGET, Cloud.QUERY, ScaleCluster.QUICK, "signal-age-max: 500ms, timeout: 5m");
        scale.awaitSize(3, "steady");

        cloud.hanging = "/api/v1/query";

        scale.awaitSize(3, "signal-missing .*no sample for");
    }

    @Test
    void a_driver_that_hangs_shows_as_a_timeout_until_it_responds() {
        cloud.hanging = "/";
        scale.apply(Cloud.TARGET, "min: 4, timeout: 500ms", ScaleCluster.QUICK);
        commands.until("scale list", "driver-timeout +no response within 500 ms");

        cloud.hanging = "";

        scale.awaitSize(4, "steady");
    }

    @Test
    void status_429_shows_as_an_exceeded_quota() {
        cloud.quota = 4;
        scale.apply(Cloud.TARGET, "min: 5", ScaleCluster.QUICK);

        commands.until("scale list", "5 +4 +quota-exceeded .*the quota is 4");
    }

    @Test
    void a_size_that_was_set_stays_until_the_target_is_resumed() {
        scale.apply(Cloud.TARGET, Cloud.QUERY, ScaleCluster.QUICK);
        assertThat(commands.fails("scale resize shop 10")).contains("from 1 to 9");

        commands.done("scale resize shop 2");
        scale.awaitSize(2, "paused +the policy recommends 3");

        commands.done("scale resume shop");
        scale.awaitSize(3, "steady");
    }

    @Test
    void the_length_of_a_list_in_the_cache_is_a_signal() throws IOException {
        scale.apply(Cloud.TARGET, "signals: {list: {key: jobs, target: 1}}", ScaleCluster.QUICK);

        try (Socket redis = new Socket(InetAddress.getLoopbackAddress(), scale.cluster.port(0, "cache"))) {
            redis.getOutputStream().write(Bytes.utf8("RPUSH jobs a b c d e\r\n").array());
            scale.awaitSize(5, "steady");
        }
    }

    @Test
    void only_processes_take_a_survival_goal() {
        assertThat(commands.fails("scale apply --survive none " + scale.file("max: 1, webhook: {endpoint: other}")))
                .contains("remove --survive");
    }

    @Test
    void unknown_endpoints_and_regions_are_refused() {
        assertThat(commands.fails(
                        "scale apply " + scale.file("max: 1, webhook: {endpoint: other}", "regions: [eu, mars]")))
                .contains(
                        "line 2: webhook.endpoint: autoscale.endpoints.other is not configured on n1",
                        "line 3: regions: the cluster has no node in mars");
    }

    @Test
    void a_user_without_permissions_sees_and_changes_nothing() {
        scale.apply(Cloud.TARGET);
        commands.enableAccessControl();
        try {
            assertThat(commands.done("scale list --user anna")).doesNotContain("shop");
            for (String line : List.of(
                    "show shop",
                    "file shop",
                    "logs shop",
                    "resize shop 2",
                    "set shop --max 3",
                    "pause shop",
                    "resume shop",
                    "delete shop",
                    "apply " + scale.file(Cloud.TARGET))) {
                assertThat(commands.fails("scale " + line + " --user anna")).contains("Permission denied");
            }
        } finally {
            commands.disableAccessControl();
        }
    }

    @Test
    void scaling_ends_when_the_owner_loses_a_permission() {
        commands.enableAccessControl("write shop --on scale", "write cloud --on scale-endpoint");
        try {
            commands.done("scale apply --user anna " + scale.file(Cloud.TARGET, ScaleCluster.QUICK));
            commands.done("user revoke anna clerk --user root");

            commands.until("scale list --user root", "permission-denied +its owner is anna");
            assertThat(commands.fails("scale resize shop 2 --user root")).contains("take it over");
        } finally {
            commands.disableAccessControl();
        }
    }
}
