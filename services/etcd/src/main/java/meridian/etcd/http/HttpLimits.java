package meridian.etcd.http;

import java.time.Duration;
import meridian.server.config.Description;
import meridian.server.config.Fields;
import meridian.server.config.Kinds;

/** What a connection that speaks HTTP/1.1 is granted. */
public record HttpLimits(int waiting, Duration idleMax) {
    public static final HttpLimits DEFAULT = Description.defaults(HttpLimits::read);

    public static HttpLimits read(Fields fields) {
        return new HttpLimits(
                fields.value(
                        "http-waiting-max",
                        Kinds.COUNT,
                        "16",
                        "Requests that a connection which speaks HTTP/1.1 may have waiting behind the one that is served."),
                fields.value(
                        "http-idle-max",
                        Kinds.PERIOD,
                        "1m",
                        "How long such a connection may be silent while nothing is served on it, and any connection before its"
                                + " first bytes."));
    }
}
