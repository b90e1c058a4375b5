package meridian.edge.proxy;

import java.util.List;
import meridian.base.Network;
import meridian.server.config.Fields;
import meridian.server.config.Kind;
import meridian.server.config.Kinds;

/**
 * Settings for forwarded headers.
 *
 * @param trusted proxies in front of the gateway
 * @param style the headers sent to origins
 * @param requestId whether each request gets an id
 * @param trace whether a request without a trace starts one
 */
public record ForwardedHeadersConfig(List<Network> trusted, Style style, boolean requestId, boolean trace) {
    /** Which forwarded headers are sent. */
    public enum Style {
        /** X-Forwarded-For, -Proto and -Host. */
        X_FORWARDED,
        /** Forwarded (RFC 7239). */
        FORWARDED,
        BOTH,
        NONE
    }

    public ForwardedHeadersConfig {
        trusted = List.copyOf(trusted);
    }

    public static ForwardedHeadersConfig read(Fields fields) {
        return new ForwardedHeadersConfig(
                fields.values(
                        "trusted",
                        Kinds.NETWORK,
                        "Trusted proxies in front of this one, whose X-Forwarded-For is accepted."),
                fields.value(
                        "headers",
                        Kind.oneOf(Style.class),
                        "x-forwarded",
                        "The forwarded headers sent to endpoints: X-Forwarded-For, -Proto and -Host, Forwarded (RFC 7239), both or none."),
                fields.value("request-id", Kinds.YES_OR_NO, "true", "Gives each request an X-Request-Id."),
                fields.value(
                        "trace",
                        Kinds.YES_OR_NO,
                        "false",
                        "Starts a trace (W3C traceparent) for requests without one."));
    }
}
