package meridian.component;

import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import meridian.base.DiskReserve;
import meridian.base.NodeId;
import meridian.base.Ticker;
import meridian.net.Service;
import meridian.net.Transport;
import meridian.server.Tasks;

/**
 * Disk space alarm: signals components to refuse writes. A node at its disk reserve refuses its own clients. It cannot
 * refuse replicated data, so once half of its reserve is used it raises an alarm, and all nodes refuse. The alarm
 * clears when the node has space again or stops.
 */
public final class DiskAlarm implements RunningComponent {
    private static final Service SERVICE = Service.named("disk-alarm", Service.Lane.URGENT);
    private static final Duration INTERVAL = Duration.ofSeconds(1);
    private static final Duration EXPIRY = INTERVAL.multipliedBy(3);

    private final DiskReserve reserve;
    private final Transport transport;
    private final Ticker ticker;
    private final Map<NodeId, Long> raisedNanos = new ConcurrentHashMap<>();
    private final ScheduledExecutorService thread =
            Executors.newSingleThreadScheduledExecutor(Tasks.threads("disk-alarm"));

    private volatile boolean atReserve;
    private volatile boolean refusing;
    private volatile boolean nearReserve;

    public DiskAlarm(DiskReserve reserve, Transport transport, Ticker ticker) {
        this.reserve = reserve;
        this.transport = transport;
        this.ticker = ticker;
        transport.serve(SERVICE, (from, _) -> {
            raisedNanos.put(from, ticker.nanos());
            return CompletableFuture.completedFuture(new byte[0]);
        });
        thread.scheduleWithFixedDelay(this::poll, 0, INTERVAL.toMillis(), TimeUnit.MILLISECONDS);
    }

    private void poll() {
        atReserve = reserve.available() < 0;
        nearReserve = reserve.spare() < 0;
        refusing = atReserve || (!raisedNanos.isEmpty() && refusal().isPresent());
        if (atReserve && reserve.half().available() < 0) {
            transport.links().forEach(link -> transport.call(link.peer(), SERVICE, new byte[0], INTERVAL));
        }
    }

    public DiskReserve reserve() {
        return reserve;
    }

    /** Whether this node's disk was at its reserve, at most a second ago. */
    public boolean wasAtReserve() {
        return atReserve;
    }

    /** Returns whether applications had no space left on this node's disk, at most a second ago. */
    public boolean wasNearReserve() {
        return nearReserve;
    }

    /** Whether there was a {@link #refusal}, at most a second ago. */
    public boolean wasRefusing() {
        return refusing;
    }

    /** Why writes other than deletes must be refused now. */
    public Optional<String> refusal() {
        Optional<NodeId> full = reserve.available() < 0
                ? Optional.of(transport.self())
                : raisedNanos.entrySet().stream()
                        .filter(each -> ticker.since(each.getValue()).compareTo(EXPIRY) < 0)
                        .map(Map.Entry::getKey)
                        .findFirst();
        return full.map(node -> "The disk of " + node + " is full, except for node.disk-reserve");
    }

    @Override
    public Optional<ComponentStatus> status() {
        return refusal()
                .map(reason -> new ComponentStatus(
                        ComponentStatus.State.FAILED, reason + ": only deletes and the store are served"));
    }

    @Override
    public void close() {
        thread.shutdownNow();
    }
}
