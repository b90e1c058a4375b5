package meridian.registry.catalog;

import com.fasterxml.jackson.annotation.JsonTypeInfo;
import java.util.List;
import java.util.Map;
import meridian.base.Address;

/** The types of checks. */
@JsonTypeInfo(use = JsonTypeInfo.Id.SIMPLE_NAME)
public sealed interface Probe {
    /** Returns its name in Consul's API. */
    default String type() {
        return Keyspace.fold(getClass().getSimpleName());
    }

    /** A check for which a node connects to an address. */
    sealed interface Connecting extends Probe {
        Address target();
    }

    /** @param serverName empty for the target's host */
    record Tls(boolean enabled, boolean skipVerify, String serverName) {}

    record Http(
            Address target,
            Tls tls,
            String url,
            String method,
            Map<String, List<String>> headers,
            String body,
            boolean redirects)
            implements Connecting {}

    record Grpc(Address target, Tls tls, String service) implements Connecting {}

    record Tcp(Address target) implements Connecting {}

    record Udp(Address target) implements Connecting {}

    record Script(List<String> arguments) implements Probe {}

    /** The application reports its status. */
    record Ttl() implements Probe {}

    /** @param of an instance; with an empty ID, its node */
    record Alias(Ref of) implements Probe {}

    /** A check that keeps the status with which it was registered. */
    record Manual(String type) implements Probe {}
}
