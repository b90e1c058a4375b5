package meridian.main;

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import meridian.server.Json;
import meridian.terminal.ClusterCommands;
import meridian.testcluster.TestCluster;
import meridian.testkit.Await;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("node")
@Tag("long")
class ProblemWebhookTest {
    @Test
    void the_last_node_reports_that_the_majority_is_lost_and_that_it_is_back() throws IOException {
        List<String> texts = new CopyOnWriteArrayList<>();
        HttpServer receiver = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        receiver.createContext("/hook", exchange -> {
            texts.add(Json.read(exchange.getRequestBody().readAllBytes())
                    .path("text")
                    .asText());
            exchange.sendResponseHeaders(204, -1);
            exchange.close();
        });
        receiver.start();
        try (TestCluster cluster = TestCluster.ofSize(3)
                .with(ClusterCommands.REQUIRED)
                .settings("console: {webhook: {url: 'http://127.0.0.1:%d/hook'}, webhook-delay: 1s}"
                        .formatted(receiver.getAddress().getPort()))
                .start()) {
            cluster.stop(0);
            cluster.stop(1);
            Await.await(
                    "the beginning",
                    texts::toString,
                    all -> all.matches("(?s).*\\[firing] \\S+: Writes are unavailable.*"));

            cluster.start();
            Await.await(
                    "the end",
                    texts::toString,
                    all -> all.matches("(?s).*\\[resolved] \\S+: Writes are unavailable.*"));
        } finally {
            receiver.stop(0);
        }
    }
}
