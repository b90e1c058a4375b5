package meridian.bench.cache;

import static meridian.bench.report.Measure.Quantity.CPU_MICROS;
import static meridian.bench.report.Measure.Quantity.OPERATIONS_PER_SECOND;
import static meridian.bench.report.Measure.Quantity.TAIL_MILLIS;

import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import meridian.base.Address;
import meridian.bench.BenchFailure;
import meridian.bench.Drill;
import meridian.bench.Protocol;
import meridian.bench.Suite;
import meridian.bench.Workload;
import meridian.bench.report.Goal;
import meridian.bench.report.Measure;

/** The cache measurements. */
record CacheSuite(RedisProtocol redis, Kind kind, int shards) implements Suite {
    private static final Goal FASTER = new Goal.RatioAtLeast(1.2);
    private static final Goal AS_FAST = new Goal.RatioAtLeast(1);
    private static final Goal NEARLY_AS_FAST = new Goal.RatioAtLeast(0.9);

    /** Each of two replicas adds 0.35. */
    private static final Goal CHEAP_REPLICAS = new Goal.RatioAtMost(1.7);

    private static final Goal NO_PAUSES = new Goal.ValueAtMost(2);
    private static final int TOGETHER = 16;
    private static final int FILLED_TOGETHER = 1000;

    /** About half of what one core serves without pipelining. */
    private static final int RATE = 40_000;

    enum Kind {
        /** One node next to Valkey. */
        SMALL,
        /** The same with 4 GiB of entries. */
        LARGE,
        /** One node next to Valkey, both with an append-only file. */
        EVERYSEC,
        /** Three nodes. */
        REPLICATED,
        /** The one node that these are compared with. */
        ALONE
    }

    private int keys() {
        return kind == Kind.LARGE ? 28_000_000 : 100_000;
    }

    @Override
    public Protocol protocol() {
        return redis;
    }

    @Override
    public List<Workload> workloads() {
        return switch (kind) {
            case SMALL ->
                List.of(
                        throughput("get", AS_FAST, Request.GET, 1),
                        throughput("set", AS_FAST, Request.SET, 1),
                        throughput("get-16", FASTER, Request.GET, TOGETHER),
                        throughput("set-16", FASTER, Request.SET, TOGETHER),
                        throughput("zadd-16", AS_FAST, Request.ZADD, TOGETHER),
                        throughput("eval-16", AS_FAST, Request.EVAL, TOGETHER));
            case EVERYSEC ->
                List.of(
                        throughput("set", NEARLY_AS_FAST, Request.SET, 1),
                        throughput("set-16", NEARLY_AS_FAST, Request.SET, TOGETHER));
            case LARGE ->
                List.of(
                        load(new Measure("get", TAIL_MILLIS, NO_PAUSES), Request.GET, 1, RATE),
                        load(new Measure("set", TAIL_MILLIS, NO_PAUSES), Request.SET, 1, RATE));
            case REPLICATED, ALONE ->
                List.of(
                        load(new Measure("set", CPU_MICROS, CHEAP_REPLICAS), Request.SET, 1, 0),
                        load(new Measure("set-16", CPU_MICROS, CHEAP_REPLICAS), Request.SET, TOGETHER, 0));
        };
    }

    /** Several shards have no goal, since their result depends on the number of processors. */
    private Workload throughput(String name, Goal goal, Request request, int pipeline) {
        return load(
                new Measure(name, OPERATIONS_PER_SECOND, shards == 1 ? goal : new Goal.None()), request, pipeline, 0);
    }

    private Workload load(Measure measure, Request request, int pipeline, int rate) {
        return new CacheWorkload(measure, redis, keys(), request, pipeline, rate);
    }

    @Override
    public Optional<Drill> drill() {
        return kind == Kind.REPLICATED ? Optional.of(new Failover(redis)) : Optional.empty();
    }

    @Override
    public boolean staysUp() {
        return kind == Kind.LARGE;
    }

    @Override
    public void fill(List<Address> endpoints) {
        byte[] stored = "+OK\r\n".repeat(FILLED_TOGETHER).getBytes(StandardCharsets.US_ASCII);
        try (Socket socket = RedisProtocol.connect(redis.cache(endpoints))) {
            OutputStream out = new BufferedOutputStream(socket.getOutputStream(), 1 << 18);
            for (int key = 1; key <= keys(); key++) {
                out.write(Request.SET.encode(key - 1, 0));
                if (key % FILLED_TOGETHER == 0) {
                    out.flush();
                    if (!Arrays.equals(socket.getInputStream().readNBytes(stored.length), stored)) {
                        throw new BenchFailure("The cache refuses keys, after " + key + " of them.");
                    }
                }
            }
        } catch (IOException e) {
            throw new BenchFailure("The cache cannot be filled: " + e.getMessage(), e);
        }
    }

    @Override
    public String arrivals() {
        return kind == Kind.LARGE
                ? "Requests are scheduled at a fixed rate, and latency is measured from the scheduled time, which avoids coordinated omission."
                : Suite.super.arrivals();
    }

    @Override
    public Map<String, String> facts() {
        return Map.of(
                "keys",
                keys() + " with values of " + Request.VALUE_BYTES + " bytes",
                "shards",
                Integer.toString(shards),
                "clients",
                kind == Kind.LARGE
                        ? "50, who send " + RATE + " commands a second together"
                        : "50; with -16, each sends 16 commands together",
                "copies",
                kind == Kind.REPLICATED
                        ? "two, whose CPU time is included; clients connect to the primary; failover is measured from its kill to a read on another node"
                        : "none: one node next to one valkey-server"
                                + (kind == Kind.EVERYSEC
                                        ? ", both with an fsync every second and rewrites from 64 MiB"
                                        : " without persistence"));
    }
}
