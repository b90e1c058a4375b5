package meridian.client.registry;

import com.google.gson.Gson;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import meridian.client.Settings;
import meridian.client.internal.RegistryHttp;

/** The service registry. The client's own region is that of the first node that it reaches. */
public final class Services {
    static final Gson JSON = new Gson();

    private static final Duration TTL_DEFAULT = Duration.ofSeconds(10);

    private final RegistryHttp http;
    private final Settings settings;
    private final Executor executor;
    private final Map<Object, Runnable> open = new ConcurrentHashMap<>();
    private volatile String ownRegion = "";

    /** Applications use {@link meridian.client.Meridian#services}. */
    public Services(RegistryHttp http, Settings settings, Executor executor) {
        this.http = http;
        this.settings = settings;
        this.executor = executor;
    }

    /** Registers an instance with a TTL of 10 s. */
    public ServiceRegistration register(ServiceInstance instance) {
        return register(instance, TTL_DEFAULT);
    }

    /** Registers an instance, and sends heartbeats until the registration or the client is closed. */
    public ServiceRegistration register(ServiceInstance instance, Duration timeToLive) {
        if (timeToLive.toSeconds() < 1) {
            throw new IllegalArgumentException("the TTL is " + timeToLive + ": it must be at least a second");
        }
        ServiceRegistration registration = new ServiceRegistration(
                http,
                settings,
                instance.region().isEmpty() ? instance.inRegion(regions().getFirst()) : instance,
                timeToLive,
                open::remove);
        open.put(registration, registration::close);
        executor.execute(registration::sendHeartbeats);
        return registration;
    }

    /**
     * Returns the healthy instances of a service in all regions, kept current until the list or the client is closed.
     */
    public ServiceList discover(String service) {
        ServiceList list = new ServiceList(http, settings, service, regions(), open::remove);
        open.put(list, list::close);
        executor.execute(list::follow);
        return list;
    }

    /** Returns the regions, ordered by their distance from the client's own. */
    private List<String> regions() {
        List<String> regions = List.of(JSON.fromJson(
                http.send("GET", "catalog/datacenters?dc=" + ownRegion, "", settings.timeLimit())
                        .body(),
                String[].class));
        ownRegion = regions.getFirst();
        return regions;
    }

    /** Closes all registrations and lists. Closing the client does this. */
    public void close() {
        open.values().forEach(Runnable::run);
        http.close();
    }
}
