package meridian.etcd;

import java.time.Duration;
import meridian.server.config.Description;
import meridian.server.config.Fields;
import meridian.server.config.Kinds;

/** Timeouts and intervals of the etcd protocol adapter. */
public record EtcdTimes(
        Duration requestMax,
        Duration pingIntervalMin,
        Duration progressInterval,
        Duration leaderCheckInterval,
        Duration leaderTimeout,
        Duration snapshotStallMax,
        Duration closeTimeout) {
    public static final EtcdTimes DEFAULT = Description.defaults(EtcdTimes::read);

    static EtcdTimes read(Fields fields) {
        return new EtcdTimes(
                fields.value("request-time-max", Kinds.PERIOD, "1m", "Timeout for receiving a complete request."),
                fields.value("ping-interval-min", Kinds.PERIOD, "5s", "Clients that ping more often are disconnected."),
                fields.value(
                        "progress-interval",
                        Kinds.PERIOD,
                        "10m",
                        "Interval of progress notifications for idle watches that request them."),
                fields.value(
                        "leader-check-interval",
                        Kinds.PERIOD,
                        "500ms",
                        "How often the node checks for a leader, for streams that require one."),
                fields.value(
                        "no-leader-timeout",
                        Kinds.PERIOD,
                        "3s",
                        "How long there may be no leader before those streams are closed."),
                fields.value(
                        "snapshot-stall-max",
                        Kinds.PERIOD,
                        "1m",
                        "Idle timeout for a client that downloads a snapshot."),
                fields.value("shutdown-timeout", Kinds.PERIOD, "2s", "Grace period for calls when the node stops."));
    }
}
