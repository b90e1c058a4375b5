package meridian.bench.lock;

import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import meridian.base.Address;
import meridian.base.Ticker;
import meridian.bench.CallObserver;
import meridian.bench.ClientWorkload;
import meridian.bench.Clients;
import meridian.bench.Completion;
import meridian.bench.ConnectedClients;
import meridian.bench.Operation;
import meridian.bench.report.Measure;

/**
 * Clients that contend for one lock: the holder releases it at once and queues again. An operation is one acquisition,
 * and its latency is the hand-over time.
 */
record HandOverWorkload(Measure measure, LockLibrary library, int clients, Ticker ticker) implements ClientWorkload {
    @Override
    public Clients connect(List<Address> endpoints) {
        LockClients connected = library.connect(endpoints, clients);
        HandOvers handOvers = new HandOvers(ticker);
        List<Operation> operations = new ArrayList<>();
        for (int i = 0; i < clients; i++) {
            LockClient client = connected.of(i);
            operations.add(completion -> hold(client, handOvers, completion));
        }
        return new ConnectedClients(connected::close, operations);
    }

    private void hold(LockClient client, HandOvers handOvers, Completion completion) {
        client.acquire(measure.name())
                .thenCompose(hold -> letGo(hold, handOvers))
                .whenComplete((took, failure) -> {
                    if (failure != null) {
                        completion.failed(CallObserver.reason(failure));
                    } else if (took.isEmpty()) {
                        completion.failed("another client held it at the same time");
                    } else {
                        completion.succeededAfter(took.getAsLong());
                    }
                });
    }

    private static CompletableFuture<OptionalLong> letGo(Hold hold, HandOvers handOvers) {
        OptionalLong took = handOvers.reported();
        handOvers.lettingGo();
        return hold.release().thenApply(_ -> took);
    }
}
