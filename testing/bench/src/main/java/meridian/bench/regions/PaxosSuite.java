package meridian.bench.regions;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.KVGrpc;
import io.etcd.jetcd.api.PutRequest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BiFunction;
import java.util.stream.IntStream;
import meridian.base.Address;
import meridian.base.Machine;
import meridian.bench.CallObserver;
import meridian.bench.ClientWorkload;
import meridian.bench.Clients;
import meridian.bench.ConnectedClients;
import meridian.bench.Connections;
import meridian.bench.Drill;
import meridian.bench.Operation;
import meridian.bench.Protocol;
import meridian.bench.RunningSystem;
import meridian.bench.Sequence;
import meridian.bench.Suite;
import meridian.bench.Workload;
import meridian.bench.report.Goal;
import meridian.bench.report.Measure;

/** Writes of single keys from each region, or many of them in one. */
record PaxosSuite(RegionsSuite regions, boolean oneRegion) implements Suite, Drill {
    private static final List<Integer> NEAREST_MILLIS = List.of(80, 80, 150);
    private static final int CLIENTS = 192;
    private static final int KEYS = 100_000;
    private static final ByteString VALUE = ByteString.copyFromUtf8("v".repeat(100));
    private static final Duration RECOVERY = Duration.ofSeconds(2);

    @Override
    public Protocol protocol() {
        return regions.protocol();
    }

    @Override
    public boolean staysUp() {
        return true;
    }

    static PutRequest put(String key) {
        return PutRequest.newBuilder()
                .setKey(ByteString.copyFromUtf8(key))
                .setValue(VALUE)
                .build();
    }

    @Override
    public List<Workload> workloads() {
        if (oneRegion) {
            return List.of(
                    many("any-key", (_, random) -> "k" + random.below(KEYS)),
                    many("own-keys", (client, random) -> client + "/" + random.below(100)));
        }
        List<Workload> all = new ArrayList<>();
        for (int i = 0; i < LongLinks.REGIONS.size(); i++) {
            String region = LongLinks.REGIONS.get(i);
            all.add(new RegionsSuite.OneClient(
                    new Measure(
                            "again-" + region,
                            Measure.Quantity.MEDIAN_MILLIS,
                            new Goal.ValueAtMost(1.15 * NEAREST_MILLIS.get(i))),
                    i,
                    keys -> keys.put(put(region))));
            all.add(new RegionsSuite.OneClient(
                    new Measure("first-" + region, Measure.Quantity.MEDIAN_MILLIS, new Goal.None()),
                    i,
                    keys -> keys.put(put(region + regions.ticker().nanos()))));
        }
        all.add(new Writers(
                new Measure("hot-key", Measure.Quantity.OPERATIONS_PER_SECOND, new Goal.None()),
                LongLinks.REGIONS.size(),
                (_, _) -> "hot"));
        return List.copyOf(all);
    }

    private static Workload many(String name, BiFunction<Integer, Sequence, String> key) {
        return new Writers(
                new Measure(name, Measure.Quantity.OPERATIONS_PER_SECOND, new Goal.RatioAtLeast(0.7)), CLIENTS, key);
    }

    record Writers(Measure measure, int clients, BiFunction<Integer, Sequence, String> key) implements ClientWorkload {
        @Override
        public Clients connect(List<Address> endpoints) {
            Connections connections = new Connections(endpoints, clients);
            return new ConnectedClients(
                    connections::close,
                    IntStream.range(0, clients)
                            .<Operation>mapToObj(client -> {
                                KVGrpc.KVStub stub = KVGrpc.newStub(RegionsSuite.inSpace(connections, client));
                                Sequence random =
                                        new Sequence(Machine.randomness().nextLong());
                                return completion ->
                                        stub.put(put(key.apply(client, random)), new CallObserver<>(completion));
                            })
                            .toList());
        }
    }

    @Override
    public void fill(List<Address> endpoints) {
        regions.fill(endpoints, oneRegion ? "zone" : "region");
    }

    @Override
    public Optional<Drill> drill() {
        return oneRegion ? Optional.empty() : Optional.of(this);
    }

    @Override
    public Measure measure() {
        return new Measure("any-region-lost", Measure.Quantity.SECONDS, new Goal.ValueAtMost(1));
    }

    /** Pauses each node in turn. Returns the longest write latency through the next one. */
    @Override
    public double run(RunningSystem running, Address leader) {
        long longest = 0;
        try (Connections connections = new Connections(running.endpoints(), 1)) {
            for (int lost = LongLinks.REGIONS.size() - 1; lost >= 0; lost--) {
                long process = running.processIds().get(lost);
                RegionsSuite.signal("-STOP", process);
                try {
                    long begin = regions.ticker().nanos();
                    regions.awaitWrite(connections, lost + 1);
                    longest = Math.max(longest, regions.ticker().since(begin).toMillis());
                } finally {
                    RegionsSuite.signal("-CONT", process);
                }
                LockSupport.parkNanos(RECOVERY.toNanos());
            }
            regions.awaitHome(connections, running.endpoints());
        }
        return longest / 1e3;
    }

    @Override
    public Map<String, String> facts() {
        return Map.of(
                "load",
                oneRegion
                        ? CLIENTS + " clients write 100 bytes: to any of " + KEYS
                                + " keys, or each to 100 keys of its own through one node; meridian is the Paxos space"
                        : "meridian is the Paxos space, the others are led from eu; round trips in ms: "
                                + LongLinks.ROUND_TRIPS + "; hot-key has one client in each region");
    }
}
