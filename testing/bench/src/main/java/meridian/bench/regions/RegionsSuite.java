package meridian.bench.regions;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.KVGrpc;
import io.etcd.jetcd.api.MaintenanceGrpc;
import io.etcd.jetcd.api.MoveLeaderRequest;
import io.etcd.jetcd.api.PutRequest;
import io.etcd.jetcd.api.PutResponse;
import io.etcd.jetcd.api.RangeRequest;
import io.etcd.jetcd.api.StatusRequest;
import io.etcd.jetcd.api.StatusResponse;
import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.Metadata;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.MetadataUtils;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import meridian.base.Address;
import meridian.base.Ticker;
import meridian.bench.BenchFailure;
import meridian.bench.Connections;
import meridian.bench.Drill;
import meridian.bench.LocalTraffic;
import meridian.bench.Protocol;
import meridian.bench.RunningSystem;
import meridian.bench.Suite;
import meridian.bench.Traffic;
import meridian.bench.Workload;
import meridian.bench.etcd.Access;
import meridian.bench.etcd.EtcdProtocol;
import meridian.bench.process.ChildProcess;
import meridian.bench.report.Goal;
import meridian.bench.report.Measure;
import meridian.command.ApiClient;
import meridian.command.Failure;
import meridian.server.Json;

/**
 * One client in each region, and a leader in the first. All calls name a space and a staleness, which etcd ignores.
 *
 * @param kind of the space; empty for etcd, whose leader is moved there explicitly
 */
record RegionsSuite(String kind, Ticker ticker) implements Suite, Drill {
    static final String SPACE = "bench";
    static final ByteString KEY = ByteString.copyFromUtf8("k");
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final Duration ATTEMPT = Duration.ofMillis(750);
    private static final double WRITE_MILLIS_MAX = 1.15 * 80;

    @Override
    public Protocol protocol() {
        return new EtcdProtocol(Access.OPEN, ticker);
    }

    static Channel inSpace(Connections connections, int node) {
        Metadata headers = new Metadata();
        headers.put(Metadata.Key.of("meridian-max-age", Metadata.ASCII_STRING_MARSHALLER), "1s");
        return inSpace(connections, node, headers);
    }

    static Channel inSpace(Connections connections, int node, Metadata headers) {
        headers.put(Metadata.Key.of("meridian-space", Metadata.ASCII_STRING_MARSHALLER), SPACE);
        return ClientInterceptors.intercept(connections.of(node), MetadataUtils.newAttachHeadersInterceptor(headers));
    }

    @Override
    public List<Workload> workloads() {
        List<Workload> all = new ArrayList<>();
        for (int i = 0; i < LongLinks.REGIONS.size(); i++) {
            String region = LongLinks.REGIONS.get(i);
            all.add(new OneClient(
                    new Measure("read-" + region, Measure.Quantity.MEDIAN_MILLIS, new Goal.ValueAtMost(1)),
                    i,
                    keys -> keys.range(RangeRequest.newBuilder().setKey(KEY).build())));
            all.add(new OneClient(
                    new Measure(
                            "write-" + region,
                            Measure.Quantity.MEDIAN_MILLIS,
                            i == 0 ? new Goal.ValueAtMost(WRITE_MILLIS_MAX) : new Goal.None()),
                    i,
                    keys -> put(keys, "v")));
        }
        return all;
    }

    private static PutResponse put(KVGrpc.KVBlockingStub keys, String value) {
        return keys.put(PutRequest.newBuilder()
                .setKey(KEY)
                .setValue(ByteString.copyFromUtf8(value))
                .build());
    }

    record OneClient(Measure measure, Function<Connections, Channel> channel, Consumer<KVGrpc.KVBlockingStub> call)
            implements Workload {
        OneClient(Measure measure, int node, Consumer<KVGrpc.KVBlockingStub> call) {
            this(measure, connections -> inSpace(connections, node), call);
        }

        @Override
        public Traffic begin(List<Address> endpoints, Ticker ticker) {
            return new LocalTraffic("bench-" + measure.name(), ticker) {
                @Override
                protected void go() {
                    try (Connections connections = new Connections(endpoints, 1)) {
                        KVGrpc.KVBlockingStub keys = KVGrpc.newBlockingStub(channel.apply(connections));
                        while (isWanted()) {
                            long begin = now();
                            call.accept(keys);
                            ended(begin, 1);
                        }
                    }
                }
            }.start();
        }
    }

