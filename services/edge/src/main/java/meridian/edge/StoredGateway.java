package meridian.edge;

import java.io.UncheckedIOException;
import java.net.BindException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import meridian.base.Bytes;
import meridian.base.KeyRange;
import meridian.component.ComponentStatus;
import meridian.component.Problem;
import meridian.server.config.ConfigFile;
import meridian.store.KeyValue;
import meridian.store.Store;
import meridian.store.watch.KeyRangeWatcher;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A gateway configured by a store key, so that all nodes share one configuration. An invalid one is logged, and the
 * previous one stays; without the key no gateway runs.
 */
final class StoredGateway implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(StoredGateway.class);

    private static final Executor RETRY =
            CompletableFuture.delayedExecutor(2, TimeUnit.SECONDS, Thread::startVirtualThread);

    private final String key;
    private final Path folder;
    private final GatewayContext context;
    private final KeyRangeWatcher keys;
    private @Nullable Gateway gateway;
    private boolean invalid;
    private String bindError = "";

    /** Counts changes of the key, and the closing. A retry is void after the next one. */
    private long changes;

    /** @param folder the base of relative paths in the configuration */
    StoredGateway(Store store, String key, Path folder, GatewayContext context) {
        this.key = key;
        this.folder = folder;
        this.context = context;
        this.keys = KeyRangeWatcher.follow(store, KeyRange.single(Bytes.utf8(key)), this::changed);
    }

    private synchronized void changed(List<KeyValue> found) {
        bindError = "";
        apply(found.stream().findFirst(), ++changes);
    }

    private synchronized void apply(Optional<KeyValue> value, long change) {
        if (change != changes) {
            return;
        }
        invalid = false;
        if (value.isEmpty()) {
            LOG.info("Key {} does not exist, so this node runs no gateway", key);
            closeGateway();
            return;
        }
        try {
            GatewayConfig config = ConfigFile.read(value.get().value().toUtf8(), folder, GatewayConfig::read);
            if (gateway == null) {
                gateway = Gateway.start(config, context);
            } else {
                gateway.apply(config);
            }
            LOG.info(
                    "Applied the gateway configuration in key {} at revision {}",
                    key,
                    value.get().modRevision());
        } catch (IllegalArgumentException | UncheckedIOException e) {
            invalid = true;
            if (bindError.isEmpty()) {
                LOG.warn(
                        "Failed to apply the gateway configuration in key {}; nothing changed:\n{}",
                        key,
                        e.getMessage());
            }
            if (gateway == null && e.getCause() instanceof BindException) {
                bindError = String.valueOf(e.getMessage());
                RETRY.execute(() -> apply(value, change));
            }
        }
    }

    /** Without the error itself, which may quote a secret: every user sees the status. */
    synchronized ComponentStatus status() {
        String error = "The configuration in the key of edge.key cannot be applied; node.log has the error";
        if (gateway == null) {
            return invalid
                    ? new ComponentStatus(ComponentStatus.State.FAILED, bindError.isEmpty() ? error : bindError)
                    : new ComponentStatus(ComponentStatus.State.IDLE, "the key of edge.key does not exist");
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
        keys.close();
        synchronized (this) {
            changes++;
            closeGateway();
        }
    }
}
