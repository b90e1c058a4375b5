package meridian.main;

import static meridian.testkit.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnknownFieldSet;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Predicate;
import meridian.command.HttpJson;
import meridian.terminal.ClusterCommands;
import meridian.testcluster.Http;
import meridian.testcluster.TestCluster;
import meridian.testkit.FreePorts;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A write through the gateway, as a collector sees it. */
@Tag("node")
@Timeout(120)
class TracingTest {
    private static final String TRACE = "0af7651916cd43dd8448eb211c80319c";
    private static final String CLIENT = "b7ad6b7169203331";
    private static final String PUT = "{\"key\": \"YQ==\", \"value\": \"YQ==\"}";

    private final List<Span> spans = new CopyOnWriteArrayList<>();

    private record Span(String trace, String id, String parent, String name) {}

    @Test
    void a_trace_goes_from_the_gateway_to_the_disk() throws IOException {
        HttpServer collector = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        collector.createContext("/v1/traces", exchange -> {
            collect(ByteString.readFrom(exchange.getRequestBody()));
            exchange.sendResponseHeaders(200, -1);
            exchange.close();
        });
        collector.start();
        int web = FreePorts.take(1);
        String settings = "edge: {key: edge}\ntracing: {sample-ratio: 0, endpoint: 'http://127.0.0.1:%d'}"
                .formatted(collector.getAddress().getPort());
        try (TestCluster cluster =
                TestCluster.ofSize(1).with(Components.ALL).settings(settings).start()) {
            new ClusterCommands(cluster).pipe("", "kv", "put", "edge", """
    listeners: {web: {address: '127.0.0.1:%d'}}
    services: {store: {endpoints: ['127.0.0.1:%d']}}
    routes: [{service: store}]
    """.formatted(web, cluster.port(0, "client")));
            await(
                    true,
                    () -> HttpJson.get("http://127.0.0.1:" + web + "/version", Duration.ofSeconds(10))
                            .isPresent());
            Http.post(web, "/v3/kv/put", PUT);
            Http.post(web, "/v3/kv/put", PUT, "traceparent", "00-" + TRACE + "-" + CLIENT + "-01");

            String put = below(below(CLIENT, "POST"), "etcdserverpb.KV/Put");
            below(put, "log fsync");
            below(put, "apply");
            assertThat(spans).extracting(Span::trace).containsOnly(TRACE);
        } finally {
            collector.stop(0);
        }
    }

    /** Waits for such a span, and returns its id. */
    private String below(String parent, String name) {
        Predicate<Span> wanted = span -> span.parent.equals(parent) && span.name.equals(name);
        await(true, () -> spans.stream().anyMatch(wanted));
        return spans.stream().filter(wanted).findFirst().orElseThrow().id;
    }

    /** Parses by OTLP field numbers. */
    private void collect(ByteString request) throws IOException {
        for (ByteString resource : field(request, 1)) {
            for (ByteString scope : field(resource, 2)) {
                for (ByteString span : field(scope, 2)) {
                    spans.add(new Span(
                            hex(span, 1),
                            hex(span, 2),
                            hex(span, 4),
                            field(span, 5).getFirst().toStringUtf8()));
                }
            }
        }
    }

    private static List<ByteString> field(ByteString message, int number) throws IOException {
        return UnknownFieldSet.parseFrom(message).getField(number).getLengthDelimitedList();
    }

    private static String hex(ByteString message, int number) throws IOException {
        return HexFormat.of()
                .formatHex(ByteString.copyFrom(field(message, number)).toByteArray());
    }
}
