package meridian.edge.service;

import java.time.Duration;
import java.util.List;
import meridian.base.Address;
import meridian.server.config.Fields;
import meridian.server.config.Kinds;

/**
 * DNS resolver settings.
 *
 * @param servers the name servers; the system's if empty
 * @param refreshMin the minimum refresh interval regardless of TTL, and the retry delay
 * @param refreshMax the maximum refresh interval
 */
public record DnsConfig(List<Address> servers, Duration timeout, Duration refreshMin, Duration refreshMax) {
    public DnsConfig {
        servers = List.copyOf(servers);
        if (refreshMin.compareTo(refreshMax) > 0) {
            throw new IllegalArgumentException("refresh-min " + refreshMin.toMillis() + "ms exceeds refresh-max "
                    + refreshMax.toMillis() + "ms: lower the first or raise the second");
        }
    }

    public static DnsConfig read(Fields fields) {
        return new DnsConfig(
                fields.values("servers", Kinds.ADDRESS, "Name servers with their ports; the machine's own if absent."),
                fields.value("timeout", Kinds.DURATION, "2s", "Timeout of a DNS query."),
                fields.value("refresh-min", Kinds.DURATION, "1s", "The minimum interval between lookups of a name."),
                fields.value("refresh-max", Kinds.DURATION, "1m", "The maximum interval between lookups of a name."));
    }

    Duration refresh(long timeToLiveSeconds) {
        long seconds = Math.clamp(timeToLiveSeconds, refreshMin.toSeconds(), refreshMax.toSeconds());
        Duration refresh = Duration.ofSeconds(seconds);
        return refresh.compareTo(refreshMin) < 0 ? refreshMin : refresh;
    }
}
