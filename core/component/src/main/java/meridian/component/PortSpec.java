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
 * @param clientCertificates whether the protocol's clients can present a certificate
 */
public record PortSpec(String key, int usual, int count, boolean clientCertificates) {
    /** One port with the key {@code listen}. */
    public static PortSpec of(int usual, boolean clientCertificates) {
        return new PortSpec("listen", usual, 1, clientCertificates);
    }

    /** Reads its key, whose default is the usual port on loopback. */
    public Address read(Fields section, String meaning) {
        return section.value(key, Kinds.ADDRESS, "127.0.0.1:" + usual, meaning);
    }
}
