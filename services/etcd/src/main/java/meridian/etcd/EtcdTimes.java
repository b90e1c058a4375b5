package meridian.etcd;

import java.time.Duration;
import meridian.server.config.Description;
import meridian.server.config.Fields;
import meridian.server.config.Kinds;

/** How long things take or may take. */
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
                fields.value(
                        "request-time-max", Kinds.PERIOD, "1m", "How long a request may take until it is complete."),
                fields.value("ping-interval-min", Kinds.PERIOD, "5s", "Clients that ping more often are disconnected."),
                fields.value(
                        "progress-interval",
                        Kinds.PERIOD,
                        "10m",
                        "How often a quiet watch that asked for it is told how far it is."),
                fields.value(
                        "leader-check-interval",
                        Kinds.PERIOD,
                        "500ms",
                        "How often the node looks whether there is a leader, for streams that demand one."),
                fields.value(
                        "leader-patience",
                        Kinds.PERIOD,
                        "3s",
                        "How long there may be no leader before those streams are ended."),
                fields.value(
                        "snapshot-stall-max",
                        Kinds.PERIOD,
                        "1m",
                        "How long a client that fetches a snapshot may read nothing."),
                fields.value(
                        "closing-patience", Kinds.PERIOD, "2s", "How long calls may take to end when the node stops."));
    }
}
