package meridian.server.trace;

import io.opentelemetry.api.common.Attributes;
import io.opentelemetry.api.common.AttributesBuilder;
import io.opentelemetry.api.trace.SpanContext;
import io.opentelemetry.api.trace.SpanKind;
import io.opentelemetry.api.trace.StatusCode;
import io.opentelemetry.api.trace.propagation.W3CTraceContextPropagator;
import io.opentelemetry.context.Context;
import io.opentelemetry.context.propagation.TextMapGetter;
import io.opentelemetry.exporter.otlp.http.trace.OtlpHttpSpanExporter;
import io.opentelemetry.sdk.resources.Resource;
import io.opentelemetry.sdk.trace.SdkTracerProvider;
import io.opentelemetry.sdk.trace.SpanLimits;
import io.opentelemetry.sdk.trace.export.BatchSpanProcessor;
import io.opentelemetry.sdk.trace.samplers.Sampler;
import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import meridian.base.Durations;
import meridian.base.Environment;
import org.jspecify.annotations.Nullable;

/** Exports spans in batches on its own thread. Spans are dropped if a slow collector fills the queue. */
final class OpenTelemetryTracer implements Tracer {
    private static final Duration BATCH = Duration.ofSeconds(1);
    private static final int QUEUED_MAX = 8192;
    private static final int ATTRIBUTE_LENGTH_MAX = 256;

    private static final TextMapGetter<String> HEADER = new TextMapGetter<>() {
        @Override
        @SuppressWarnings("deprecation") // Unused, but abstract.
        public Iterable<String> keys(String traceparent) {
            return List.of(TRACEPARENT);
        }

        @Override
        public @Nullable String get(@Nullable String traceparent, String key) {
            return key.equals(TRACEPARENT) ? traceparent : null;
        }
    };

    private final SdkTracerProvider provider;
    private final io.opentelemetry.api.trace.Tracer tracer;
    private final Environment ports;

    OpenTelemetryTracer(URI collector, double ratio, Map<String, String> resource, Environment ports) {
        AttributesBuilder attributes = Attributes.builder();
        resource.forEach(attributes::put);
        OtlpHttpSpanExporter exporter = OtlpHttpSpanExporter.builder()
                .setEndpoint(collector + "/v1/traces")
                .build();
        this.provider = SdkTracerProvider.builder()
                .setResource(Resource.create(attributes.build()))
                .setSampler(Sampler.parentBased(Sampler.traceIdRatioBased(ratio)))
                .setSpanLimits(SpanLimits.builder()
                        .setMaxAttributeValueLength(ATTRIBUTE_LENGTH_MAX)
                        .build())
                .addSpanProcessor(BatchSpanProcessor.builder(exporter)
                        .setScheduleDelay(BATCH)
                        .setMaxQueueSize(QUEUED_MAX)
                        .build())
                .build();
        this.tracer = provider.get("meridian");
        this.ports = ports;
    }

    @Override
    public Tracer.Span begin(String name, @Nullable String traceparent) {
        return new Begun(
                name.substring(0, Math.min(name.length(), ATTRIBUTE_LENGTH_MAX)),
                W3CTraceContextPropagator.getInstance().extract(Context.root(), traceparent, HEADER));
    }

    @Override
    public void close() {
        provider.shutdown().join(BATCH.toMillis(), TimeUnit.MILLISECONDS);
    }

    private final class Begun implements Tracer.Span {
        private final long begin = ports.ticker().nanos();
        private final long beginUnixNanos = ports.clock().unixNanos();
        private final io.opentelemetry.api.trace.Span span;

        Begun(String name, Context parent) {
            span = tracer.spanBuilder(name)
                    .setParent(parent)
                    .setSpanKind(SpanKind.SERVER)
                    .setStartTimestamp(at(begin))
                    .startSpan();
        }

        private Instant at(long nanos) {
            return Instant.EPOCH.plusNanos(beginUnixNanos + (nanos - begin));
        }

        @Override
        public String traceparent() {
            SpanContext own = span.getSpanContext();
            return String.join(
                    "-",
                    "00",
                    own.getTraceId(),
                    own.getSpanId(),
                    own.getTraceFlags().asHex());
        }

        @Override
        public boolean isSampled() {
            return span.isRecording();
        }

        @Override
        public Tracer.Span with(String attribute, String value) {
            span.setAttribute(attribute, value);
            return this;
        }

        @Override
        public Tracer.Span with(String attribute, long value) {
            span.setAttribute(attribute, value);
            return this;
        }

        @Override
        public void addSteps(String name, Durations steps) {
            for (Durations.Interval step : steps.endedSince(begin)) {
                tracer.spanBuilder(name)
                        .setParent(Context.root().with(span))
                        .setStartTimestamp(at(step.begin()))
                        .startSpan()
                        .end(at(step.end()));
            }
        }

        @Override
        public void end(boolean failed) {
            span.setStatus(failed ? StatusCode.ERROR : StatusCode.UNSET)
                    .end(at(ports.ticker().nanos()));
        }
    }
}
