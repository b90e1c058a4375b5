package meridian.telemetry.ingest;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.time.Duration;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import meridian.base.Environment;
import meridian.base.Rate;
import meridian.base.RateLimiter;
import meridian.server.trace.Tracer;
import meridian.telemetry.api.Attributes;
import meridian.telemetry.api.Payload;
import meridian.telemetry.spec.Tenants;
import org.jspecify.annotations.Nullable;

/**
 * Records the gateway's requests to the services of applications. Beyond a rate it skips requests, and the next span stands for them too.
 * So the number of requests stays exact, while errors and latencies come from a sample.
 */
public final class GatewaySpans {
    private static final Pattern TRACEPARENT =
            Pattern.compile("00-((?!0{32})[0-9a-f]{32})-((?!0{16})[0-9a-f]{16})-([0-9a-f]{2})");
    private static final Pattern METHODS = Pattern.compile("GET|HEAD|POST|PUT|PATCH|DELETE|OPTIONS");
    private static final int ATTRIBUTE_LENGTH_MAX = 256;
    private static final int OTLP_SERVER = 2;
    private static final int OTLP_ERROR = 2;

    private final LocalRecords records;
    private final Tenants tenants;
    private final Environment machine;
    private final int perSecond;

    /** The keys are the services in the gateway's configuration. */
    private final Map<String, Optional<Sampler>> samplers = new ConcurrentHashMap<>();

    private record Sampler(String application, String service, RateLimiter limiter, AtomicLong skipped) {}

    public GatewaySpans(LocalRecords records, Tenants tenants, Environment machine, int perSecond) {
        this.records = records;
        this.tenants = tenants;
        this.machine = machine;
        this.perSecond = perSecond;
        tenants.onChange(samplers::clear);
    }

    /** See {@link Telemetry#beginRequest}. */
    public Tracer.@Nullable Span begin(String service, String method, @Nullable String traceparent) {
        Sampler sampler = perSecond == 0
                ? null
                : samplers.computeIfAbsent(service, this::samplerOf).orElse(null);
        if (sampler == null || !records.isEnabled()) {
            return null;
        }
        if (!sampler.limiter.allows(machine.ticker().nanos())) {
            sampler.skipped.incrementAndGet();
            return null;
        }
        return new RequestSpan(
                sampler,
                METHODS.matcher(method).matches() ? method : "HTTP",
                TRACEPARENT.matcher(Objects.toString(traceparent, "")));
    }

    private Optional<Sampler> samplerOf(String service) {
        return tenants.ownerOfService(service)
                .map(application -> new Sampler(
                        application,
                        service.substring(application.length() + 1),
                        new RateLimiter(
                                new Rate(perSecond, Duration.ofSeconds(1), perSecond),
                                machine.ticker().nanos()),
                        new AtomicLong()));
    }

    private String randomId() {
        return HexFormat.of().toHexDigits(machine.randomness().nextLong());
    }

    private final class RequestSpan implements Tracer.Span {
        private final long begun = machine.ticker().nanos();
        private final long begunUnixNanos = machine.clock().unixNanos();
        private final Map<String, Object> attributes = new HashMap<>();
        private final String id = randomId();
        private final Sampler sampler;
        private final String method;
        private final String trace;
        private final String parent;
        private final String flags;

        RequestSpan(Sampler sampler, String method, Matcher sent) {
            boolean hasParent = sent.matches();
            this.sampler = sampler;
            this.method = method;
            this.trace = hasParent ? sent.group(1) : randomId() + randomId();
            this.parent = hasParent ? sent.group(2) : "";
            this.flags = hasParent ? sent.group(3) : "01";
            attributes.put(Attributes.UPSTREAM, sampler.service);
            attributes.put(Attributes.WEIGHT, 1 + sampler.skipped.getAndSet(0));
            attributes.remove(Attributes.WEIGHT, 1L);
        }

        @Override
        public String traceparent() {
            return String.join("-", "00", trace, id, flags);
        }

        @Override
        public boolean isSampled() {
            return true;
        }

        @Override
        public Tracer.Span with(String attribute, String value) {
            attributes.put(attribute, value.substring(0, Math.min(value.length(), ATTRIBUTE_LENGTH_MAX)));
            return this;
        }

        @Override
        public Tracer.Span with(String attribute, long value) {
            attributes.put(attribute, value);
            return this;
        }

        @Override
        public void end(boolean failed) {
            ObjectNode span = LocalRecords.withAttributes(attributes)
                    .put("traceId", trace)
                    .put("spanId", id)
                    .put("parentSpanId", parent)
                    .put("name", method + " " + sampler.service)
                    .put("kind", OTLP_SERVER)
                    .put("startTimeUnixNano", Long.toString(begunUnixNanos))
                    .put(
                            "endTimeUnixNano",
                            Long.toString(begunUnixNanos + machine.ticker().nanos() - begun));
            span.putObject("status").put("code", failed ? OTLP_ERROR : 0);
            records.add(records.ofNode(sampler.application, "gateway"), Payload.Signal.TRACES, span);
        }
    }
}
