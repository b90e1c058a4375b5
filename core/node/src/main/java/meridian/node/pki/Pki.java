package meridian.node.pki;

import static meridian.server.Refusal.Code.REFUSED;

import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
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
    /** A port and then a child process each notice a changed file within two seconds. */
    private static final Duration RELOAD = Duration.ofSeconds(5);

    private final ClientCertificates certificates;
    private List<String> writtenKeys = List.of();
    private long writtenNanos;
    private volatile boolean renews;
    private volatile boolean rotates;
    private volatile List<Path> readOnly = List.of();
    private Runnable unwatch = () -> {};

    public Pki(NodeContext node, NodeConfig config) {
        this.node = node;
        this.config = config;
        this.disk = node.environment().disk();
        this.authorities = new StoredAuthorities(node.state());
        this.certificates = new ClientCertificates(node, authorities);
        this.tokens = new JoinTokens(node.state(), node.environment().clock());
    }

    /** Call it before the components start. At the first start of a cluster it waits until the node leads. */
    public void start(Supplier<Collection<RunningComponent>> components) throws InterruptedException {
        Optional<Path> keys = config.production().map(Production::keys);
        if (keys.isPresent()) {
            applyFirstStart(keys.get().resolve(KeyFolder.FIRST_START));
            Job members = node.jobs().every("members", INTERVAL, () -> saveMembers(keys.get()));
            node.cluster().onChange((_, _) -> members.trigger());
        }
        node.api().forRoot().audited(PkiApi.ADOPT, (_, given) -> adopt(given));
        node.api().forAllUsers().local(PkiApi.AUTHORITY, (_, _) -> trustedAuthorities());
        new Joins(node, config, authorities, tokens).register();
        certificates.register();
        new Rotations(node, authorities, tokens, this::loaded, components).register();
        if (!config.certificateFiles().isEmpty()) {
            Job renewal = node.jobs().every("renew", INTERVAL, this::renew);
            unwatch = node.state().watch("", renewal::trigger);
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
        Renewal renewal = new Renewal(config, disk);
        List<Path> failed = new ArrayList<>(renewal.writeRevoked(certificates.revoked()));
        Optional<Issuers> issuers = authorities.issuers();
        if (issuers.isPresent()) {
            failed.addAll(renewal.run(issuers.get(), Authority.now()));
            if (!Rotations.keysOf(issuers.get()).equals(writtenKeys)) {
                writtenKeys = Rotations.keysOf(issuers.get());
                writtenNanos = node.environment().ticker().nanos();
            }
            rotates = issuers.get().phase() != Issuers.Phase.SETTLED;
        }
        readOnly = failed;
        renews = issuers.isPresent();
    }

    private synchronized Rotations.Loaded loaded() {
        boolean isLoaded = node.environment().ticker().since(writtenNanos).compareTo(RELOAD) > 0;
        return new Rotations.Loaded(isLoaded ? writtenKeys : List.of(), !stuck().isEmpty());
    }

    /** Returns the CA of this node's certificate, followed by the other one of a rotation. */
    private String trustedAuthorities() {
        Stream<X509Certificate> others = authorities.issuers().stream()
                .filter(issuers -> issuers.phase() != Issuers.Phase.SETTLED)
                .flatMap(issuers -> issuers.trusted(Authorities::nodes).stream());
        return Stream.concat(Stream.of(ownAuthority()), others)
                .distinct()
                .map(each -> Bytes.wrap(Authority.pem(each)).toUtf8())
                .collect(Collectors.joining());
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
        if (!renews && readOnly.isEmpty()) {
            return Optional.empty();
        }
        ComponentStatus status = new ComponentStatus(
                ComponentStatus.State.READY, renews ? "renews its certificates" : "has revoked keys");
        if (rotates) {
            status = status.with(Problem.advice(
                    "The cluster trusts its old CAs and its new ones",
                    "End the rotation with `meridian cert rotate --finish`."));
        }
        List<Path> stuck = stuck();
        if (!stuck.isEmpty()) {
            status = status.with(
                    Problem.warning(
                            config.node().id() + " cannot renew or revoke certificates",
                            "It cannot replace "
                                    + Formats.list(
                                            stuck.stream().map(Path::toString).toList())
                                    + ". Move them to a folder that it may write, and leave links: see the guide on security."));
        }
        return Optional.of(status);
    }

    private List<Path> stuck() {
        return Stream.concat(
                        readOnly.stream(),
                        config.certificateFiles().stream().filter(file -> renews && !isReplaceable(file)))
                .distinct()
                .toList();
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
