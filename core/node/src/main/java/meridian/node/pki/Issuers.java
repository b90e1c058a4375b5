package meridian.node.pki;

import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.List;
import java.util.function.Function;

/**
 * The CAs that issue the nodes' certificates, and those that a rotation adds or replaces.
 *
 * @param other the next CAs or the previous ones, depending on the phase; the current ones if there has never been a rotation
 */
record Issuers(Authorities current, Phase phase, Authorities other) {
    /** A phase begins only when all nodes have the files of the one before it. So no node presents what another does not trust. */
    enum Phase {
        /** Only the current CAs are trusted. */
        SETTLED,
        /** The next CAs are trusted too. */
        TRUSTING,
        /** The new CAs are the current ones, and the previous ones are still trusted. */
        REISSUING
    }

    Authorities newest() {
        return phase == Phase.TRUSTING ? other : current;
    }

    /** Returns the certificates of the trusted CAs for nodes or for clients, the current one first. */
    List<X509Certificate> trusted(Function<Authorities, Authority> kind) {
        X509Certificate first = kind.apply(current).certificate();
        return phase == Phase.SETTLED
                ? List.of(first)
                : List.of(first, kind.apply(other).certificate());
    }

    /** Returns what should be in one of a node's files. Certificates of other issuers are left alone. */
    List<X509Certificate> update(List<X509Certificate> file, Instant now) {
        return file.stream()
                .flatMap(each -> update(each, now).stream())
                .distinct()
                .toList();
    }

    private List<X509Certificate> update(X509Certificate old, Instant now) {
        for (Authority.Purpose purpose : Authority.Purpose.values()) {
            Function<Authorities, Authority> kind =
                    purpose == Authority.Purpose.NODE ? Authorities::nodes : Authorities::clients;
            boolean isOfOther = !other.equals(current) && kind.apply(other).hasIssued(old);
            if (old.getBasicConstraints() >= 0
                    && !other.equals(current)
                    && (isOfOther || kind.apply(current).hasIssued(old))) {
                return trusted(kind);
            }
            if (isOfOther && phase != Phase.TRUSTING) {
                return List.of(kind.apply(current).renew(old, purpose, now));
            }
        }
        return List.of(current.current(old, now));
    }
}
