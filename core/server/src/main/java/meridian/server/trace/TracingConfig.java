package meridian.server.trace;

import java.net.URI;
import java.util.Map;
import java.util.Optional;
import meridian.base.Environment;
import meridian.server.config.Fields;
import meridian.server.config.Kind;

/**
 * The section {@code tracing}.
 *
 * @param endpoint of a collector; without one nothing is traced
 * @param sampleRatio of the requests that belong to no trace yet
 */
public record TracingConfig(Optional<URI> endpoint, double sampleRatio) {
    private static final String RATIO_DEFAULT = "0.01";

    public static TracingConfig read(Fields fields) {
        return new TracingConfig(
                fields.optional(
                        "endpoint",
                        Kind.of("a URL such as http://127.0.0.1:4318", "http://127.0.0.1:4318", TracingConfig::url),
                        "The OTLP/HTTP endpoint for spans, without `/v1/traces`. If unset, nothing is traced."),
                fields.value(
                        "sample-ratio",
                        Kind.of("a number from 0 to 1", RATIO_DEFAULT, TracingConfig::ratio),
                        RATIO_DEFAULT,
                        "The fraction of requests that start a trace. Those with a `traceparent` follow its sampling flag."));
    }

    /** From OpenTelemetry's standard variables, for a process without a node configuration. */
    public static TracingConfig of(Map<String, String> environment) {
        return new TracingConfig(
                Optional.ofNullable(environment.get("OTEL_EXPORTER_OTLP_ENDPOINT"))
                        .filter(text -> !text.isEmpty())
                        .map(TracingConfig::url),
                ratio(environment.getOrDefault("OTEL_TRACES_SAMPLER_ARG", RATIO_DEFAULT)));
    }

    private static URI url(String text) {
        if (!text.matches("https?://.+")) {
            throw new IllegalArgumentException(text + " is not an HTTP URL");
        }
        return URI.create(text.replaceFirst("/$", ""));
    }

    private static double ratio(String text) {
        double ratio = Double.parseDouble(text);
        if (!(ratio >= 0 && ratio <= 1)) {
            throw new IllegalArgumentException(text + " is not from 0 to 1");
        }
        return ratio;
    }

    /** @param resource the OpenTelemetry resource attributes */
    public Optional<Tracer> open(Map<String, String> resource, Environment ports) {
        return endpoint.map(collector -> new OpenTelemetryTracer(collector, sampleRatio, resource, ports));
    }
}
