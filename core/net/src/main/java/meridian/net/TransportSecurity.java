package meridian.net;

import meridian.base.Bytes;
import meridian.server.TlsFiles;

/** The way in which nodes authenticate each other. */
public sealed interface TransportSecurity {
    /**
     * Nodes present certificates from the cluster's CAs, which must be configured. A node's certificate must carry its node id as the
     * common name or as a DNS name, so that a client's or another node's certificate cannot impersonate it.
     */
    record Tls(TlsFiles files) implements TransportSecurity {}

    /** Nodes neither authenticate nor encrypt. This is for loopback only. */
    record PlainText() implements TransportSecurity {}

    /**
     * Nodes prove that they know a secret, and encrypt nothing. This is for loopback only, where it keeps other local users from
     * impersonating a node.
     */
    record SharedSecret(Bytes secret) implements TransportSecurity {
        private static final int BYTES_MIN = 16;

        public SharedSecret {
            if (secret.length() < BYTES_MIN) {
                throw new IllegalArgumentException("the secret of the cluster has " + secret.length()
                        + " bytes and can be guessed: create one of at least " + BYTES_MIN);
            }
        }

        /** Omits the secret. */
        @Override
        public String toString() {
            return "a secret";
        }
    }
}
