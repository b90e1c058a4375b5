package meridian.bench.lock;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import meridian.base.Address;
import meridian.bench.CallObserver;
import meridian.bench.ClientWorkload;
import meridian.bench.Clients;
import meridian.bench.ConnectedClients;
import meridian.bench.Operation;
import meridian.bench.report.Measure;

/** Clients that each repeatedly acquire and release their own lock; one pair is an operation. */
record LockWorkload(Measure measure, LockLibrary library, int clients) implements ClientWorkload {
    @Override
    public Clients connect(List<Address> endpoints) {
        LockClients connected = library.connect(endpoints, clients);
        List<Operation> operations = new ArrayList<>();
        for (int i = 0; i < clients; i++) {
            LockClient client = connected.of(i);
            String name = measure.name() + "-" + i;
            operations.add(completion -> CallObserver.report(completion, lockAndUnlock(client, name)));
        }
        return new ConnectedClients(connected::close, operations);
    }

    private static CompletableFuture<?> lockAndUnlock(LockClient client, String name) {
        return client.acquire(name).thenCompose(Hold::release);
    }
}
