package meridian.bench.regions;

import io.etcd.jetcd.api.KVGrpc;
import io.etcd.jetcd.api.TxnRequest;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import meridian.base.Address;
import meridian.base.Machine;
import meridian.base.Ticker;
import meridian.bench.CallObserver;
import meridian.bench.ClientWorkload;
import meridian.bench.Clients;
import meridian.bench.ConnectedClients;
import meridian.bench.Connections;
import meridian.bench.Drill;
import meridian.bench.Protocol;
import meridian.bench.RunningSystem;
import meridian.bench.Suite;
import meridian.bench.Workload;
import meridian.bench.report.Goal;
import meridian.bench.report.Measure;

/** @param sharded if not, the same keys are in one group */
record ShardsSuite(RegionsSuite base, int shards, boolean sharded) implements Suite, Drill {
    private static final int CLIENTS = 192;
    private static final int KEYS = 30_000;
    private static final Duration SPLIT_WINDOW = Duration.ofSeconds(6);

    @Override
    public Protocol protocol() {
        return base.protocol();
    }

    @Override
    public boolean staysUp() {
        return true;
    }

    private static String key(long shard, Object name) {
        return (100 + shard) + "/" + name;
    }

    @Override
    public List<Workload> workloads() {
        return List.of(
                new PaxosSuite.Writers(
                        new Measure("put-one-shard", Measure.Quantity.CPU_MICROS, new Goal.RatioAtMost(1.15)),
                        CLIENTS,
                        (_, random) -> key(0, random.below(KEYS))),
                new PaxosSuite.Writers(
                        new Measure("put-all-shards", Measure.Quantity.CPU_MICROS, new Goal.RatioAtMost(1.15)),
                        CLIENTS,
                        (_, random) -> key(random.below(shards), random.below(KEYS))),
                new Transfers(new Measure("txn-one-shard", Measure.Quantity.MEDIAN_MILLIS, new Goal.None()), 0),
                new Transfers(
                        new Measure("txn-two-shards", Measure.Quantity.MEDIAN_MILLIS, new Goal.RatioAtMost(2.2)), 1));
    }

    /** One client, through each node in turn, so that the leaders' places do not matter. */
    private record Transfers(Measure measure, int otherShard) implements ClientWorkload {
        @Override
        public Clients connect(List<Address> endpoints) {
            Connections connections = new Connections(endpoints, 1);
            List<KVGrpc.KVStub> nodes = IntStream.range(0, endpoints.size())
                    .mapToObj(node -> KVGrpc.newStub(RegionsSuite.inSpace(connections, node)))
                    .toList();
            AtomicInteger calls = new AtomicInteger();
            return new ConnectedClients(connections::close, List.of(completion -> {
                int call = calls.incrementAndGet();
                TxnRequest.Builder transfer = TxnRequest.newBuilder();
                Stream.of(key(0, call % KEYS), key(otherShard, (call + 1) % KEYS))
                        .forEach(key -> transfer.addSuccessBuilder().setRequestPut(PaxosSuite.put(key)));
                nodes.get(call % nodes.size()).txn(transfer.build(), new CallObserver<>(completion));
            }));
        }
    }

    @Override
    public void fill(List<Address> endpoints) {
        base.putSpace(
                endpoints,
                Map.of(
                        "survive",
                        "zone",
                        "sharded",
                        sharded,
                        "quota-mib",
                        1 << 20,
                        "split-at",
                        IntStream.range(1, sharded ? shards : 1)
                                .mapToObj(shard -> key(shard, ""))
                                .toList()));
        try (Connections connections = new Connections(endpoints, 1)) {
            IntStream.range(0, endpoints.size()).forEach(node -> base.awaitWrite(connections, node));
        }
    }

    @Override
    public Optional<Drill> drill() {
        return Optional.of(this);
    }

    @Override
    public Measure measure() {
        return new Measure("split-delay", Measure.Quantity.SECONDS, new Goal.ValueAtMost(1));
    }

    /** The longest write while its shard is split. A failed one ends the benchmark. The workloads' keys stay in the upper half. */
    @Override
    public double run(RunningSystem running, Address leader) {
        Ticker ticker = base.ticker();
        long longest = 0;
        try (Connections connections = new Connections(running.endpoints(), 1)) {
            Map<String, Object> split = Map.of("at", "0" + Machine.clock().unixMillis());
            KVGrpc.KVBlockingStub keys = KVGrpc.newBlockingStub(RegionsSuite.inSpace(connections, 0));
            base.until(
                    "the split is accepted",
                    () -> !sharded || RegionsSuite.send(running.endpoints(), "POST", "/split", split));
            for (long begin = ticker.nanos(); ticker.since(begin).compareTo(SPLIT_WINDOW) < 0; ) {
                long sent = ticker.nanos();
                keys.put(PaxosSuite.put(key(0, 0)));
                longest = Math.max(longest, ticker.since(sent).toMillis());
            }
        }
        return longest / 1e3;
    }

    @Override
    public Map<String, String> facts() {
        return Map.of(
                "load",
                "meridian has " + shards + " shards. put: " + CLIENTS
                        + " clients write 100 bytes. txn: one client writes two keys. split-delay: one client's longest put while the busiest shard is split");
    }
}
