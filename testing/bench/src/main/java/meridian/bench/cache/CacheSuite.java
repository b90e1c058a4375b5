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
record CacheSuite(RedisProtocol redis, Kind kind) implements Suite {
    private static final Goal AS_CHEAP = new Goal.RatioAtMost(1.1);
    private static final Goal AS_FAST = new Goal.RatioAtLeast(1);
    private static final Goal NEARLY_AS_FAST = new Goal.RatioAtLeast(0.9);

    /** A third more for each of two. */
    private static final Goal CHEAP_REPLICAS = new Goal.RatioAtMost(1.67);

    private static final Goal NO_PAUSES = new Goal.ValueAtMost(2);
    private static final int TOGETHER = 16;
    private static final int FILLED_TOGETHER = 1000;

    /** About half of what one core serves without pipelining. */
    private static final int RATE = 40_000;

    enum Kind {
        /** One node next to Redis. */
        SMALL,
        /** The same with 4 GiB of entries. */
        LARGE,
        /** One node next to Redis, both with an append-only file. */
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
                        load(new Measure("get", CPU_MICROS, AS_CHEAP), false, 1, 0),
                        load(new Measure("set", CPU_MICROS, AS_CHEAP), true, 1, 0),
                        load(new Measure("get-16", OPERATIONS_PER_SECOND, AS_FAST), false, TOGETHER, 0),
                        load(new Measure("set-16", OPERATIONS_PER_SECOND, AS_FAST), true, TOGETHER, 0));
            case EVERYSEC ->
                List.of(
                        load(new Measure("set", OPERATIONS_PER_SECOND, NEARLY_AS_FAST), true, 1, 0),
                        load(new Measure("set-16", OPERATIONS_PER_SECOND, NEARLY_AS_FAST), true, TOGETHER, 0));
            case LARGE ->
                List.of(
                        load(new Measure("get", TAIL_MILLIS, NO_PAUSES), false, 1, RATE),
                        load(new Measure("set", TAIL_MILLIS, NO_PAUSES), true, 1, RATE));
            case REPLICATED, ALONE ->
                List.of(
                        load(new Measure("set", CPU_MICROS, CHEAP_REPLICAS), true, 1, 0),
                        load(new Measure("set-16", CPU_MICROS, CHEAP_REPLICAS), true, TOGETHER, 0));
        };
    }

    private Workload load(Measure measure, boolean writes, int pipeline, int rate) {
        return new CacheWorkload(measure, redis, keys(), writes, pipeline, rate);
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
                out.write(CacheWorkload.command(true, key - 1));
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
                "keys", keys() + " with values of " + CacheWorkload.VALUE_BYTES + " bytes",
                "clients",
                        kind == Kind.LARGE
                                ? "50, who send " + RATE + " commands a second together"
                                : "50; with -16, each sends 16 commands together",
                "copies",
                        kind == Kind.REPLICATED
                                ? "two, whose CPU time is included; clients connect to the primary; failover is measured from its kill to a read on another node"
                                : "none: one node next to one redis-server"
                                        + (kind == Kind.EVERYSEC
                                                ? ", both with an fsync every second and rewrites from 64 MiB"
                                                : " without persistence"));
    }
}
