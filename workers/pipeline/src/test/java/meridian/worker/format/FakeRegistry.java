package meridian.worker.format;

import com.fasterxml.jackson.databind.node.ObjectNode;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import meridian.base.Bytes;
import meridian.pipeline.Connection;
import meridian.pipeline.Format;
import meridian.pipeline.TopicSchema;
import meridian.pipeline.WorkerApi;
import meridian.worker.storage.Storage;
import org.apache.flink.formats.common.TimestampFormat;
import org.apache.flink.formats.json.JsonRowDataDeserializationSchema;
import org.apache.flink.table.runtime.typeutils.InternalTypeInfo;
import org.apache.flink.table.types.logical.RowType;
import org.apache.flink.table.types.logical.utils.LogicalTypeParser;

/** Serves schemas with Confluent's API. */
final class FakeRegistry implements AutoCloseable {
    /** If it is not 0, each response has this status and no schema. */
    final AtomicInteger failure = new AtomicInteger();

    private final Map<String, String> responses = new ConcurrentHashMap<>();
    private final Format format;
    private final HttpServer server;
    private int lastId;

    FakeRegistry(Format format) {
        this.format = format;
        try {
            server = HttpServer.create(
                    new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0, "/", this::respond);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        server.start();
    }

    private void respond(HttpExchange exchange) throws IOException {
        try (exchange) {
            int error = "secret".equals(exchange.getRequestHeaders().getFirst("X-Key")) ? failure.get() : 401;
            String body = error != 0
                    ? "<html>"
                    : responses.get(exchange.getRequestURI().getRawPath());
            exchange.sendResponseHeaders(error != 0 ? error : body == null ? 404 : 200, 0);
            exchange.getResponseBody()
                    .write(Bytes.utf8(body == null ? "{\"error_code\":40403}" : body)
                            .array());
        }
    }

    /** Returns the schema's id. Single quotes stand for double quotes, here and in {@link #read}. */
    int add(String subject, String text, String... references) {
        ObjectNode schema = JsonOutput.MAPPER.createObjectNode().put("schema", text.replace('\'', '"'));
        if (format != Format.AVRO) {
            schema.put("schemaType", format.name());
        }
        for (String name : references) {
            schema.withArrayProperty("references")
                    .addObject()
                    .put("name", name)
                    .put("subject", name)
                    .put("version", 1);
        }
        lastId++;
        responses.put("/schemas/ids/" + lastId, schema.toString());
        for (String version : List.of("1", "latest")) {
            responses.put(
                    "/subjects/" + subject.replace("/", "%2F") + "/versions/" + version,
                    schema.put("id", lastId).toString());
        }
        return lastId;
    }

    TopicFormat client(Format expected, String message) {
        Connection connection = new Connection(
                URI.create("http://127.0.0.1:" + server.getAddress().getPort()), "secret", "X-Key");
        return new TopicFormat(
                expected,
                new TopicSchema(new TopicSchema.Registry("main"), message),
                new Storage(
                        "test",
                        new WorkerApi.Environment(
                                Map.of(),
                                List.of(),
                                WorkerApi.Environment.NONE.login(),
                                "",
                                Map.of("main", connection),
                                "")));
    }

    static byte[] framed(int id, byte[] rest) {
        return ByteBuffer.allocate(5 + rest.length)
                .put((byte) 0)
                .putInt(id)
                .put(rest)
                .array();
    }

    String read(byte[] message) throws IOException {
        return Bytes.wrap(client(format, "").toJson(message)).toUtf8().replace('"', '\'');
    }

    /** Returns the message that a sink writes to the topic "out" for this row. */
    byte[] write(String message, String columns, String json) throws Exception {
        RowType type = (RowType)
                LogicalTypeParser.parse("row<" + columns + ">", getClass().getClassLoader());
        var rows = new JsonRowDataDeserializationSchema(
                type, InternalTypeInfo.of(type), false, false, TimestampFormat.ISO_8601);
        rows.open(null);
        return client(format, message)
                .encoder("out", type)
                .apply(rows.convertToRowData(rows.deserializeToJsonNode(
                        Bytes.utf8(json.replace('\'', '"')).array())));
    }

    @Override
    public void close() {
        server.stop(0);
    }
}
