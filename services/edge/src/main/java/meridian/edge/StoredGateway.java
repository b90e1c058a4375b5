package meridian.edge;

import java.io.UncheckedIOException;
import java.net.BindException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import meridian.base.Bytes;
import meridian.base.KeyRange;
import meridian.cluster.StateFollower;
import meridian.component.ComponentStatus;
import meridian.component.NodeContext;
import meridian.component.Problem;
import meridian.server.Refusal;
import meridian.server.Tasks;
import meridian.server.config.Tree;
import meridian.store.KeyValue;
import meridian.store.watch.KeyRangeWatcher;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A gateway configured by a store key and by the routes of applications, so that all nodes share one configuration. An invalid one is
 * logged, and the previous one stays; without any, no gateway runs.
 */
final class StoredGateway implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(StoredGateway.class);

    private static final Executor RETRY = CompletableFuture.delayedExecutor(2, TimeUnit.SECONDS, Tasks.VIRTUAL);

    private final ApplicationRoutes routes;
    private final GatewayContext context;
    private final GuardedTexts guard;
    private final Optional<KeyRangeWatcher> keys;
    private final StateFollower applications;
    private Optional<String> base = Optional.empty();
    private Map<String, String> fragments = Map.of();

    /** No route may be served before the key's access rules are known. */
    private boolean baseIsKnown;

    private boolean closed;
    private @Nullable Gateway gateway;
    private List<GatewayListenerConfig> listeners = List.of();
    private boolean invalid;
    private String bindError = "";

    /** Counts changes of the configuration. A retry is void after the next one. */
    private long changes;

    StoredGateway(NodeContext node, Optional<String> key, ApplicationRoutes routes, GatewayContext context) {
        this.routes = routes;
        this.context = context;
        this.guard = new GuardedTexts(node.quarantine());
        this.baseIsKnown = key.isEmpty();
        this.keys = key.map(
                name -> KeyRangeWatcher.follow(node.store(), KeyRange.single(Bytes.utf8(name)), this::keyChanged));
        this.applications = routes.follow(this::fragmentsChanged);
        node.quarantine().onRelease(this::applyAgain);
    }

    private boolean servesConsole() {
        return routes.hosts().consoleHost().isPresent();
    }

    private synchronized void applyAgain() {
        apply(++changes);
    }

    synchronized String base() {
        return base.orElse("");
    }

    private synchronized void keyChanged(List<KeyValue> found) {
        base = found.stream().findFirst().map(row -> row.value().toUtf8());
        baseIsKnown = true;
        bindError = "";
        apply(++changes);
    }

    private synchronized void fragmentsChanged(Map<String, String> next) {
        if (!next.equals(fragments) || (changes == 0 && servesConsole())) {
            fragments = next;
            bindError = "";
            apply(++changes);
        }
    }

    private synchronized void apply(long change) {
        if (change != changes || closed || !baseIsKnown) {
            return;
        }
        invalid = false;
        try {
            guard.apply(base(), fragments, this::serve);
        } catch (IllegalArgumentException | UncheckedIOException | Refusal e) {
            invalid = true;
            if (bindError.isEmpty()) {
                LOG.warn(
                        "Failed to apply the gateway configuration in the store; nothing changed:\n{}", e.getMessage());
            }
            if (gateway == null && e.getCause() instanceof BindException) {
                bindError = String.valueOf(e.getMessage());
                RETRY.execute(() -> apply(change));
            }
        }
    }

    private void serve(Map<String, String> allowed) {
        if (base.isEmpty() && allowed.isEmpty() && !servesConsole()) {
            LOG.info("The store has no gateway configuration, so this node runs no gateway");
            closeGateway();
            return;
        }
        Map<String, Tree> parsed = ApplicationRoutes.parse(allowed);
        GatewayConfig config = routes.merge(base(), parsed);
        if (base.isEmpty() && config.listeners().isEmpty()) {
            // Keeping the last valid configuration would keep serving the application that had the listener.
            LOG.info("No application has a listener, so this node runs no gateway");
            closeGateway();
            return;
        }
        context.node()
                .ifPresent(node -> node.residency().setApplications(GatewayFragment.applicationsByService(parsed)));
        if (gateway == null) {
            gateway = Gateway.start(config, context);
        } else {
            gateway.apply(config);
        }
        listeners = List.copyOf(config.listeners().values());
        LOG.info("Applied the gateway configuration in the store");
    }

    synchronized List<GatewayListenerConfig> listeners() {
        return gateway == null ? List.of() : listeners;
    }

    /** Returns why the gateway does not serve these fragments. */
    synchronized Optional<String> problem(Map<String, String> stored) {
        if (guard.isQuarantined(RoutesOfServices.KEY, stored.getOrDefault(RoutesOfServices.KEY, ""))) {
            return Optional.of("they are quarantined: see `meridian quarantine list`");
        }
        return fragments.equals(stored) && baseIsKnown
                ? Optional.of(
                                bindError.isEmpty()
                                        ? "it cannot apply its configuration; node.log has the error"
                                        : bindError)
                        .filter(_ -> invalid)
                : Optional.of("it has not applied the routes yet");
    }

    /** Without the error itself, which may quote a secret: every user sees the status. */
    synchronized ComponentStatus status() {
        if (keys.isEmpty() && fragments.isEmpty() && !servesConsole()) {
            return new ComponentStatus(ComponentStatus.State.DISABLED, "");
        }
        String error = "The configuration in " + (fragments.isEmpty() ? "" : "an application or ")
                + "the key of edge.key cannot be applied; node.log has the error";
        if (gateway == null) {
            return invalid
                    ? new ComponentStatus(ComponentStatus.State.FAILED, bindError.isEmpty() ? error : bindError)
                    : new ComponentStatus(
                            ComponentStatus.State.IDLE, keys.isEmpty() ? "" : "the key of edge.key does not exist");
        }
        ComponentStatus running = GatewayComponent.describe(gateway);
        return invalid ? running.with(Problem.warning("The gateway runs an old configuration", error + ".")) : running;
    }

    private void closeGateway() {
        if (gateway != null) {
            gateway.close();
            gateway = null;
        }
    }

    @Override
    public void close() {
        keys.ifPresent(KeyRangeWatcher::close);
        applications.close();
        synchronized (this) {
            closed = true;
            closeGateway();
        }
    }
}
