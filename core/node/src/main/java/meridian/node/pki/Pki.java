package meridian.node.pki;

import static meridian.server.Refusal.Code.REFUSED;

import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import meridian.base.Bytes;
import meridian.base.Disk;
import meridian.base.Formats;
import meridian.base.NodeId;
import meridian.base.Poll;
import meridian.cluster.Job;
import meridian.cluster.SystemState;
import meridian.component.ComponentStatus;
import meridian.component.NodeContext;
import meridian.component.Problem;
import meridian.component.Production;
import meridian.component.RunningComponent;
import meridian.node.NodeConfig;
import meridian.raft.Member;
import meridian.server.CertifiedKey;
import meridian.server.Json;
import meridian.server.Refusal;
import meridian.server.TlsFiles;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The node's part in the cluster's public key infrastructure: it renews its own certificates, and admits new machines. */
public final class Pki implements RunningComponent {
    public static final String NAME = "pki";

    private static final Logger LOG = LoggerFactory.getLogger(Pki.class);
    private static final Duration INTERVAL = Duration.ofMinutes(1);
    private static final Duration FIRST_START_RETRY = Duration.ofMillis(200);

    private final NodeContext node;
    private final NodeConfig config;
    private final Disk disk;
    private final StoredAuthorities authorities;
    private final JoinTokens tokens;
    private volatile boolean renews;
    private volatile List<Path> readOnly = List.of();
    private Runnable unwatch = () -> {};

    public Pki(NodeContext node, NodeConfig config) {
        this.node = node;
        this.config = config;
        this.disk = node.environment().disk();
        this.authorities = new StoredAuthorities(node.state());
        this.tokens = new JoinTokens(node.state(), node.environment().clock());
    }

    /** Call it before the components start. At the first start of a cluster it waits until the node leads. */
    public void start() throws InterruptedException {
        Optional<Path> keys = config.production().map(Production::keys);
        if (keys.isPresent()) {
            applyFirstStart(keys.get().resolve(KeyFolder.FIRST_START));
            Job members = node.jobs().every("members", INTERVAL, () -> saveMembers(keys.get()));
            node.cluster().onChange((_, _) -> members.trigger());
        }
        node.api().forRoot().audited(PkiApi.ADOPT, (_, given) -> adopt(given));
        node.api()
                .forAllUsers()
                .local(
                        PkiApi.AUTHORITY,
                        (_, _) -> Bytes.wrap(Authority.pem(ownAuthority())).toUtf8());
        new Joins(node, config, authorities, tokens).register();
        if (config.peer().port().tls().isPresent()) {
            Job renewal = node.jobs().every("renew", INTERVAL, this::renew);
            unwatch = node.state().watch(StoredAuthorities.KEY, renewal::trigger);
            node.jobs().onLeader("renew-authorities", Duration.ofDays(1), _ -> authorities.renew(Authority.now()));
        }
    }

    private void applyFirstStart(Path file) throws InterruptedException {
        Poll.indefinitely(FIRST_START_RETRY, () -> {
            try {
                if (disk.exists(file)) {
                    Json.decode(disk.read(file), FirstStart.class).apply(node, authorities, tokens);
                    renew();
                    disk.delete(file);
                    disk.forceFolder(file.resolveSibling(""));
                }
                return true;
            } catch (SystemState.Unavailable e) {
                LOG.info("Waiting to set up the cluster: {}", e.getMessage());
                return false;
            }
        });
    }

    private synchronized void renew() {
        Optional<Authorities> issuer = authorities.get();
        if (issuer.isPresent()) {
            readOnly = new Renewal(config, disk).run(issuer.get(), Authority.now());
        }
        renews = issuer.isPresent();
    }

    private void saveMembers(Path keys) {
        List<Member> members = node.store().status().members().started();
        NodeId self = config.node().id();
        // A node that is still joining does not know them yet.
        if (members.stream().anyMatch(each -> each.node().equals(self))) {
            Path file = keys.resolve(KeyFolder.MEMBERS);
            byte[] others = KeyFolder.encode(
                    members.stream().filter(each -> !each.node().equals(self)));
            if (!disk.exists(file) || !Arrays.equals(others, disk.read(file))) {
                disk.replace(file, others);
            }
        }
    }

    private boolean adopt(Authorities.Pem given) {
        Authorities parsed = given.parse();
        Refusal.unless(
                parsed.nodes()
                        .certificate()
                        .getPublicKey()
                        .equals(ownAuthority().getPublicKey()),
                REFUSED,
                "These are the CAs of another cluster: they have not issued the certificate of "
                        + config.node().id() + ".");
        authorities.add(parsed.pem());
        return true;
    }

    /** Returns the CA that has issued the node's certificate. */
    private X509Certificate ownAuthority() {
        TlsFiles tls = config.peer().port().tls().orElseThrow(() -> new Refusal(REFUSED, "This node has no peer.tls."));
        try {
            X509Certificate own = Authority.parse(disk.read(tls.certificate()));
            for (X509Certificate each : CertifiedKey.certificates(
                    Bytes.wrap(disk.read(tls.authorities().orElseThrow())))) {
                if (each.getSubjectX500Principal().equals(own.getIssuerX500Principal())) {
                    return each;
                }
            }
        } catch (GeneralSecurityException | UncheckedIOException e) {
            throw new Refusal(REFUSED, "The files of peer.tls cannot be read.", e);
        }
        throw new Refusal(REFUSED, "The issuer of this node's certificate is not in peer.tls.authorities.");
    }

    @Override
    public Optional<ComponentStatus> status() {
        if (!renews) {
            return Optional.empty();
        }
        ComponentStatus status = new ComponentStatus(ComponentStatus.State.READY, "renews its certificates");
        List<Path> stuck = config.certificateFiles().stream()
                .filter(file -> readOnly.contains(file) || !isReplaceable(file))
                .toList();
        if (!stuck.isEmpty()) {
            status = status.with(
                    Problem.warning(
                            config.node().id() + " cannot renew its certificates",
                            "It cannot replace "
                                    + Formats.list(
                                            stuck.stream().map(Path::toString).toList())
                                    + ". Move them to a folder that it may write, and leave links: see the guide on security."));
        }
        return Optional.of(status);
    }

    /** The operator should learn of it now, and not in the months before the certificate expires. */
    private boolean isReplaceable(Path file) {
        return !disk.exists(file)
                || disk.withoutLinks(file).resolveSibling("").toFile().canWrite();
    }

    @Override
    public void close() {
        unwatch.run();
    }
}
