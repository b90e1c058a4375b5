package meridian.flow;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import meridian.server.Json;
import meridian.terminal.ClusterCommands;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("process")
class TopicFormatsTest {
    private static final String COLUMNS = "{id: int, price: 'decimal(9,2)', placed: timestamp}";
    private static final String AVRO = """
        {"type": "record", "name": "Order", "fields": [
          {"name": "id", "type": "int"},
          {"name": "price", "type": {"type": "bytes", "logicalType": "decimal", "precision": 9, "scale": 2}},
          {"name": "placed", "type": {"type": "long", "logicalType": "timestamp-micros"}}]}
        """;
    private static final String PROTOBUF = """
        syntax = "proto3";
        import "confluent/type/decimal.proto";
        import "google/protobuf/timestamp.proto";
        message Other {}
        message Order { uint32 id = 1; confluent.type.Decimal price = 2; google.protobuf.Timestamp placed = 3; }
        """;
    private static final String ENCODE = """
        name: encode
        sources: {orders: {topic: json, bounded: true, columns: %s}}
        sinks: {orders: {from: orders, topic: avro, format: avro, schema: {registry: schemas}}}
        """.formatted(COLUMNS);
    private static final String CONVERT = """
        name: convert
        checkpoint: 1s
        sources:
          avro: {topic: avro, format: avro, schema: {registry: schemas}, columns: %1$s}
          proto: {topic: proto, format: protobuf, schema: %2$s, columns: %1$s}
        sinks:
          proto: {from: avro, topic: proto, key: id, format: protobuf, schema: %2$s}
          copy: {from: proto, topic: copy}
        """.formatted(COLUMNS, "{file: 's3://lake/order.proto', message: Order}");

    @AutoClose
    private final Pipelines flow = new Pipelines("");

    private final ClusterCommands commands = flow.commands;
    private final AtomicBoolean isFailing = new AtomicBoolean();
    private final HttpServer registry;

    TopicFormatsTest() throws IOException {
        registry = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0, "/", this::respond);
        registry.start();
    }

    private void respond(HttpExchange exchange) throws IOException {
        try (exchange) {
            boolean isKnown =
                    exchange.getRequestURI().getPath().matches("/schemas/ids/7|/subjects/avro-value/versions/latest");
            exchange.sendResponseHeaders(!isKnown ? 404 : isFailing.get() ? 503 : 200, 0);
            Json.MAPPER.writeValue(
                    exchange.getResponseBody(),
                    isKnown ? Map.of("id", 7, "schema", AVRO) : Map.of("error_code", 40403));
        }
    }

    @AfterEach
    void stop() {
        registry.stop(0);
        flow.pauseAll();
    }

    @Test
    void records_pass_through_avro_and_protobuf_although_the_registry_fails() {
        flow.topics("json", "avro", "proto", "copy");
        flow.upload("lake/order.proto", PROTOBUF);
        assertThat(commands.fails("flow check " + flow.file(ENCODE)))
                .contains("sinks.orders.schema: connection \"schemas\" does not exist");
        commands.done("flow connection set schemas http://127.0.0.1:"
                + registry.getAddress().getPort());
        assertThat(commands.fails("flow check " + flow.file(ENCODE.replace("id: int", "id: string"))))
                .contains("sinks.orders.schema: column id has the type STRING, which does not fit int");

        String order = "{'id':1,'price':2.50,'placed':'2026-01-01T10:00:00.123'}";
        flow.produce("json", order, order.replace(":1,", ":-1,"), "{'id':3}");
        flow.run(ENCODE);
        assertThat(flow.awaitMessages("meridian-flow.encode.rejects", 1))
                .singleElement()
                .asString()
                .contains("allows no null in price");
        flow.produce("avro", "abc");
        previewWithAccessControl();

        isFailing.set(true);
        commands.done("flow run --no-wait " + flow.file(CONVERT));
        flow.awaitStatus("convert", "registry schemas failed: status 503");
        isFailing.set(false);
        assertThat(flow.awaitMessages("copy", 1)).containsExactly(order);
        assertThat(flow.awaitMessages("meridian-flow.convert.rejects", 2))
                .satisfiesExactlyInAnyOrder(
                        letter -> assertThat(letter).contains("sources.avro", "schema id", "'record':'YWJj'"),
                        letter -> assertThat(letter).contains("sinks.proto", "id is out of range"));
    }

    private void previewWithAccessControl() {
        String preview =
                "flow preview --user anna " + flow.file(CONVERT) + " --sample proto=" + flow.file("{\"id\":4711}");
        commands.enableAccessControl(
                "admin convert --on flow",
                "read avro --on topic",
                "readwrite proto --on topic",
                "write copy --on topic");
        try {
            String[] grants = {"read schemas --on connection", "read lake/order.proto --on files"};
            assertThat(commands.fails(preview)).contains(grants);
            Stream.of(grants).forEach(grant -> commands.done("role grant clerk " + grant + " --user root"));
            assertThat(commands.done(preview)).contains("2.50", "4711", "YWJj", "id is out of range");
        } finally {
            commands.disableAccessControl();
        }
    }
}
