package meridian.chaos.fault;

import java.time.Duration;
import java.util.Collections;
import java.util.List;
import meridian.base.Bytes;
import meridian.base.Machine;
import meridian.chaos.NodeProcess;
import meridian.chaos.load.Reply;
import meridian.chaos.load.StoreClient;
import meridian.testkit.Await;
import meridian.testkit.KeyValueModel.Input;
import meridian.testkit.KeyValueModel.Output;

/** Measures a write outage. */
public final class Outage {
    private static final Duration WRITABLE_MAX = Duration.ofSeconds(60);

    /** Short relative to the outage: a write that hangs at one node must not hide that another would accept it. */
    private static final Duration TIMEOUT = Duration.ofMillis(200);

    private static final Bytes PROBE = Bytes.utf8("probe");

    private Outage() {}

    /** Writes to the nodes in turn until one write succeeds, and returns the time taken. */
    public static Duration measure(List<NodeProcess> nodes) {
        List<StoreClient> clients = nodes.stream()
                .map(node -> new StoreClient(node.place().endpoint()))
                .toList();
        List<String> ids = nodes.stream().map(node -> node.id().name()).toList();
        long begin = Machine.ticker().nanos();
        try {
            return Await.until(
                    "a write succeeds on one of " + ids,
                    WRITABLE_MAX,
                    () -> clients.stream()
                            .anyMatch(client -> write(client, Machine.ticker().since(begin))));
        } finally {
            clients.forEach(StoreClient::close);
        }
    }

    private static boolean write(StoreClient client, Duration outage) {
        // Between distant regions every write takes longer than the first timeout.
        Duration timeout = Collections.max(List.of(TIMEOUT, outage.dividedBy(10)));
        client.retryNow();
        return client.request(new Input.Put(PROBE, PROBE), timeout) instanceof Reply.Responded<Output>;
    }
}
