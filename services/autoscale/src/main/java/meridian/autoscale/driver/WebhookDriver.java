package meridian.autoscale.driver;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import meridian.cluster.Site;
import meridian.server.EndpointClient;

/** Reads the size with {@code GET}, and sets it with {@code POST}. */
public final class WebhookDriver implements Driver {
    private static final int QUOTA_EXCEEDED = 429;

    private final String target;
    private final Site self;
    private final EndpointClient client;
    private final Duration timeout;
    private int replicas;
    private Optional<Condition> refusal = Optional.empty();

    private record Change(String target, String region, int replicas, String controller, long token) {}

    public WebhookDriver(String target, Site self, EndpointClient client, Duration timeout) {
        this.target = target;
        this.self = self;
        this.client = client;
        this.timeout = timeout;
    }

    @Override
    public Observation observe() throws IOException, InterruptedException {
        JsonNode response = client.get(query(), timeout);
        if (!response.path("replicas").isInt() || response.path("replicas").asInt() < 0) {
            throw new IOException("the response is not like {\"replicas\": 3}");
        }
        replicas = response.path("replicas").asInt();
        return new Observation(replicas, Math.max(0, response.path("ready").asInt(replicas)), refusal);
    }

    private String query() {
        return "?target=" + target + "&region=" + self.region();
    }

    @Override
    public void apply(int size, Fence fence) throws IOException, InterruptedException {
        refusal = Optional.empty();
        if (size == replicas) {
            return;
        }
        try {
            client.send(
                    "POST",
                    query(),
                    new Change(target, self.region(), size, self.node().name(), fence.pass()),
                    timeout);
        } catch (EndpointClient.StatusException e) {
            if (e.status() != QUOTA_EXCEEDED) {
                throw e;
            }
            refusal = Optional.of(new Condition(Condition.State.QUOTA_EXCEEDED, String.valueOf(e.getMessage())));
        }
    }
}
