package meridian.telemetry.ingest;

import static meridian.server.Refusal.Code.UNAVAILABLE;

import java.time.Duration;
import java.util.concurrent.CompletionException;
import java.util.function.BiConsumer;
import meridian.base.Bytes;
import meridian.cluster.Residencies;
import meridian.cluster.Rpc;
import meridian.component.NodeContext;
import meridian.server.Refusal;
import meridian.server.Tasks;
import meridian.telemetry.api.Payload;
import meridian.telemetry.spec.Tenants;

/** Passes telemetry that this node may not store to a node in the application's regions, without writing it to the disk. */
public final class ResidencyRelay {
    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    private final Residencies residencies;
    private final Rpc<Request, Boolean> requests;

    private record Request(
            String application,
            Payload.Signal signal,
            boolean json,
            boolean gzipped,
            long receivedMillis,
            Bytes body) {}

    /** @param store takes what other nodes pass to this one */
    public ResidencyRelay(NodeContext node, BiConsumer<String, Payload> store) {
        this.residencies = node.residencies();
        this.requests = node.cluster().rpc(Rpc.Spec.bulk("telemetry-relay", Request.class, Boolean.class), request -> {
            Refusal.unless(
                    residencies.allowsHere(Tenants.id(request.application)), UNAVAILABLE, "Its residency has changed.");
            store.accept(
                    request.application,
                    new Payload(request.signal, request.json, request.gzipped, request.receivedMillis, request.body));
            return true;
        });
    }

    /** Returns when the payload is on the other node's disk. */
    void send(String application, Payload payload) {
        try {
            requests.call(
                            residencies.nodeFor(residencies.of(Tenants.id(application))),
                            new Request(
                                    application,
                                    payload.signal(),
                                    payload.isJson(),
                                    payload.isGzipped(),
                                    payload.receivedMillis(),
                                    payload.body()),
                            TIMEOUT)
                    .join();
        } catch (CompletionException e) {
            throw new Refusal(UNAVAILABLE, "Failed to pass it to the application's regions: " + Tasks.messageOf(e), e);
        }
    }
}
