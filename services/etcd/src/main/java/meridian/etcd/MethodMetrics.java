package meridian.etcd;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import java.time.Duration;
import java.util.Arrays;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongConsumer;
import java.util.stream.Collectors;

/** The metrics of one method. */
record MethodMetrics(
        String name,
        MeterRegistry registry,
        Counter started,
        Map<String, Counter> handled,
        Map<String, LongConsumer> endings) {
    private static final Duration[] BUCKETS = {
        Duration.ofNanos(250_000),
        Duration.ofNanos(500_000),
        Duration.ofMillis(1),
        Duration.ofMillis(2),
        Duration.ofMillis(5),
        Duration.ofMillis(10),
        Duration.ofMillis(25),
        Duration.ofMillis(50),
        Duration.ofMillis(100),
        Duration.ofMillis(250),
        Duration.ofMillis(500),
        Duration.ofSeconds(1),
        Duration.ofMillis(2_500),
        Duration.ofSeconds(5),
        Duration.ofSeconds(10)
    };

    /** As named by the Go library that the metrics come from. */
    private static final Map<String, String> STREAMS = Map.of(
            "etcdserverpb.Watch/Watch", "bidi_stream",
            "etcdserverpb.Lease/LeaseKeepAlive", "bidi_stream",
            "etcdserverpb.Maintenance/Snapshot", "server_stream",
            "v3electionpb.Election/Observe", "server_stream");

    static MethodMetrics of(String name, MeterRegistry registry) {
        Counter started = call("grpc.server.started", "Started calls", name).register(registry);
        return new MethodMetrics(name, registry, started, new ConcurrentHashMap<>(), new ConcurrentHashMap<>());
    }

    private static Counter.Builder call(String name, String help, String method) {
        int slash = method.indexOf('/');
        return Counter.builder(name)
                .description(help)
                .tag("grpc_service", method.substring(0, Math.max(0, slash)))
                .tag("grpc_method", method.substring(slash + 1))
                .tag("grpc_type", STREAMS.getOrDefault(method, "unary"));
    }

    void ended(String code, long nanos) {
        handled.computeIfAbsent(code, this::handled).increment();
        endings.computeIfAbsent(code, this::ending).accept(nanos);
    }

    /** Records the latency of a call that ended with this code. Stream duration is up to the client. */
    private LongConsumer ending(String code) {
        if (STREAMS.containsKey(name)) {
            Counter counter = counter(code);
            return _ -> counter.increment();
        }
        Timer timer = timer(code);
        return nanos -> timer.record(nanos, TimeUnit.NANOSECONDS);
    }

    private Counter handled(String code) {
        return call("grpc.server.handled", "Completed calls", name)
                .tag("grpc_code", codeInGo(code))
                .register(registry);
    }

    private Counter counter(String code) {
        return Counter.builder("meridian.client.streams")
                .description("Completed client streams, by method and gRPC status")
                .tags("method", name, "code", code)
                .register(registry);
    }

    private Timer timer(String code) {
        return Timer.builder("meridian.client.requests")
                .description("Client requests and their latency, by method and gRPC status")
                .tags("method", name, "code", code)
                .serviceLevelObjectives(BUCKETS)
                .register(registry);
    }

    /** {@code NOT_FOUND} is {@code NotFound} there, and {@code CANCELLED} has one L less. */
    static String codeInGo(String code) {
        return switch (code) {
            case "OK" -> code;
            case "CANCELLED" -> "Canceled";
            default ->
                Arrays.stream(code.split("_"))
                        .map(word -> word.charAt(0) + word.substring(1).toLowerCase(Locale.ROOT))
                        .collect(Collectors.joining());
        };
    }
}
