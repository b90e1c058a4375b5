package meridian.edge;

import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import meridian.cluster.Job;
import meridian.component.NodeContext;
import meridian.edge.proxy.Proxy;
import meridian.edge.proxy.Tiers;
import meridian.edge.purge.PurgeLog;
import org.jspecify.annotations.Nullable;

/** What a gateway gets from the node that it runs in. It outlives the gateways, which come and go with their configuration. */
public final class GatewayNode {
    private static final Duration REFRESH_INTERVAL = Duration.ofSeconds(1);

    private final NodeContext node;
    private final Tiers tiers;
    private final PurgeLog purges;
    private final ScaledServices scaled = new ScaledServices();
    private volatile Optional<Gateway> gateway = Optional.empty();
    private @Nullable Job refresh;

    GatewayNode(NodeContext node) {
        this.node = node;
        this.tiers = new Tiers(node.links(), node.cluster(), node.environment());
        this.purges = new PurgeLog(node);
    }

    /** The gateway serves from now on. */
    void attach(Gateway started, Proxy proxy) {
        gateway = Optional.of(started);
        tiers.serveWith(Optional.of(proxy));
        refresh = node.jobs().every("regions", REFRESH_INTERVAL, () -> {
            tiers.refresh();
            started.regionsChanged();
        });
    }

    void detach() {
        if (refresh != null) {
            refresh.close();
        }
        tiers.serveWith(Optional.empty());
        scaled.serve(Map.of());
        gateway = Optional.empty();
    }

    Optional<Gateway> gateway() {
        return gateway;
    }

    NodeContext context() {
        return node;
    }

    Tiers tiers() {
        return tiers;
    }

    ScaledServices scaled() {
        return scaled;
    }

    PurgeLog purges() {
        return purges;
    }
}
