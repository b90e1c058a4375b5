package meridian.etcd.http;

import java.time.Duration;
import meridian.server.config.Description;
import meridian.server.config.Fields;
import meridian.server.config.Kinds;

/** Limits of an HTTP/1.1 connection. */
public record HttpLimits(int waiting, Duration idleMax) {
    public static final HttpLimits DEFAULT = Description.defaults(HttpLimits::read);

    public static HttpLimits read(Fields fields) {
        return new HttpLimits(
                fields.value(
                        "http-waiting-max",
                        Kinds.COUNT,
                        "16",
                        "Maximum pipelined requests queued on an HTTP/1.1 connection."),
                fields.value(
                        "http-idle-max",
                        Kinds.PERIOD,
                        "1m",
                        "Idle timeout of such a connection, and of any connection before its first bytes."));
    }
}
