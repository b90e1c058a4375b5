package meridian.edge.telemetry;

import meridian.component.Telemetry;
import meridian.edge.request.Request;
import meridian.server.trace.Tracer;
import org.jspecify.annotations.Nullable;

/** Request spans, following OpenTelemetry's semantic conventions. */
public final class RequestSpans {
    private static final int SERVER_ERROR = 500;

    private RequestSpans() {}

    /** Upstream services see this span as their parent. */
    public static Tracer.Span begin(Tracer tracer, Request request) {
        Tracer.Span span =
                tracer.begin(request.method().name(), request.headers().get(Tracer.TRACEPARENT));
        request.headers().set(Tracer.TRACEPARENT, span.traceparent());
        return span;
    }

    /** Begins a span for the application that has the service. Returns null if there is none, or if the request is not sampled. */
    public static Tracer.@Nullable Span begin(Telemetry telemetry, String service, Request request) {
        Tracer.Span span = telemetry.beginRequest(
                service, request.method().name(), request.headers().get(Tracer.TRACEPARENT));
        if (span != null) {
            request.headers().set(Tracer.TRACEPARENT, span.traceparent());
        }
        return span;
    }

    /** A path is content, so a residency may forbid it. */
    public static void addPath(Tracer.Span span, Request request) {
        span.with("url.path", request.path());
    }

    public static void end(Tracer.Span span, RequestEntry entry) {
        if (span.isSampled()) {
            span.with("http.request.method", entry.request().method().name())
                    .with("server.address", entry.request().host())
                    .with("http.response.status_code", entry.status())
                    .with("meridian.route", entry.route())
                    .with("meridian.service", entry.service())
                    .with("meridian.tries", entry.tries())
                    .end(entry.status() >= SERVER_ERROR);
        }
    }
}
