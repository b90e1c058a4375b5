package meridian.node.pki;

import static meridian.server.Refusal.Code.INVALID;
import static meridian.server.Refusal.Code.PERMISSION_DENIED;
import static meridian.server.Refusal.Code.REFUSED;

import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import meridian.access.Caller;
import meridian.api.Denials;
import meridian.api.Endpoints;
import meridian.base.Bytes;
import meridian.cluster.JsonRow;
import meridian.component.NodeContext;
import meridian.server.Refusal;
import meridian.server.Trust;
import meridian.store.log.FeatureLevel;

/** The client certificates that the cluster has issued, and the keys that it has revoked. */
final class ClientCertificates {
    static final String PREFIX = "certificates/";

    private static final int ROWS_MAX = 10_000;

    private final NodeContext node;
    private final StoredAuthorities authorities;

    ClientCertificates(NodeContext node, StoredAuthorities authorities) {
        this.node = node;
        this.authorities = authorities;
    }

    private JsonRow<PkiApi.Issued> row(String key) {
        return new JsonRow<>(node.state(), PREFIX + key, PkiApi.Issued.class);
    }

    void register() {
        Endpoints root = node.api().forRoot();
        root.read(PkiApi.CERTIFICATES, (_, _) -> row("").below().values().toArray(PkiApi.Issued[]::new));
        root.audited(PkiApi.ISSUE, (request, wanted) -> {
            request.require(wanted.user(), Denials.ofOwner(request.user(), "issuing a certificate"));
            // Otherwise a stolen token could outlive its expiry, and its revocation.
            Refusal.unless(
                    !(request.caller() instanceof Caller.Token),
                    PERMISSION_DENIED,
                    "An API token cannot issue a certificate: add --user root, or run this on a node.");
            return issue(wanted);
        });
        root.audited(PkiApi.REVOKE_CERTIFICATE, (request, key) -> {
            request.require(key, Denials.ofOwner(request.user(), "revoking a certificate"));
            return revoke(key);
        });
    }

    private String issue(PkiApi.Signing wanted) {
        if (node.access().state().user(wanted.user()).isEmpty()) {
            throw Refusal.notFound("user", wanted.user());
        }
        X509Certificate issued = authorities
                .require()
                .newest()
                .clients()
                .certify(
                        Joins.publicKey(wanted.key()),
                        wanted.user(),
                        List.of(),
                        Authority.Purpose.CLIENT,
                        Authority.now());
        String key = Trust.keyOf(issued);
        Refusal.unless(!revoked().contains(key), REFUSED, "This key is revoked.");
        save(new PkiApi.Issued(
                key, wanted.user(), issued.getNotAfter().toInstant().toEpochMilli(), false));
        return Bytes.wrap(Authority.pem(issued)).toUtf8();
    }

    private boolean revoke(String key) {
        Refusal.unless(
                key.matches("[0-9a-f]{32}"), INVALID, "A key has 32 hexadecimal digits, as in `meridian cert list`.");
        Refusal.unless(
                node.group().featureLevel() >= FeatureLevel.UPKEEP,
                REFUSED,
                "Older nodes would ignore it: run `meridian upgrade finish` first.");
        PkiApi.Issued known = row(key).get().orElse(new PkiApi.Issued(key, "", 0, false));
        save(new PkiApi.Issued(key, known.user(), known.expiresMillis(), true));
        return true;
    }

    private void save(PkiApi.Issued certificate) {
        Map<String, PkiApi.Issued> all = row("").below();
        Refusal.unless(
                all.size() < ROWS_MAX || all.containsKey(certificate.key()),
                REFUSED,
                "The cluster keeps up to " + ROWS_MAX + " certificates: rotate its CAs.");
        node.state().update(txn -> row(certificate.key()).put(txn, certificate));
    }

    Set<String> revoked() {
        return row("").below().values().stream()
                .filter(PkiApi.Issued::revoked)
                .map(PkiApi.Issued::key)
                .collect(Collectors.toSet());
    }
}
