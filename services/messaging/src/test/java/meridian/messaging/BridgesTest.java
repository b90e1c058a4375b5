package meridian.messaging;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import meridian.base.Address;
import meridian.component.Header;
import meridian.edge.GatewayComponent;
import meridian.kafka.KafkaComponent;
import meridian.messaging.command.NatsClient;
import meridian.messaging.route.Message;
import meridian.messaging.route.Subject;
import meridian.terminal.ClusterCommands;
import meridian.testcluster.Http;
import meridian.testcluster.TestCluster;
import meridian.testkit.FreePorts;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("node")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class BridgesTest {
    @AutoClose
    private final Nodes nodes = new Nodes(TestCluster.ofSize(1)
            .with(ClusterCommands.REQUIRED)
            .with(new KafkaComponent(), new MessagingComponent(), new GatewayComponent())
            .settings("edge: {key: gateway}")
            .start());

    private final ClusterCommands commands = nodes.commands;
    private final int gateway = FreePorts.take(1);

    @BeforeAll
    void startGateway() {
        commands.pipe("", "kv", "put", "gateway", """
                listeners: {web: {address: "127.0.0.1:%d"}}
                routes:
                  - {match: {path: /slow}, subject: slow, timeout: 500ms}
                  - {match: {path: "/prices/{item}"}, subject: "prices.{item}"}
                """.formatted(gateway));
        commands.until("status", "edge +ready");
    }

    @AfterEach
    void reset() {
        nodes.closeClients();
    }

    @Test
    void a_recorded_message_is_acknowledged_with_its_offset_if_it_has_a_reply_subject() {
        commands.done("kafka topic create orders --partitions 1");
        commands.done("message bridge create history --subject orders.> --to-topic orders");

        commands.done("message pub orders.eu first");

        assertThat(commands.done("message request orders.us second --wait 60"))
                .isEqualTo("{\"topic\":\"orders\",\"partition\":0,\"offset\":1}\n");
        assertThat(commands.done("kafka topic consume orders")).containsSubsequence("first", "second");
        commands.done("message bridge delete history");
        assertThat(commands.fails("message request orders.us third")).contains("No responders");
    }

    @Test
    void a_topic_is_published_from_its_end_and_two_bridges_form_no_loop() {
        commands.done("kafka topic create loop --partitions 1");
        commands.pipe("old\n", "kafka", "topic", "produce", "loop");
        Wire subscriber = nodes.subscriber(0, "loop.out");
        commands.done("message bridge create in --subject loop.* --to-topic loop");
        commands.done("message bridge create out --subject loop.out --from-topic loop");

        commands.done("message pub loop.in new --header Unit=kg");

        assertThat(Stream.generate(subscriber::line).limit(6).skip(1))
                .containsExactly("NATS/1.0", "Kafka-Key: loop.in", "Unit: kg", "", "new");
        assertThat(commands.done("message request loop.in next --wait 60")).contains("\"offset\":2");
    }

    @Test
    void a_bridge_needs_the_permissions_of_its_owner_for_as_long_as_it_runs() {
        commands.done("kafka topic create audit --partitions 1");
        commands.enableAccessControl("admin audit --on subject", "write audit --on topic");
        try {
            assertThat(commands.fails("message bridge create all --subject > --to-topic audit --user anna"))
                    .contains("Permission denied");
            commands.done("message bridge create audit --subject audit --to-topic audit --user anna");
            commands.done("user revoke anna clerk --user root");

            assertThat(commands.fails("message request audit x --user root")).contains("lost a permission");
            assertThat(commands.done("message bridge list --user anna")).doesNotContain("audit");
            assertThat(commands.done("message bridge list --user root")).contains("lost a permission");
        } finally {
            commands.disableAccessControl();
        }
    }

    @Test
    void an_http_request_becomes_a_request_on_a_subject() throws IOException {
        try (NatsClient responder =
                NatsClient.connect(new Address("127.0.0.1", nodes.port(0)), Optional.empty(), "", "")) {
            responder.subscribe("prices.apples", "");
            var response = CompletableFuture.supplyAsync(
                    () -> Http.post(gateway, "/prices/apples?n=2", "body", "Http-Method", "forged"),
                    Thread::startVirtualThread);

            Message request = responder.next(Duration.ofMinutes(1));
            responder.publish(Message.of(
                    request.reply(),
                    Subject.NONE,
                    List.of(new Header("Http-Status", "201"), new Header("Unit", "kg")),
                    request.payload()));
            responder.flush();

            assertThat(request.headers()
                            .filter(each -> each.name().startsWith("Http-"))
                            .map(Header::value))
                    .containsExactly("POST", "/prices/apples?n=2");
            assertThat(response.join())
                    .extracting(
                            HttpResponse::statusCode,
                            HttpResponse::body,
                            each -> each.headers().allValues("Unit"))
                    .containsExactly(201, "body", List.of("kg"));
        }
    }

    @ParameterizedTest
    @CsvSource({"/prices/pears, 503", "/prices/*, 400", "/slow, 504"})
    void an_http_request_without_a_reply_gets_an_error(String path, int status) {
        nodes.subscriber(0, "slow");

        assertThat(Http.get(gateway, path).statusCode()).isEqualTo(status);
    }
}
