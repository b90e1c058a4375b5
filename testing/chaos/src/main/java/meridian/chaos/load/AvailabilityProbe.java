package meridian.chaos.load;

import java.time.Duration;
import java.util.List;
import meridian.base.Bytes;
import meridian.chaos.base.Threads;
import meridian.testkit.KeyValueModel.Input;
import meridian.testkit.KeyValueModel.Output;

/**
 * Writes to every node continuously, to detect cluster-wide write outages. Other clients would not show them, since
 * they back off after a failure.
 */
public final class AvailabilityProbe implements AutoCloseable {
    private static final Duration EVERY = Duration.ofMillis(100);

    /** Short relative to an outage: a write that hangs at one node must not hide that another would accept it. */
    private static final Duration TIMEOUT = Duration.ofMillis(300);

    private static final Bytes KEY = Bytes.utf8("pulse");

    private final Timeline timeline;
    private final Duration interval;
    private final List<StoreClient> nodes;
    private volatile boolean closed;

    public AvailabilityProbe(WorkloadContext stage) {
        this.timeline = stage.timeline();
        this.interval = stage.probeInterval(EVERY);
        this.nodes = stage.connect();
        timeline.beginWrites();
        nodes.forEach(node -> Thread.ofVirtual().start(() -> beat(node)));
    }

    private void beat(StoreClient node) {
        while (!closed) {
            long requested = timeline.nanos();
            if (node.request(new Input.Put(KEY, KEY), TIMEOUT) instanceof Reply.Responded<Output>) {
                timeline.responded(requested, true);
            } else {
                node.retryNow();
            }
            Threads.sleep(interval);
        }
    }

    @Override
    public void close() {
        closed = true;
        nodes.forEach(StoreClient::close);
    }
}
