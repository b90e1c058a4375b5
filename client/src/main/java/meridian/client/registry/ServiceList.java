package meridian.client.registry;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import meridian.client.Machine;
import meridian.client.MeridianException;
import meridian.client.Settings;
import meridian.client.internal.RegistryHttp;

/** The healthy instances of a service. Its methods send no request; while no node responds it keeps the last list. */
public final class ServiceList implements AutoCloseable {
    /** The wait of one request is short, since a node that hangs is noticed only after this time. */
    private static final Duration WAIT = Duration.ofSeconds(5);

    private final RegistryHttp http;
    private final Settings settings;
    private final String service;
    private final List<String> regions;
    private final Consumer<ServiceList> onClose;
    private final CountDownLatch closed = new CountDownLatch(1);
    private volatile List<ServiceInstance> instances = List.of();
    private volatile boolean stale;
    private long index;

    ServiceList(
            RegistryHttp http, Settings settings, String service, List<String> regions, Consumer<ServiceList> onClose) {
        this.http = http;
        this.settings = settings;
        this.service = service;
        this.regions = regions;
        this.onClose = onClose;
        poll();
    }

    /** Returns the instances, those of the nearest region first. */
    public List<ServiceInstance> instances() {
        return instances;
    }

    /** Chooses an instance in the nearest region that has any, at random by weight. */
    public Optional<ServiceInstance> choose() {
        List<ServiceInstance> all = instances;
        List<ServiceInstance> nearest = all.stream()
                .filter(each -> each.region().equals(all.getFirst().region()))
                .toList();
        double point = Machine.fraction()
                * nearest.stream().mapToLong(ServiceInstance::weight).sum();
        for (ServiceInstance each : nearest) {
            point -= each.weight();
            if (point < 0) {
                return Optional.of(each);
            }
        }
        return nearest.stream().findFirst();
    }

    /** Returns whether the last request failed, or was served by a node without a leader. */
    public boolean isStale() {
        return stale;
    }

    void follow() {
        try {
            while (!closed.await(
                    (stale ? settings.retryPauseMax() : settings.retryPauseMin()).toMillis(), TimeUnit.MILLISECONDS)) {
                try {
                    poll();
                } catch (MeridianException e) {
                    stale = true;
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void poll() {
        HttpResponse<String> response = http.send(
                "GET",
                "health/service/" + RegistryHttp.encode(service) + "?dc=*&wait=" + WAIT.toSeconds() + "s&index="
                        + (stale ? 0 : index),
                "",
                WAIT.plus(settings.attemptLimit()));
        long received = response.headers().firstValueAsLong("X-Consul-Index").orElse(0);
        if (!RegistryHttp.isStale(response) || received > index) {
            index = received;
            instances = Stream.of(Services.JSON.fromJson(response.body(), JsonObject[].class))
                    .filter(entry -> !has(entry, "critical"))
                    .map(this::instance)
                    .sorted(Comparator.comparingInt(
                            each -> regions.contains(each.region()) ? regions.indexOf(each.region()) : regions.size()))
                    .toList();
        }
        stale = RegistryHttp.isStale(response);
    }

    private static boolean has(JsonObject entry, String status) {
        return entry.getAsJsonArray("Checks").asList().stream()
                .anyMatch(check ->
                        check.getAsJsonObject().get("Status").getAsString().equals(status));
    }

    private ServiceInstance instance(JsonObject entry) {
        JsonObject node = entry.getAsJsonObject("Node");
        JsonObject own = entry.getAsJsonObject("Service");
        return new ServiceInstance(
                service,
                (own.get("Address").getAsString().isEmpty() ? node : own)
                        .get("Address")
                        .getAsString(),
                own.get("Port").getAsInt(),
                node.get("Datacenter").getAsString(),
                own.getAsJsonArray("Tags").asList().stream()
                        .map(JsonElement::getAsString)
                        .toList(),
                own.getAsJsonObject("Meta").entrySet().stream()
                        .collect(Collectors.toMap(
                                Map.Entry::getKey, each -> each.getValue().getAsString())),
                own.getAsJsonObject("Weights")
                        .get(has(entry, "warning") ? "Warning" : "Passing")
                        .getAsInt());
    }

    @Override
    public void close() {
        closed.countDown();
        onClose.accept(this);
    }
}
