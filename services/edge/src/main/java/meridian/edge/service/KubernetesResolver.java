package meridian.edge.service;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.stream.Stream;
import meridian.base.Address;
import meridian.base.Backoff;
import meridian.base.Environment;
import meridian.edge.balance.EndpointInfo;
import meridian.server.EndpointClient;
import meridian.server.HttpEndpoint;
import meridian.server.Tasks;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Endpoint discovery from the EndpointSlices of a Kubernetes service: its ready pods. */
public record KubernetesResolver(HttpEndpoint server, Environment ports) implements EndpointResolver {
    private static final Logger LOG = LoggerFactory.getLogger(KubernetesResolver.class);
    private static final Duration TIMEOUT = Duration.ofSeconds(10);
    private static final Duration WATCH_TIME = Duration.ofMinutes(1);

    /** @param port empty for the service's first port */
    record Name(String namespace, String service, String port) {
        static Name parse(String text) {
            if (!text.matches("[a-z0-9-]+/[a-z0-9-]+(:[a-z0-9-]+)?")) {
                throw new IllegalArgumentException(
                        "'" + text + "' is not NAMESPACE/SERVICE or NAMESPACE/SERVICE:PORT-NAME");
            }
            String[] parts = (text + ":").split("[/:]", -1);
            return new Name(parts[0], parts[1], parts[2]);
        }
    }

    @Override
    public EndpointResolver.Watch watch(String name, Consumer<List<EndpointInfo>> listener) {
        return Tasks.startService("kubernetes-" + name, () -> run(name, listener))::interrupt;
    }

    private void run(String name, Consumer<List<EndpointInfo>> listener) {
        Backoff backoff = new Backoff(Duration.ofMillis(100), TIMEOUT, ports.randomness());
        try (EndpointClient client = new EndpointClient(server, ports.disk())) {
            for (int attempts = 1; !Thread.currentThread().isInterrupted(); attempts++) {
                try {
                    listAndWatch(client, Name.parse(name), listener);
                    attempts = 0;
                } catch (IOException | IllegalArgumentException e) {
                    if (attempts == 1 && !Thread.currentThread().isInterrupted()) {
                        LOG.warn("Failed to watch the EndpointSlices of {}; retrying: {}", name, e.getMessage());
                    }
                }
                LockSupport.parkNanos(backoff.pause(attempts + 1).toNanos());
            }
        } catch (InterruptedException _) {
            // The watch is closed.
        }
    }

    private static void listAndWatch(EndpointClient client, Name name, Consumer<List<EndpointInfo>> listener)
            throws IOException, InterruptedException {
        String path = "/apis/discovery.k8s.io/v1/namespaces/" + name.namespace
                + "/endpointslices?labelSelector=kubernetes.io/service-name%3D" + name.service;
        JsonNode list = client.get(path, TIMEOUT);
        if (!list.has("items")) {
            throw new IOException("the response is not a list");
        }
        Map<String, JsonNode> slices = new TreeMap<>();
        Runnable report = () -> listener.accept(slices.values().stream()
                .flatMap(slice -> ready(slice, name.port))
                .toList());
        list.path("items")
                .forEach(slice -> slices.put(slice.at("/metadata/name").asText(), slice));
        report.run();
        client.stream(
                path + "&watch=1&timeoutSeconds=" + WATCH_TIME.toSeconds() + "&resourceVersion="
                        + list.at("/metadata/resourceVersion").asText(),
                WATCH_TIME.plus(TIMEOUT),
                event -> {
                    String slice = event.at("/object/metadata/name").asText();
                    switch (event.path("type").asText()) {
                        case "ADDED", "MODIFIED" -> slices.put(slice, event.path("object"));
                        case "DELETED" -> slices.remove(slice);
                        default -> LOG.debug("The watch of {} ends with {}", name, event);
                    }
                    report.run();
                });
    }

    private static Stream<EndpointInfo> ready(JsonNode slice, String portName) {
        return slice.path("ports")
                .valueStream()
                .filter(port -> portName.isEmpty() || port.path("name").asText().equals(portName))
                .limit(1)
                .flatMap(port -> slice.path("endpoints")
                        .valueStream()
                        .filter(pod -> pod.at("/conditions/ready").asBoolean(true))
                        .map(pod -> new EndpointInfo(
                                new Address(
                                        pod.at("/addresses/0").asText(),
                                        port.path("port").asInt()),
                                1,
                                "")));
    }
}
