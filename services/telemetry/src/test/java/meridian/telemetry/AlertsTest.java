package meridian.telemetry;

import static meridian.testkit.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import meridian.component.Telemetry;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("node")
@Tag("long")
class AlertsTest {
    @AutoClose
    private final Collector receiver = new Collector();

    @AutoClose
    private final Observed nodes = new Observed(
            3,
            true,
            "receivers: {chat: {url: '%s/chat'}, pager: {url: '%<s', format: alertmanager}}".formatted(receiver.url()));

    private List<String> messages() {
        return receiver.bodies("/chat").stream()
                .map(body -> body.replaceFirst(".*\"text\":\"([^\"]*).*", "$1"))
                .toList();
    }

    /** Alertmanager is told again in each round. */
    private void awaitRounds() {
        int before = receiver.bodies("/api/v2/alerts").size();
        await("three rounds", () -> receiver.bodies("/api/v2/alerts").size(), count -> count > before + 3);
    }

    @Test
    void each_change_is_sent_once_through_an_outage_of_the_receiver_and_a_new_leader() {
        nodes.apply("shop", """
                telemetry:
                  alerts:
                    backlog: {metric: depth, above: 100, receivers: chat}
                    errors: {error-rate: 5%, service: web, receivers: [chat, pager]}
                    later: {latency: 1s, for: 1h, receivers: chat}
                    slow: {latency: 3s, receivers: chat}
                    wrong: {metric: depth, statistic: p99, above: 1}
                """);
        receiver.isDown = true;
        nodes.send("shop", "traces", Observed.failedSpan("ab".repeat(16), "GET /"));
        nodes.send("shop", "metrics", Observed.gauge("depth", 150));
        nodes.commands.until("doctor", "receiver chat cannot be notified");
        receiver.isDown = false;
        await(2, () -> messages().size());
        awaitRounds();
        assertThat(nodes.cluster
                        .node(1)
                        .services()
                        .use(Telemetry.class)
                        .currentValue(
                                "shop",
                                "depth",
                                "sum",
                                nodes.cluster.node(0).locality().region()))
                .isEqualTo(150);

        nodes.cluster.kill(Integer.parseInt(nodes.cluster
                        .node(0)
                        .store()
                        .group()
                        .leader()
                        .orElseThrow()
                        .name()
                        .substring(1))
                - 1);
        awaitRounds();
        nodes.cluster.start();
        assertThat(messages())
                .containsExactlyInAnyOrder(
                        "[firing] backlog of shop: depth above 100 over 5m (150)",
                        "[firing] errors of shop: error rate of web above 5% over 5m (100%)");

        nodes.send("shop", "metrics", Observed.gauge("depth", 50));
        await("the resolution", () -> messages().getLast(), last -> last.startsWith("[resolved] backlog"));
        assertThat(nodes.call(TelemetryApi.ALERTS, "shop"))
                .extracting(alert -> alert.unknown() ? "unknown" : alert.phase().name())
                .containsExactly("OK", "FIRING", "PENDING", "OK", "unknown");

        nodes.apply("shop", "");
        await(
                "the end of a removed alert",
                () -> receiver.bodies("/api/v2/alerts").getLast(),
                last -> last.contains("endsAt"));
        assertThat(messages()).hasSize(4);
    }
}
