package meridian.edge;

import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import meridian.base.Bytes;
import meridian.base.KeyRange;
import meridian.component.ComponentStatus;
import meridian.component.Problem;
import meridian.server.config.ConfigFile;
import meridian.store.KeyRangeWatcher;
import meridian.store.KeyValue;
import meridian.store.Store;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A gateway that does what a key of the store says, so that those of all nodes do the same. What cannot be used is told of,
 * and the gateway goes on as before; without the key there is none.
 */
final class StoredGateway implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(StoredGateway.class);

    private final String key;
    private final Path folder;
    private final GatewayContext context;
    private final KeyRangeWatcher keys;
    private @Nullable Gateway gateway;
    private boolean invalid;

    /** @param folder where relative paths in the configuration start */
    StoredGateway(Store store, String key, Path folder, GatewayContext context) {
        this.key = key;
        this.folder = folder;
        this.context = context;
        this.keys = KeyRangeWatcher.follow(store, KeyRange.single(Bytes.utf8(key)), this::changed);
    }

    private synchronized void changed(List<KeyValue> found) {
        Optional<KeyValue> value = found.stream().findFirst();
        invalid = false;
        if (value.isEmpty()) {
            LOG.info("the key {} is not there, so this node has no gateway", key);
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
                    "the gateway does what the key {} says since revision {}",
                    key,
                    value.get().modRevision());
        } catch (IllegalArgumentException | UncheckedIOException e) {
            invalid = true;
            LOG.warn("what the key {} says cannot be used, and nothing changes:\n{}", key, e.getMessage());
        }
    }

    /** Nothing while the key is not there. */
    synchronized Optional<Gateway> gateway() {
        return Optional.ofNullable(gateway);
    }

    /** Without the error itself, which may quote a secret: every user sees the status. */
    synchronized ComponentStatus status() {
        String error = "The configuration in the key of edge.key cannot be applied; node.log has the error";
        if (gateway == null) {
            return invalid
                    ? new ComponentStatus(ComponentStatus.State.FAILED, error)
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
            closeGateway();
        }
    }
}
