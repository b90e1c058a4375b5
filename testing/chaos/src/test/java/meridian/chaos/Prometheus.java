package meridian.chaos;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import meridian.chaos.base.ChaosFailure;
import meridian.chaos.host.ChildLauncher;
import meridian.testkit.Await;
import meridian.testkit.FreePorts;

/** Prometheus itself, as a process that listens on loopback only. */
final class Prometheus implements AutoCloseable {
    private static final Duration READY_MAX = Duration.ofMinutes(1);
    private static final Duration RESPONSE_MAX = Duration.ofSeconds(20);
    private static final int OK = 200;
    private static final ObjectMapper JSON = new ObjectMapper();

    private final Process process;
    private final String url;
    private final HttpClient http = HttpClient.newHttpClient();

    private Prometheus(Process process, String url) {
        this.process = process;
        this.url = url;
    }

    /** Returns when it responds. Its data and output are beside its configuration. */
    static Prometheus start(Path configuration) {
        String address = "127.0.0.1:" + FreePorts.take(1);
        ProcessBuilder builder = new ProcessBuilder(
                        "prometheus",
                        "--config.file=" + configuration,
                        "--storage.tsdb.path=" + configuration.resolveSibling("prometheus-data"),
                        "--web.listen-address=" + address)
                .redirectErrorStream(true)
                .redirectOutput(configuration.resolveSibling("prometheus.out").toFile());
        try {
            Prometheus started = new Prometheus(ChildLauncher.start(builder), "http://" + address);
            Await.until("Prometheus is ready", READY_MAX, started::isReady);
            return started;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private boolean isReady() {
        try {
            return http.send(request("/-/ready"), BodyHandlers.discarding()).statusCode() == OK;
        } catch (IOException _) {
            return false;
        } catch (InterruptedException e) {
            throw interrupted(e);
        }
    }

    /** Whether the query returns any sample, even NaN. */
    boolean knows(String query) {
        JsonNode data = query("/api/v1/query?query=" + URLEncoder.encode(query, StandardCharsets.UTF_8));
        return !data.path("result").isEmpty();
    }

    /** All metrics that it has seen. */
    List<String> names() {
        return query("/api/v1/label/__name__/values")
                .valueStream()
                .map(JsonNode::asText)
                .toList();
    }

    /** As {@code MeridianNodeDown n2}. */
    Set<String> firing() {
        return query("/api/v1/alerts")
                .path("alerts")
                .valueStream()
                .filter(alert -> alert.path("state").asText().equals("firing"))
                .map(alert -> alert.path("labels"))
                .map(labels -> (labels.path("alertname").asText() + " "
                                + labels.path("instance").asText())
                        .strip())
                .collect(Collectors.toSet());
    }

    private JsonNode query(String path) {
        try {
            JsonNode response = JSON.readTree(
                    http.send(request(path), BodyHandlers.ofString()).body());
            if (!response.path("status").asText().equals("success")) {
                throw new ChaosFailure("Prometheus refuses " + path + ": " + response);
            }
            return response.path("data");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            throw interrupted(e);
        }
    }

    private HttpRequest request(String path) {
        return HttpRequest.newBuilder(URI.create(url + path))
                .timeout(RESPONSE_MAX)
                .build();
    }

    private static ChaosFailure interrupted(InterruptedException e) {
        Thread.currentThread().interrupt();
        return new ChaosFailure("Interrupted.", e);
    }

    @Override
    public void close() {
        process.destroyForcibly();
        http.close();
    }
}
