package meridian.autoscale.driver;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import meridian.autoscale.spec.Workload;
import meridian.server.EndpointClient;

/** Uses a workload's {@code scale} subresource. Its resource version rejects the delayed request of a former controller. */
public final class KubernetesDriver implements Driver {
    private final EndpointClient client;
    private final Duration timeout;
    private final String path;
    private final boolean builtIn;
    private JsonNode scale = MissingNode.getInstance();

    public KubernetesDriver(Workload.Kubernetes workload, EndpointClient client, Duration timeout) {
        this.client = client;
        this.timeout = timeout;
        this.path = String.join(
                "/",
                workload.apiVersion().contains("/") ? "/apis" : "/api",
                workload.apiVersion(),
                "namespaces",
                workload.namespace(),
                workload.resource(),
                workload.name());
        this.builtIn = Set.of("apps/v1", "v1").contains(workload.apiVersion());
    }

    /** Kubernetes omits fields that are 0. A custom resource need not report how many replicas are ready. */
    @Override
    public Observation observe() throws IOException, InterruptedException {
        JsonNode status = client.get(path, timeout).path("status");
        scale = client.get(path + "/scale", timeout);
        if (!scale.path("kind").asText().equals("Scale")) {
            throw new IOException("the response is not a Scale");
        }
        Optional<Condition> failure = status.path("conditions")
                .valueStream()
                .filter(each -> each.path("type").asText().equals("ReplicaFailure")
                        && each.path("status").asText().equals("True"))
                .map(each -> each.path("message").asText())
                .map(message -> new Condition(
                        message.contains("exceeded quota")
                                ? Condition.State.QUOTA_EXCEEDED
                                : Condition.State.DRIVER_FAILED,
                        message))
                .findFirst();
        return new Observation(
                replicas(),
                status.path("readyReplicas")
                        .asInt(builtIn ? 0 : scale.at("/status/replicas").asInt()),
                failure);
    }

    private int replicas() {
        return scale.at("/spec/replicas").asInt();
    }

    @Override
    public void apply(int size, Fence fence) throws IOException, InterruptedException {
        if (size == replicas()) {
            return;
        }
        fence.pass();
        try {
            client.send(
                    "PATCH",
                    path + "/scale",
                    Map.of(
                            "metadata",
                            Map.of(
                                    "resourceVersion",
                                    scale.at("/metadata/resourceVersion").asText()),
                            "spec",
                            Map.of("replicas", size)),
                    timeout);
        } catch (EndpointClient.StatusException e) {
            // Any update of the workload's status causes a conflict. The next round tries again.
            if (e.status() != HttpURLConnection.HTTP_CONFLICT) {
                throw e;
            }
        }
    }
}
