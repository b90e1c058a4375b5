package meridian.kafka.security;

import java.net.InetAddress;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The machines from which the ports for clients accept connections.
 *
 * @param addresses those of the cluster's machines
 */
public record AllowedClients(boolean isPublic, Set<String> addresses) {
    public static final AllowedClients ALL = new AllowedClients(true, Set.of());

    public static AllowedClients only(Set<InetAddress> machines) {
        return new AllowedClients(
                false, machines.stream().map(InetAddress::getHostAddress).collect(Collectors.toSet()));
    }

    public boolean contains(InetAddress client) {
        return isPublic || client.isLoopbackAddress() || addresses.contains(client.getHostAddress());
    }
}
