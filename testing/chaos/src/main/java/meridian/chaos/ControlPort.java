package meridian.chaos;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Supplier;
import meridian.base.Address;
import meridian.base.NodeId;
import meridian.chaos.base.ChaosFailure;

/** Client for a node's metrics port: its status, and cutting or slowing its links. */
final class ControlPort {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final Duration RESPONSE_MAX = Duration.ofSeconds(3);

    /** A command is not retried, and its node may just have started on a busy machine. */
    private static final Duration ORDER_MAX = Duration.ofSeconds(20);

    private static final int OK = 200;

    private final HttpClient http;
    private final Address address;
    private final Supplier<String> ownerSecret;

    /** @param ownerSecret gives the node's current one, which changes with each start */
    ControlPort(HttpClient http, Address address, Supplier<String> ownerSecret) {
        this.http = http;
        this.address = address;
        this.ownerSecret = ownerSecret;
    }

    /** Whether it serves linearizable reads. */
    boolean isHealthy() {
        return send(request("/health").GET().build())
                .filter(response -> response.statusCode() == OK)
                .isPresent();
    }

    /** Its reported status; empty if it does not respond. */
    Optional<Standing> standing() {
        return send(request("/status").GET().build())
                .filter(response -> response.statusCode() == OK)
                .map(HttpResponse::body)
                .map(ControlPort::parse);
    }

    /** Drops all traffic from this node to the other, or restores it. */
    void cut(NodeId to, boolean cut) {
        shape(JSON.createObjectNode().put("to", to.name()).put("cut", cut));
    }

    /** Delays all traffic from this node to the other, with random jitter. */
    void slow(NodeId to, Duration delay, Duration jitter) {
        shape(JSON.createObjectNode()
                .put("to", to.name())
                .put("delayMillis", delay.toMillis())
                .put("jitterMillis", jitter.toMillis()));
    }

    private void shape(JsonNode order) {
        HttpResponse<String> response = send(request("/links")
                        .timeout(ORDER_MAX)
                        .headers("Content-Type", "application/json", "X-Meridian-Console", "1")
                        .header("Authorization", ownerSecret.get())
                        .POST(BodyPublishers.ofString(order.toString()))
                        .build())
                .orElseThrow(() -> new ChaosFailure("The node behind " + address + " does not respond."));
        if (response.statusCode() / 100 != OK / 100) {
            throw new ChaosFailure("The node behind " + address + " does not take " + order + ": "
                    + response.statusCode() + " " + response.body());
        }
    }

    /** Its Prometheus metrics; empty if it does not respond. */
    Optional<String> metrics() {
        return send(request("/metrics").GET().build()).map(HttpResponse::body);
    }

    private HttpRequest.Builder request(String path) {
        return HttpRequest.newBuilder(URI.create("http://" + address + path)).timeout(RESPONSE_MAX);
    }

    private Optional<HttpResponse<String>> send(HttpRequest request) {
        try {
            return Optional.of(http.send(request, BodyHandlers.ofString()));
        } catch (IOException e) {
            return Optional.empty();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new ChaosFailure("Interrupted.", e);
        }
    }

    private static Standing parse(String page) {
        try {
            JsonNode json = JSON.readTree(page);
            return new Standing(
                    json.path("role").asText(),
                    json.path("term").asLong(),
                    json.path("applied").asLong());
        } catch (JsonProcessingException e) {
            throw new ChaosFailure("/status is not JSON: " + page, e);
        }
    }

    /**
     * A node's state in its group.
     *
     * @param applied its applied log position
     */
    record Standing(String role, long term, long applied) {
        boolean leads() {
            return role.equals("leader");
        }
    }
}
