package meridian.node.pki;

import static meridian.server.Refusal.Code.INVALID;

import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import meridian.base.Bytes;
import meridian.server.Refusal;

/** The two CAs of a cluster. They are separate, so that a client cannot impersonate a node. */
public record Authorities(Authority nodes, Authority clients) {
    /** The form in which they are sent and stored. */
    public record Pem(String nodesCertificate, String nodesKey, String clientsCertificate, String clientsKey) {
        public Authorities parse() {
            try {
                return new Authorities(
                        Authority.parse(Bytes.utf8(nodesCertificate), Bytes.utf8(nodesKey)),
                        Authority.parse(Bytes.utf8(clientsCertificate), Bytes.utf8(clientsKey)));
            } catch (GeneralSecurityException e) {
                throw new Refusal(INVALID, "The authorities cannot be used: " + e.getMessage() + ".", e);
            }
        }

        /** Omits the keys. */
        @Override
        public String toString() {
            return "Authorities";
        }
    }

    public static Authorities create() {
        return create("");
    }

    /** @param suffix of their names */
    static Authorities create(String suffix) {
        return new Authorities(
                Authority.create("meridian nodes" + suffix), Authority.create("meridian clients" + suffix));
    }

    public Pem pem() {
        return new Pem(
                text(Authority.pem(nodes.certificate())),
                text(Authority.pem(nodes.key())),
                text(Authority.pem(clients.certificate())),
                text(Authority.pem(clients.key())));
    }

    private static String text(byte[] pem) {
        return Bytes.wrap(pem).toUtf8();
    }

    /** Returns whether a third of a certificate's life is left, or less. */
    static boolean isDue(X509Certificate certificate, Instant now) {
        Instant end = certificate.getNotAfter().toInstant();
        Duration life = Duration.between(certificate.getNotBefore().toInstant(), end);
        return !now.isBefore(end.minus(life.dividedBy(3)));
    }

    /**
     * Returns what should be in the place of a certificate in a node's files. That is the same one unless it is due, or is an older
     * certificate of one of these CAs. Those of other issuers are left alone.
     */
    X509Certificate current(X509Certificate old, Instant now) {
        for (Authority each : List.of(nodes, clients)) {
            if (each.certificate().getPublicKey().equals(old.getPublicKey())) {
                return each.certificate()
                                .getNotAfter()
                                .toInstant()
                                .isAfter(old.getNotAfter().toInstant())
                        ? each.certificate()
                        : old;
            }
        }
        // A clock that was ahead has issued a certificate that is not valid yet.
        if (!isDue(old, now) && !old.getNotBefore().toInstant().isAfter(now)) {
            return old;
        }
        if (nodes.hasIssued(old)) {
            return nodes.renew(old, Authority.Purpose.NODE, now);
        }
        return clients.hasIssued(old) ? clients.renew(old, Authority.Purpose.CLIENT, now) : old;
    }
}
