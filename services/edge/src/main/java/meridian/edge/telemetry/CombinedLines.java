package meridian.edge.telemetry;

import io.netty.handler.codec.http.HttpHeaderNames;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import meridian.base.JsonText;
import meridian.base.LineLog;
import meridian.edge.request.Client;
import meridian.edge.request.Request;

/** The combined log format of web servers, followed by service, endpoint and milliseconds. */
final class CombinedLines implements LineLog.Format<AccessLog.Taken> {
    private static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("dd/MMM/yyyy:HH:mm:ss Z", Locale.ROOT).withZone(ZoneOffset.UTC);

    @Override
    public void append(StringBuilder lines, AccessLog.Taken taken) {
        switch (taken.entry()) {
            case RequestEntry entry -> append(lines, taken, entry);
            case RelayEntry entry -> append(lines, taken, entry.client(), "CONNECT " + entry.route(), "", "");
        }
    }

    private static void append(StringBuilder lines, AccessLog.Taken taken, RequestEntry entry) {
        Request request = entry.request();
        append(
                lines,
                taken,
                request.client(),
                request.method() + " " + request.message().uri() + " "
                        + request.message().protocolVersion(),
                request.headers().get(HttpHeaderNames.REFERER, ""),
                request.headers().get(HttpHeaderNames.USER_AGENT, ""));
    }

    private static void append(
            StringBuilder lines, AccessLog.Taken taken, Client client, String what, String referer, String agent) {
        Entry entry = taken.entry();
        lines.append(client.address().getAddress().getHostAddress())
                .append(" - - [")
                .append(TIME.format(Instant.ofEpochMilli(taken.unixMillis())))
                .append("] ");
        JsonText.append(lines, what);
        lines.append(' ')
                .append(entry.status())
                .append(' ')
                .append(entry.bytesOut())
                .append(' ');
        JsonText.append(lines, referer);
        lines.append(' ');
        JsonText.append(lines, agent);
        lines.append(' ').append(entry.service().isEmpty() ? "-" : entry.service());
        lines.append(' ')
                .append(
                        entry.endpoint() == null
                                ? "-"
                                : entry.endpoint().place().address());
        lines.append(' ')
                .append(TimeUnit.NANOSECONDS.toMillis(entry.endedNanos()))
                .append('\n');
    }

    @Override
    public void appendLost(StringBuilder lines, long missing) {
        lines.append("# ").append(missing).append(" requests were dropped from the log because the queue was full\n");
    }
}
