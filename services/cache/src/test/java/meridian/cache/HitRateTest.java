package meridian.cache;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntUnaryOperator;
import meridian.base.Environment;
import meridian.cache.cli.RespClient;
import meridian.cache.engine.Eviction;
import meridian.testkit.SeededRandomness;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The hit rate, compared with Redis at the same key capacity. */
@Tag("conformance")
@Timeout(240)
class HitRateTest {
    private static final int REQUESTS = 120_000;
    private static final int TOGETHER = 100;
    private static final int MEMORY = 2 << 20;
    private static final String VALUE = "x".repeat(100);

    @TempDir
    @SuppressWarnings("NullAway.Init") // JUnit sets it.
    private Path folder;

    /** Access traces: the key for each request number, given how many keys fit. */
    private static Map<String, IntUnaryOperator> traces(int fitting) {
        Map<String, IntUnaryOperator> traces = new LinkedHashMap<>();
        traces.put("zipf", zipf(fitting * 10, new SeededRandomness(1)));
        IntUnaryOperator popular = zipf(fitting * 10, new SeededRandomness(2));
        // With periodic full scans.
        traces.put("scan", i -> i % (fitting * 4) < fitting * 2 ? fitting * 20 + i : popular.applyAsInt(i));
        traces.put("loop", i -> i % (fitting * 3 / 2));
        return traces;
    }

    /** Always the same. */
    private static IntUnaryOperator trace(int fitting, String name) {
        return Objects.requireNonNull(traces(fitting).get(name));
    }

    /** A Zipf distribution. */
    private static IntUnaryOperator zipf(int keys, SeededRandomness random) {
        TreeMap<Double, Integer> below = new TreeMap<>();
        double sum = 0;
        for (int key = 0; key < keys; key++) {
            sum += 1.0 / (key + 1);
            below.put(sum, key);
        }
        double all = sum;
        return _ ->
                below.ceilingEntry(random.nextInt(1 << 30) * all / (1 << 30)).getValue();
    }

    private static double hitRate(RespClient cache, IntUnaryOperator trace) {
        cache.request("flushall");
        int hits = 0;
        for (int i = 0; i < REQUESTS; i += TOGETHER) {
            List<String> requested = new ArrayList<>();
            for (int j = 0; j < TOGETHER; j++) {
                requested.add("key:%07d".formatted(trace.applyAsInt(i + j)));
                cache.send("get", requested.getLast());
            }
            List<String> missed = requested.stream()
                    .filter(_ -> cache.read().equals(RespClient.NOTHING))
                    .toList();
            hits += TOGETHER - missed.size();
            missed.forEach(key -> cache.send("set", key, VALUE));
            missed.forEach(_ -> cache.read());
        }
        return (double) hits / REQUESTS;
    }

    /** How many keys fit. */
    private static int fill(RespClient cache, int keys) {
        for (int i = 0; i < keys; i++) {
            cache.request("set", "key:%07d".formatted(i), VALUE);
        }
        return Integer.parseInt(cache.request("dbsize").toString().substring(1));
    }

    private static long used(RespClient redis) {
        return redis.request("info", "memory")
                .toString()
                .lines()
                .filter(line -> line.startsWith("used_memory:"))
                .mapToLong(line -> Long.parseLong(line.substring("used_memory:".length())))
                .findFirst()
                .orElseThrow();
    }

    @Test
    void the_hit_rate_does_not_depend_on_the_request_rate() {
        assertThat(loopHitRate(10)).isCloseTo(loopHitRate(0), within(0.02));
    }

    private static double loopHitRate(long millisPerRequest) {
        AtomicLong now = new AtomicLong(1_800_000_000_000L);
        Environment environment = Environment.ofMachine().with(now::get);
        try (CacheServer server = Caches.start(MEMORY, Eviction.ALLKEYS_LFU, 1, 1 << 20, environment);
                RespClient client = new RespClient(server.address().port())) {
            IntUnaryOperator loop = trace(fill(client, MEMORY / VALUE.length()), "loop");
            return hitRate(client, request -> {
                now.addAndGet(millisPerRequest);
                return loop.applyAsInt(request);
            });
        }
    }

    @Test
    void the_hit_rate_is_higher_than_that_of_redis() throws Exception {
        try (RedisServer server = RedisServer.start(folder);
                CacheServer local = Caches.start(MEMORY, Eviction.ALLKEYS_LFU, 1);
                RespClient redis = new RespClient(server.port());
                RespClient own = new RespClient(local.address().port())) {
            int fitting = fill(own, MEMORY / VALUE.length());
            redis.request("flushall");
            long before = used(redis);
            fill(redis, fitting);
            redis.request("config", "set", "maxmemory", Long.toString(used(redis)));
            System.out.printf("%d keys fit; in Redis each takes %d bytes%n", fitting, (used(redis) - before) / fitting);
            for (String name : traces(fitting).keySet()) {
                double rate = hitRate(own, trace(fitting, name));
                for (String policy : List.of("allkeys-lru", "allkeys-lfu")) {
                    redis.request("config", "set", "maxmemory-policy", policy);
                    double remote = hitRate(redis, trace(fitting, name));
                    System.out.printf("%s: %.3f, %s %.3f%n", name, rate, policy, remote);
                    assertThat(rate).as("%s, %s", name, policy).isGreaterThan(remote - 0.01);
                }
            }
        }
    }
}
