package meridian.client.registry;

import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import meridian.client.MeridianException;
import meridian.client.Settings;
import meridian.client.internal.RegistryHttp;

/**
 * A registered instance. It registers again if the registry has removed it. Without heartbeats the instance is critical after
 * its TTL, and deregistered a minute later.
 */
public final class ServiceRegistration implements AutoCloseable {
    private static final int HEARTBEATS_PER_TTL = 3;

    private final RegistryHttp http;
    private final Settings settings;
    private final ServiceInstance instance;
    private final Duration timeToLive;
    private final Consumer<ServiceRegistration> onClose;
    private final CountDownLatch closed = new CountDownLatch(1);
    private final ReentrantLock sending = new ReentrantLock();
    private volatile Optional<MeridianException> error = Optional.empty();

    ServiceRegistration(
            RegistryHttp http,
            Settings settings,
            ServiceInstance instance,
            Duration timeToLive,
            Consumer<ServiceRegistration> onClose) {
        this.http = http;
        this.settings = settings;
        this.instance = instance;
        this.timeToLive = timeToLive;
        this.onClose = onClose;
        register();
    }

    /** Returns the instance's ID in the registry. */
    public String id() {
        return instance.service() + "-" + instance.host() + "-" + instance.port();
    }

    /** Returns why the last heartbeat, or the deregistration, has failed. */
    public Optional<MeridianException> error() {
        return error;
    }

    private void register() {
        Map<String, Object> definition = Map.of(
                "ID",
                id(),
                "Name",
                instance.service(),
                "Address",
                instance.host(),
                "Port",
                instance.port(),
                "Tags",
                instance.tags(),
                "Meta",
                instance.meta(),
                "Weights",
                Map.of("Passing", instance.weight(), "Warning", 1),
                "Check",
                Map.of(
                        "TTL",
                        timeToLive.toMillis() + "ms",
                        "Status",
                        "passing",
                        "DeregisterCriticalServiceAfter",
                        "1m"));
        put("service/register", Services.JSON.toJson(definition), settings.timeLimit());
    }

    void sendHeartbeats() {
        Duration interval = timeToLive.dividedBy(HEARTBEATS_PER_TTL);
        try {
            do {
                unlessClosed(() -> {
                    if (put("check/pass/service:" + RegistryHttp.encode(id()), "", interval)
                            == RegistryHttp.NOT_FOUND) {
                        register();
                    }
                });
            } while (!closed.await(interval.toMillis(), TimeUnit.MILLISECONDS));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void unlessClosed(Runnable request) {
        sending.lock();
        try {
            if (closed.getCount() > 0) {
                request.run();
                error = Optional.empty();
            }
        } catch (MeridianException e) {
            error = Optional.of(e);
        } finally {
            sending.unlock();
        }
    }

    private int put(String path, String body, Duration timeout) {
        return http.send("PUT", "agent/" + path + "?dc=" + RegistryHttp.encode(instance.region()), body, timeout)
                .statusCode();
    }

    /** Deregisters the instance. If that fails, it expires. */
    @Override
    public void close() {
        unlessClosed(() -> {
            closed.countDown();
            onClose.accept(this);
            put("service/deregister/" + RegistryHttp.encode(id()), "", settings.attemptLimit());
        });
    }
}
