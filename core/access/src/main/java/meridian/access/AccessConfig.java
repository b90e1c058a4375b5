package meridian.access;

import java.time.Duration;
import meridian.base.Limit;
import meridian.server.config.Description;
import meridian.server.config.Fields;
import meridian.server.config.Kinds;

/** This node's login settings. */
public record AccessConfig(
        Duration tokenTimeToLive,
        int tokensRememberedMax,
        int hashingThreads,
        int hashingWaitingMax,
        int failuresRememberedMax,
        Duration lockoutMax) {
    /** Five minutes is also etcd's token TTL. */
    public static final AccessConfig DEFAULT = Description.defaults(AccessConfig::read);

    /** The section {@code access}. */
    public static AccessConfig read(Fields fields) {
        return new AccessConfig(
                fields.value(
                        "token-time-to-live",
                        Kinds.PERIOD,
                        "5m",
                        "Idle timeout of a login token on this node; clients log in again automatically."),
                fields.value(
                        "tokens-remembered-max",
                        Kinds.COUNT,
                        "10000",
                        "Tokens whose last use the node tracks; for others it uses the issue time."),
                fields.value(
                        "hashing-threads",
                        Kinds.COUNT,
                        "2",
                        "Concurrent password checks, each using one processor and 19 MiB."),
                fields.value("hashing-waiting-max", Kinds.COUNT, "64", "Maximum queued password checks beyond those."),
                fields.value(
                        "failures-remembered-max",
                        Kinds.COUNT,
                        "10000",
                        "Pairs of user and address whose failed logins are counted."),
                fields.value(
                        "lockout-max",
                        Kinds.PERIOD,
                        "1m",
                        "Maximum lockout after failed logins of a user from an address; it starts at one second after the third failure and doubles."));
    }

    public Limit hashingWaiting() {
        return new Limit("access.hashing-waiting-max", hashingWaitingMax);
    }
}
