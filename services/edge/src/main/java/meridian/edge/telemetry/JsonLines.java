package meridian.edge.telemetry;

import io.netty.handler.codec.http.HttpHeaderNames;
import java.time.Instant;
import java.util.Locale;
import meridian.base.JsonText;
import meridian.base.LineLog;
import meridian.edge.balance.Endpoint;
import meridian.edge.request.Client;
import meridian.edge.request.Request;
import meridian.server.config.Kind;

/** One JSON object per line. Relayed connections omit the request-only fields. */
final class JsonLines implements LineLog.Format<AccessLog.Taken> {
    private static final double NANOS_PER_MILLI = 1_000_000;

    @Override
    public void append(StringBuilder lines, AccessLog.Taken taken) {
        lines.append('{');
        text(lines, "time", Instant.ofEpochMilli(taken.unixMillis()).toString());
        switch (taken.entry()) {
            case RequestEntry entry -> begin(lines, entry);
            case RelayEntry entry -> begin(lines, entry.client(), entry.route());
        }
        end(lines, taken.entry());
    }

    private static void begin(StringBuilder lines, RequestEntry entry) {
        Request request = entry.request();
        begin(lines, request.client(), request.listener());
        text(lines, "method", request.method().name());
        text(lines, "host", request.host());
        text(lines, "uri", request.message().uri());
        text(lines, "route", entry.route());
        text(lines, "requestId", request.headers().get("x-request-id", ""));
        text(lines, "userAgent", request.headers().get(HttpHeaderNames.USER_AGENT, ""));
        if (entry.cache() != CacheResult.NONE) {
            text(lines, "cache", Kind.written(entry.cache()));
        }
        lines.append("\"tries\":").append(entry.tries()).append(',');
        lines.append("\"answeredMillis\":")
                .append(entry.respondedNanos() / NANOS_PER_MILLI)
                .append(',');
    }

    private static void begin(StringBuilder lines, Client client, String listener) {
        text(lines, "client", client.address().getAddress().getHostAddress());
        text(lines, "listener", listener);
    }

    private static void end(StringBuilder lines, Entry entry) {
        Endpoint endpoint = entry.endpoint();
        text(lines, "service", entry.service());
        text(
                lines,
                "endpoint",
                endpoint == null ? "" : endpoint.place().address().toString());
        text(lines, "result", entry.result().name().toLowerCase(Locale.ROOT).replace('_', '-'));
        lines.append("\"status\":").append(entry.status());
        lines.append(",\"bytesIn\":").append(entry.bytesIn());
        lines.append(",\"bytesOut\":").append(entry.bytesOut());
        lines.append(",\"endedMillis\":")
                .append(entry.endedNanos() / NANOS_PER_MILLI)
                .append("}\n");
    }

    private static void text(StringBuilder lines, String name, String value) {
        lines.append('"').append(name).append("\":");
        JsonText.append(lines, value);
        lines.append(',');
    }

    @Override
    public void appendLost(StringBuilder lines, long missing) {
        lines.append("{\"lost\":").append(missing).append("}\n");
    }
}