    @Override
    public void fill(List<Address> endpoints) {
        fill(endpoints, "region");
    }

    void fill(List<Address> endpoints, String survive) {
        try (Connections connections = new Connections(endpoints, 1)) {
            if (!kind.isEmpty()) {
                putSpace(endpoints, Map.of("survive", survive, "kind", kind));
            }
            awaitHome(connections, endpoints);
        }
    }

    /** Creates or changes the space. */
    void putSpace(List<Address> endpoints, Map<String, Object> spec) {
        until("there is a space", () -> send(endpoints, "PUT", "", spec));
    }

    /** Sends a request about the space to the first node's administration API. */
    static boolean send(List<Address> endpoints, String method, String action, Map<String, Object> body) {
        try {
            new ApiClient(endpoints.getFirst().toString(), Optional.empty(), Optional.empty())
                    .send(method, "spaces/" + SPACE + action, Json.tree(body), Map.of(), TIMEOUT);
            return true;
        } catch (Failure _) {
            return false;
        }
    }

    void awaitHome(Connections connections, List<Address> endpoints) {
        until("the leader is at home", () -> {
            StatusResponse home =
                    MaintenanceGrpc.newBlockingStub(inSpace(connections, 0)).status(StatusRequest.getDefaultInstance());
            long member = home.getHeader().getMemberId();
            if (kind.isEmpty() && home.getLeader() != member) {
                MaintenanceGrpc.newBlockingStub(
                                connections.of(endpoints.indexOf(protocol().leader(endpoints))))
                        .moveLeader(MoveLeaderRequest.newBuilder()
                                .setTargetID(member)
                                .build());
            }
            return home.getLeader() == member;
        });
        for (int i = 0; i < endpoints.size(); i++) {
            awaitWrite(connections, i);
        }
    }

    void awaitWrite(Connections connections, int node) {
        until(
                "a write is acknowledged",
                () -> put(KVGrpc.newBlockingStub(inSpace(connections, node)).withDeadlineAfter(ATTEMPT), "v")
                        .hasHeader());
    }

    static void signal(String signal, long process) {
        ChildProcess.output(List.of("kill", signal, Long.toString(process)), TIMEOUT)
                .close();
    }

    void until(String what, BooleanSupplier condition) {
        for (long begin = ticker.nanos(); ticker.since(begin).compareTo(TIMEOUT) < 0; ) {
            try {
                if (condition.getAsBoolean()) {
                    return;
                }
            } catch (StatusRuntimeException _) {
                // Not yet.
            }
            LockSupport.parkNanos(Duration.ofMillis(20).toNanos());
        }
        throw new BenchFailure("Timed out waiting until " + what + ".");
    }

    @Override
    public Optional<Drill> drill() {
        return Optional.of(this);
    }

    @Override
    public Measure measure() {
        return new Measure("home-lost", Measure.Quantity.SECONDS, new Goal.ValueAtMost(5));
    }

    /** The node is paused: a lost region refuses no connections. */
    @Override
    public double run(RunningSystem running, Address leader) {
        long home = running.processIds().getFirst();
        try (Connections connections = new Connections(running.endpoints(), 1)) {
            long revision = put(KVGrpc.newBlockingStub(inSpace(connections, 0)), "last")
                    .getHeader()
                    .getRevision();
            long begin = ticker.nanos();
            signal("-STOP", home);
            awaitWrite(connections, 1);
            double seconds = ticker.since(begin).toMillis() / 1e3;
            until(
                    "the last write is found",
                    () -> KVGrpc.newBlockingStub(inSpace(connections, 1))
                            .range(RangeRequest.newBuilder()
                                    .setKey(KEY)
                                    .setRevision(revision)
                                    .build())
                            .getKvs(0)
                            .getValue()
                            .toStringUtf8()
                            .equals("last"));
            return seconds;
        } finally {
            ProcessHandle.of(home).ifPresent(ProcessHandle::destroyForcibly);
        }
    }

    @Override
    public Map<String, String> facts() {
        return Map.of(
                "round trips in ms",
                LongLinks.ROUND_TRIPS + "; the leader is in eu",
                "reads",
                "of Meridian at most a second old, of etcd linearizable; its serializable reads are local, but of any age");
    }
}
