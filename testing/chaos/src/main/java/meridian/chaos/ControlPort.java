package meridian.chaos;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Optional;
import meridian.base.Address;
import meridian.base.NodeId;
import meridian.chaos.base.ChaosFailure;
import meridian.chaos.load.Endpoint;
import meridian.server.HttpCall;

/** Client for a node's metrics port: its status, and cutting or slowing its links. */
final class ControlPort {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final Duration RESPONSE_MAX = Duration.ofSeconds(3);

    /** A command is not retried, and its node may just have started on a busy machine. */
    private static final Duration ORDER_MAX = Duration.ofSeconds(20);

    private static final int OK = 200;

    private final Endpoint node;
    private final Address address;

    ControlPort(Endpoint node) {
        this.node = node;
        this.address = node.port("metrics");
    }

    /** Whether it serves linearizable reads. */
    boolean isHealthy() {
        return send(request("GET", "/health", RESPONSE_MAX))
                .filter(response -> response.status() == OK)
                .isPresent();
    }

    /** Its reported status; empty if it does not respond. */
    Optional<Standing> standing() {
        return send(request("GET", "/status", RESPONSE_MAX))
                .filter(response -> response.status() == OK)
                .map(Response::body)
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
        Response response = send(request("POST", "/links", ORDER_MAX)
                        .header("X-Meridian-Console", "1")
                        .header("Authorization", node.credential())
                        .body("application/json", order.toString().getBytes(StandardCharsets.UTF_8)))
                .orElseThrow(() -> new ChaosFailure("The node behind " + address + " does not respond."));
        if (response.status() / 100 != OK / 100) {
            throw new ChaosFailure("The node behind " + address + " does not take " + order + ": " + response.status()
                    + " " + response.body());
        }
    }

    /** Its Prometheus metrics; empty if it does not respond. */
    Optional<String> metrics() {
        return send(request("GET", "/metrics", RESPONSE_MAX)).map(Response::body);
    }

    private HttpCall request(String method, String path, Duration timeout) {
        return new HttpCall(method, (node.secure() ? "https://" : "http://") + address + path, timeout);
    }

    private record Response(int status, String body) {}

    private Optional<Response> send(HttpCall request) {
        try {
            HttpCall.Response response = request.open(node.tls().filter(_ -> node.secure()));
            return Optional.of(new Response(response.status(), new String(response.bytes(), StandardCharsets.UTF_8)));
        } catch (IOException _) {
            return Optional.empty();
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
