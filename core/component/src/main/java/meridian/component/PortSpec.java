package meridian.component;

import meridian.base.Address;
import meridian.server.config.Fields;
import meridian.server.config.Kinds;

/**
 * A TCP port for a component's clients. {@code meridian up} and the test clusters assign it, and a test checks that the
 * Kubernetes manifests have it.
 *
 * @param key in the component's section of the configuration, whose key {@code tls} secures the port
 * @param count of consecutive ports
 * @param forClients how many of them are for clients. The others are for the nodes
 * @param clientCertificates whether the protocol's clients can present a certificate
 */
public record PortSpec(String key, int usual, int count, int forClients, boolean clientCertificates) {
    private static final String LISTEN = "listen";

    /** One port with the key {@code listen}. */
    public static PortSpec of(int usual, boolean clientCertificates) {
        return new PortSpec(LISTEN, usual, 1, 1, clientCertificates);
    }

    /**
     * A further port with the key {@code PROTOCOL-listen}, for TCP and UDP. Its protocol has neither TLS nor logins, so it
     * needs access rules of its own.
     */
    public static PortSpec auxiliary(String protocol, int usual) {
        return new PortSpec(protocol + "-" + LISTEN, usual, 1, 1, false);
    }

    public boolean isAuxiliary() {
        return !key.equals(LISTEN);
    }

    /** The protocol of an auxiliary port; otherwise the given name. */
    public String nameOr(String name) {
        return isAuxiliary() ? key.substring(0, key.lastIndexOf('-')) : name;
    }

    /** Reads its key, whose default is the usual port on loopback. */
    public Address read(Fields section, String meaning) {
        return section.value(key, Kinds.ADDRESS, "127.0.0.1:" + usual, meaning);
    }
}
