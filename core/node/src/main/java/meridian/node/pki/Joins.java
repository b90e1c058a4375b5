package meridian.node.pki;

import static meridian.server.Refusal.Code.BUSY;
import static meridian.server.Refusal.Code.INVALID;
import static meridian.server.Refusal.Code.REFUSED;

import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PublicKey;
import java.security.spec.X509EncodedKeySpec;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import meridian.api.Endpoints;
import meridian.api.Request;
import meridian.api.StoreReplies;
import meridian.base.Address;
import meridian.base.Bytes;
import meridian.base.Disk;
import meridian.base.NodeId;
import meridian.component.NodeContext;
import meridian.component.Production;
import meridian.node.NodeConfig;
import meridian.raft.Member;
import meridian.raft.UnstartedMember;
import meridian.server.Refusal;
import meridian.store.Store;

/** Admits the machines that have a join token. Such a machine gets the master key, and as a member all data. */
record Joins(NodeContext node, NodeConfig config, StoredAuthorities authorities, JoinTokens tokens) {
    private static final Duration TOKEN_LIFE_MAX = Duration.ofDays(3650);
    private static final int NAMES_MAX = 100;

    void register() {
        Endpoints root = node.api().forRoot();
        root.audited(PkiApi.INVITE, (_, wanted) -> invite(wanted.ttlSeconds()));
        root.audited(PkiApi.REVOKE, (_, _) -> {
            tokens.revokeAll();
            return true;
        });
        Endpoints all = node.api().forAllUsers();
        all.write(PkiApi.SETTINGS, "Members/read-settings", (request, given) -> {
            requireToken(request, given.secret());
            return new Endpoints.Write<>("", config::text);
        });
        all.write(PkiApi.JOIN, "Members/join", (request, joiner) -> {
            requireToken(request, joiner.secret());
            NodeId id = Refusal.unlessValid("id", () -> new NodeId(joiner.id()));
            Address peer = Refusal.unlessValid("peer address", () -> Address.parse(joiner.peer()));
            return new Endpoints.Write<>(id + " at " + peer, () -> admit(id, peer, joiner));
        });
    }

    private String invite(long seconds) {
        Refusal.unless(
                seconds > 0 && seconds <= TOKEN_LIFE_MAX.toSeconds(),
                INVALID,
                "A join token is valid for between a second and ten years.");
        JoinToken token = JoinToken.create(
                new Address(production().host(), config.client().listen().port()),
                issuer().nodes().certificate(),
                node.environment().randomness());
        tokens.add(token.secret(), Duration.ofSeconds(seconds));
        return token.text();
    }

    private Production production() {
        return config.production()
                .orElseThrow(
                        () -> new Refusal(
                                REFUSED,
                                "This node was not set up by `meridian init` or `join`: use `meridian member invite ID --pki DIR`."));
    }

    private Authorities issuer() {
        Issuers issuers = authorities.require();
        Refusal.unless(
                issuers.phase() != Issuers.Phase.REISSUING,
                BUSY,
                "The cluster is changing its CAs: finish that with `meridian cert rotate --finish`.");
        return issuers.current();
    }

    private void requireToken(Request request, String secret) {
        if (!tokens.isValid(secret)) {
            request.require(
                    "",
                    Optional.of(
                            "The join token is wrong, expired or revoked. Create one with `meridian member invite`."));
        }
    }

    /** Repeating it does no harm until the new node has started. */
    private PkiApi.Admission admit(NodeId id, Address peer, PkiApi.Joiner joiner) {
        Refusal.unless(
                joiner.names().size() <= NAMES_MAX && joiner.names().stream().allMatch(Authority::isHost),
                INVALID,
                "A certificate has up to " + NAMES_MAX + " names, each a host name or an address.");
        Store.Members members = node.store().status().members();
        for (Member member : members.started()) {
            Refusal.unless(
                    !member.node().equals(id) && !member.peer().equals(peer),
                    REFUSED,
                    "%s at %s is a member already. Give this machine another --id or --host, or if it replaces that one, first run `meridian member remove %1$s --now`."
                            .formatted(member.node(), member.peer()));
        }
        Map<String, String> files = KeyFolder.certificates(
                issuer(), id.name(), joiner.names(), publicKey(joiner.nodeKey()), publicKey(joiner.rootKey()));
        files.put(
                KeyFolder.MEMBERS,
                Bytes.wrap(KeyFolder.encode(members.started().stream())).toUtf8());
        Disk disk = node.environment().disk();
        for (String name : List.of(KeyFolder.MASTER_KEY, KeyFolder.KEYRING)) {
            Path file = production().keys().resolve(name);
            if (disk.exists(file)) {
                files.put(name, Bytes.wrap(disk.read(file)).toUtf8());
            }
        }
        if (!members.has(peer)) {
            StoreReplies.await(node.store().addMember(new UnstartedMember(peer, false)));
        }
        return new PkiApi.Admission(files);
    }

    static PublicKey publicKey(Bytes encoded) {
        try {
            return KeyFactory.getInstance("EC").generatePublic(new X509EncodedKeySpec(encoded.array()));
        } catch (GeneralSecurityException e) {
            throw new Refusal(INVALID, "A public key is invalid.", e);
        }
    }
}
