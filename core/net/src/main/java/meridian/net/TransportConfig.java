package meridian.net;

import meridian.base.Address;
import meridian.base.NodeId;

/**
 * The transport's configuration.
 *
 * @param cluster nodes of different clusters refuse each other
 * @param listen port 0 takes a free one
 * @param shapingAllowed whether links may be delayed or cut
 */
public record TransportConfig(
        NodeId self,
        String cluster,
        Address listen,
        TransportSecurity security,
        LinkLimits limits,
        boolean shapingAllowed) {
    private static final int CLUSTER_LENGTH_MAX = 128;

    public TransportConfig {
        if (cluster.isBlank() || cluster.length() > CLUSTER_LENGTH_MAX) {
            throw new IllegalArgumentException("the cluster's name '" + cluster + "' is not usable: give it 1 to "
                    + CLUSTER_LENGTH_MAX + " characters");
        }
        if (!(security instanceof TransportSecurity.Tls) && !listen.isLoopback()) {
            throw new IllegalArgumentException("net.listen is " + listen + ", which other machines can reach, and there"
                    + " is no TLS: configure a certificate, a key and the authorities, or listen on 127.0.0.1");
        }
    }

    /** No shaping, the usual limits. */
    public static TransportConfig of(NodeId self, String cluster, Address listen, TransportSecurity security) {
        return new TransportConfig(self, cluster, listen, security, LinkLimits.DEFAULT, false);
    }
}
