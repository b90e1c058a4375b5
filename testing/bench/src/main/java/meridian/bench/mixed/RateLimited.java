package meridian.bench.mixed;

import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import meridian.base.Address;
import meridian.base.Machine;
import meridian.bench.ClientWorkload;
import meridian.bench.Clients;
import meridian.bench.ConnectedClients;
import meridian.bench.Operation;
import meridian.bench.report.Measure;

/** A workload whose clients together start at most this many operations per second. Its latencies include their waits. */
record RateLimited(ClientWorkload original, double rate) implements ClientWorkload {
    private static final long NANOS_PER_MILLI = 1_000_000;

    @Override
    public Measure measure() {
        return original.measure();
    }

    @Override
    public Clients connect(List<Address> endpoints) {
        Clients clients = original.connect(endpoints);
        ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
        AtomicLong next = new AtomicLong(Machine.ticker().nanos());
        List<Operation> delayed = clients.operations().stream()
                .<Operation>map(operation -> completion -> {
                    // Rounded, so that the timer wakes at most once per millisecond.
                    long due = next.addAndGet((long) (1e9 / rate)) / NANOS_PER_MILLI * NANOS_PER_MILLI;
                    timer.schedule(
                            () -> operation.start(completion),
                            due - Machine.ticker().nanos(),
                            TimeUnit.NANOSECONDS);
                })
                .toList();
        return new ConnectedClients(
                () -> {
                    timer.close();
                    clients.close();
                },
                delayed);
    }
}
