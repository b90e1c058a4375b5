package meridian.telemetry;

import static meridian.testkit.Await.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.StringValue;
import io.grpc.CallOptions;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.grpc.MethodDescriptor;
import io.grpc.protobuf.ProtoUtils;
import io.grpc.stub.ClientCalls;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import meridian.base.Bytes;
import meridian.base.Machine;
import meridian.component.Telemetry;
import meridian.server.trace.Tracer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Uses a node without workers, which only forwards. */
@Tag("node")
@Tag("smoke")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ReceiverTest {
    private final Collector collector = new Collector();
    private final Observed node;
    private final ManagedChannel channel;

    ReceiverTest(@TempDir Path folder) {
        Machine.disk()
                .replace(
                        folder.resolve("headers"),
                        Bytes.utf8("api-key: secret\n").array());
        node = new Observed(
                1,
                false,
                "request-max: 300KiB, spool-size: 2MiB, forward: {url: '%s', headers-file: '%s'}"
                        .formatted(collector.url(), folder.resolve("headers")));
        channel = ManagedChannelBuilder.forAddress("127.0.0.1", node.cluster.port(0, "telemetry"))
                .usePlaintext()
                .build();
        node.apply("shop", "");
    }

    @AfterAll
    void stop() {
        channel.shutdownNow();
        node.close();
        collector.close();
    }

    @BeforeEach
    void clear() {
        await("an empty spool", () -> node.commands.run("status"), status -> !status.contains("to forward"));
        collector.received.clear();
    }

    private void export(String text, String compression) {
        var marshaller = ProtoUtils.marshaller(StringValue.getDefaultInstance());
        var method = MethodDescriptor.newBuilder(marshaller, marshaller)
                .setType(MethodDescriptor.MethodType.UNARY)
                .setFullMethodName("opentelemetry.proto.collector.trace.v1.TraceService/Export")
                .build();
        var _ = ClientCalls.blockingUnaryCall(
                channel,
                method,
                CallOptions.DEFAULT.withCompression(compression).withDeadlineAfter(60, TimeUnit.SECONDS),
                StringValue.of(text));
    }

    @ParameterizedTest
    @ValueSource(strings = {"identity", "gzip"})
    void a_grpc_message_is_forwarded_over_http(String compression) {
        String text = "x".repeat(200_000);
        export(text, compression);

        await(1, collector.received::size);
        assertThat(collector.bodies("/v1/traces").getFirst()).endsWith(text);
        assertThat(collector.received.getFirst().headers())
                .containsEntry("Content-type", List.of("application/x-protobuf"))
                .containsEntry("Api-key", List.of("secret"));
    }

    @Test
    void a_request_that_the_endpoint_fails_on_does_not_hold_up_the_next() {
        node.send("shop", "logs", Collector.POISON);
        node.send("shop", "logs", "{}");

        assertThat(await("two requests", () -> collector.bodies("/v1/logs"), all -> all.size() > 1))
                .containsExactly(Collector.POISON, "{}");
    }

    @Test
    void a_wrong_request_is_refused_with_its_reason() {
        assertThat(node.post("profiles", "{}")).startsWith("404");
        assertThat(node.post("logs", "{not json")).startsWith("400").contains("not a JSON object");
        assertThat(node.post("logs", "{}", "content-type: text/plain")).startsWith("415");
        assertThat(node.post("logs", "{}", "content-encoding: zstd"))
                .startsWith("415")
                .contains("gzip");
        assertThat(node.post("logs", "{}", "origin: http://example.org")).startsWith("403");
        assertThat(node.post("logs", "{}", "meridian-application: ../x"))
                .startsWith("404")
                .contains("does not exist");
        assertThat(node.post("logs", "x".repeat(400_000))).startsWith("413").contains("telemetry.request-max");
        assertThatThrownBy(() -> export("x".repeat(400_000), "identity")).hasMessageStartingWith("RESOURCE_EXHAUSTED");
        assertThatThrownBy(() -> node.logs("shop")).hasMessageContaining("workers are not installed");
    }

    @Test
    void a_flood_gets_a_retryable_refusal_and_spares_other_applications() {
        collector.isDown = true;
        List<String> responses = IntStream.range(0, 10)
                .mapToObj(
                        _ -> node.post("logs", "{" + " ".repeat(200_000) + "}").substring(0, 3))
                .toList();

        assertThat(responses).startsWith("200", "200", "200", "429").endsWith("429");
        assertThatThrownBy(() -> export("x", "identity")).hasMessageStartingWith("UNAVAILABLE");
        node.send("shop", "logs", "{}");
        collector.isDown = false;
        await(4, collector.received::size);
    }

    @Test
    void a_sender_can_write_only_as_its_own_application() {
        node.commands.enableAccessControl("write shop --on telemetry", "read default --on telemetry");
        try {
            String token = "authorization: Bearer "
                    + node.commands.done("token create --user anna").strip();

            assertThat(node.post("logs", "{}", "meridian-application: shop")).startsWith("401");
            assertThat(node.post("logs", "{}", "meridian-application: shop", token + "x"))
                    .startsWith("401");
            assertThatThrownBy(() -> export("x", "identity")).hasMessageStartingWith("UNAUTHENTICATED");
            node.commands.until("doctor --user root", "from a sender without permission");
            assertThat(node.post("logs", "{}", token)).startsWith("403").contains("write default --on telemetry");
            assertThat(node.post("logs", "{}", "meridian-application: shop", token))
                    .startsWith("200");
        } finally {
            node.commands.disableAccessControl();
        }
    }

    @Test
    void a_user_with_the_role_of_one_application_sends_as_that_application() {
        node.commands.enableAccessControl();
        try {
            node.commands.done("user grant anna app-shop --user root");
            String token = "authorization: Bearer "
                    + node.commands.done("token create --user anna").strip();

            assertThat(node.post("logs", "{}", token)).startsWith("200");
        } finally {
            node.commands.disableAccessControl();
        }
    }

    @Test
    void the_gateway_counts_the_requests_that_it_does_not_record() {
        Telemetry telemetry = node.cluster.node(0).services().use(Telemetry.class);
        assertThat(telemetry.beginRequest("other-web", "GET", null)).isNull();
        int requests = 0;
        for (int spans = 0; spans < 300; requests++) {
            Tracer.Span span = telemetry.beginRequest("shop-web", "GET", "invalid");
            if (span != null) {
                span.end(false);
                spans++;
            }
        }

        String sent = await(
                "all spans",
                () -> collector.bodies("/v1/traces").toString(),
                text -> text.split("GET web", -1).length == 301);
        assertThat(300
                        + Pattern.compile("weight\\D+(\\d+)")
                                .matcher(sent)
                                .results()
                                .mapToInt(weight -> Integer.parseInt(weight.group(1)) - 1)
                                .sum())
                .isEqualTo(requests);
    }
}
