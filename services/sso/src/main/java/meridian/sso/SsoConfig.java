package meridian.sso;

import java.time.Duration;
import meridian.server.config.Fields;
import meridian.server.config.Kinds;

/** The section {@code sso}. */
public record SsoConfig(
        int usersMax,
        int sessionsMax,
        int sessionsPerUserMax,
        int loginsPerMinute,
        Duration timeout,
        Duration keysRefreshMin) {
    static SsoConfig read(Fields fields) {
        return new SsoConfig(
                fields.value(
                        "users-max",
                        Kinds.COUNT,
                        "1000",
                        "Users that logins may create. A login at a gateway's route creates none."),
                fields.value("sessions-max", Kinds.COUNT, "10000", "Sessions in the cluster."),
                fields.value(
                        "sessions-per-user-max",
                        Kinds.COUNT,
                        "20",
                        "Sessions of one person; a further login ends the oldest."),
                fields.value(
                        "logins-per-minute",
                        Kinds.COUNT,
                        "800",
                        "Steps of logins that this node sends to providers. One client address may use an eighth."),
                fields.value("timeout", Kinds.PERIOD, "10s", "Timeout of a request to a provider."),
                fields.value(
                        "keys-refresh-min",
                        Kinds.PERIOD,
                        "10s",
                        "Shortest time between two downloads of a provider's keys that tokens with unknown keys cause."));
    }
}
