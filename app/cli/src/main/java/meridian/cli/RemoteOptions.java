package meridian.cli;

import com.fasterxml.jackson.databind.JsonNode;
import io.grpc.Channel;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.GrpcSslContexts;
import io.grpc.netty.NegotiationType;
import io.grpc.netty.NettyChannelBuilder;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSocketFactory;
import meridian.api.Api;
import meridian.base.Address;
import meridian.base.Bytes;
import meridian.base.Disk;
import meridian.cli.certificate.Certificates;
import meridian.cli.certificate.ClusterAuthority;
import meridian.cli.http2.SingleCalls;
import meridian.cli.local.ClusterOptions;
import meridian.cli.local.ClusterPlan;
import meridian.cli.local.Installation;
import meridian.cli.local.LocalCluster;
import meridian.cli.local.LocalNode;
import meridian.cli.local.OwnerSecret;
import meridian.command.ApiClient;
import meridian.command.ApiFailure;
import meridian.command.ClusterConnection;
import meridian.command.Failure;
import meridian.command.LocalNodes;
import meridian.command.PasswordSource;
import meridian.command.Remote;
import meridian.command.SavedLogin;
import meridian.command.Screen;
import meridian.component.NodeReport;
import meridian.server.Refusal;
import meridian.server.TlsFiles;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Connection options of client commands. */
final class RemoteOptions implements Remote {
    private static final Duration CONNECT_MAX = Duration.ofMillis(500);
    private static final int TIMEOUT_SECONDS = 10;
    private static final int MESSAGE_BYTES_MAX = 1 << 30;
    private static final String ENDPOINTS = Installation.ENDPOINTS;
    private static final Metadata.Key<String> OUTCOME =
            Metadata.Key.of("meridian-outcome", Metadata.ASCII_STRING_MARSHALLER);

    @Mixin
    private final ClusterOptions cluster;

    @Option(
            names = "--endpoints",
            paramLabel = "HOST:PORT",
            description = "Comma-separated endpoints; the first reachable one is used (default: " + ENDPOINTS
                    + ", or the current context, or the local cluster).")
    private @Nullable String endpoints;

    @Option(
            names = "--timeout",
            paramLabel = "SECONDS",
            description = "Request timeout (default: 10, and more for slow changes).")
    private @Nullable Integer givenTimeout;

    @Option(
            names = "--cacert",
            paramLabel = "FILE",
            description = "PEM file with the trusted CA certificates; enables TLS.")
    private @Nullable Path authorities;

    @Option(names = "--cert", paramLabel = "FILE", description = "PEM file with the client certificate.")
    private @Nullable Path certificate;

    @Option(names = "--key", paramLabel = "FILE", description = "PEM file with the certificate's private key.")
    private @Nullable Path key;

    @Option(
            names = "--user",
            paramLabel = "NAME",
            description = "User name. The password comes from " + PasswordSource.OWN
                    + " or a prompt. Without --user, a token in " + PasswordSource.TOKEN
                    + " or that of `meridian login` identifies the user.")
    private @Nullable String user;

    @Option(
            names = "--space",
            paramLabel = "NAME",
            description = "The space of the keys, leases and locks (default: default).")
    private @Nullable String space;

    private @Nullable String password;
    private @Nullable SSLSocketFactory sockets;
    private Bytes socketsCertificate = Bytes.EMPTY;
    private boolean isCertificateChecked;
    private final Installation installation;
    private final Screen screen;
    private final Disk disk;
    private final PasswordSource passwords;
    private final Function<String, Optional<String>> environment;
    private final Contexts contexts;

    RemoteOptions(
            Installation installation,
            Screen screen,
            Disk disk,
            PasswordSource passwords,
            Function<String, Optional<String>> environment,
            Contexts contexts) {
        this.cluster = new ClusterOptions(installation, disk);
        this.installation = installation;
        this.screen = screen;
        this.disk = disk;
        this.passwords = passwords;
        this.environment = environment;
        this.contexts = contexts;
    }

    private int timeoutSeconds() {
        return Objects.requireNonNullElse(givenTimeout, TIMEOUT_SECONDS);
    }

    /** The options that select local nodes. */
    ClusterOptions cluster() {
        return cluster;
    }

    @Override
    public Optional<String> user() {
        complete();
        return Optional.ofNullable(user);
    }

    /** Fills unset options from the environment, then from the current context. */
    private void complete() {
        if (endpoints == null && !cluster.isNamed()) {
            endpoints = environment
                    .apply(ENDPOINTS)
                    .filter(value -> !value.isEmpty())
                    .orElse(null);
            if (endpoints == null) {
                contexts.inUse().ifPresent(this::use);
            }
        }
    }

    private void use(Contexts.Context context) {
        endpoints = context.get("endpoints").orElse(null);
        user = user == null && (endpoints == null || savedLogin().isEmpty())
                ? context.get("user").orElse(null)
                : user;
        if (authorities == null) {
            authorities = context.get("cacert").map(Path::of).orElse(null);
            certificate = context.get("cert").map(Path::of).orElse(null);
            key = context.get("key").map(Path::of).orElse(null);
        }
    }

    void use(String nodes, Optional<ClientTls> tls) {
        endpoints = nodes;
        authorities = tls.map(ClientTls::authorities).orElse(null);
        certificate = tls.map(ClientTls::certificate).orElse(null);
        key = tls.map(ClientTls::key).orElse(null);
    }

    @Override
    public void addContext(String nodes, Optional<String> fingerprint) {
        List<Address> addresses = Stream.of(nodes.split(","))
                .map(each -> Refusal.unlessValid("host", () -> Address.parse(each, ClusterPlan.BASE_PORT_DEFAULT)))
                .toList();
        endpoints = addresses.stream().map(Address::toString).collect(Collectors.joining(","));
        String name = addresses.getFirst().host();
        Path file = contexts.file().resolveSibling("authorities").resolve(ApiClient.segment(name) + ".crt");
        ClusterAuthority.fetch(addresses.stream()
                        .filter(RemoteOptions::accepts)
                        .findFirst()
                        .orElse(addresses.getFirst()))
                .trust(file, fingerprint, screen, disk);
        ClientTls tls = new ClientTls(file, null, null);
        use(endpoints, Optional.of(tls));
        contexts.switchTo(name, endpoints, tls);
    }

    @Override
    public <T> T with(int attempt, Function<ClusterConnection, T> work) {
        return connect(attempt, (address, channel) -> work.apply(session(address, channel)));
    }

    @Override
    public Optional<String> token() {
        return user().map(name -> connect(
                        0,
                        (_, channel) -> new ClusterConnection(channel, Duration.ofSeconds(timeoutSeconds()))
                                .logIn(name, password(name))))
                .orElseGet(this::apiToken);
    }

    @Override
    public Optional<String> apiToken() {
        return activeLogin().map(SavedLogin::token).or(passwords::token);
    }

    @Override
    public Optional<SavedLogin> activeLogin() {
        boolean hasOtherToken = passwords
                .token()
                .filter(token -> environment
                        .apply(SavedLogin.VARIABLE)
                        .filter(id -> token.contains("_" + id + "_"))
                        .isEmpty())
                .isPresent();
        return hasOtherToken || user().isPresent() ? Optional.empty() : savedLogin();
    }

    @Override
    public Optional<SavedLogin> savedLogin() {
        return disk.exists(LoginFile.folder(contexts)) ? loginFile().read() : Optional.empty();
    }

    @Override
    public void saveLogin(Optional<SavedLogin> login) {
        login.ifPresentOrElse(loginFile()::write, loginFile()::delete);
    }

    private LoginFile loginFile() {
        complete();
        return LoginFile.of(
                contexts,
                endpoints != null
                        ? endpoints
                        : cluster.config()
                                .orElseGet(cluster::folder)
                                .toAbsolutePath()
                                .normalize()
                                .toString());
    }

    @Override
    public ApiClient anonymous() {
        complete();
        return anonymous(reachable(0));
    }

    private ApiClient anonymous(Address node) {
        return new ApiClient(node.toString(), tls().map(files -> () -> sockets(files)), Optional.empty());
    }

    @Override
    public Optional<String> ownerSecret() {
        complete();
        return ownerSecret(reachable(0));
    }

    private Optional<String> ownerSecret(Address node) {
        return OwnerSecret.find(node, cluster, disk);
    }

    private <T> T connect(int attempt, BiFunction<Address, Channel, T> work) {
        complete();
        Optional<ClientTls> tls = tls();
        Address address = reachable(attempt);
        AtomicReference<ManagedChannel> opened = new AtomicReference<>();
        Supplier<ManagedChannel> transport =
                () -> opened.updateAndGet(open -> open == null ? open(address, tls) : open);
        Channel channel = tls.isPresent() ? transport.get() : new SingleCalls(address, transport);
        try {
            return work.apply(address, channel);
        } catch (StatusRuntimeException e) {
            requireLoginValid(e.getStatus().getCode() != Status.Code.UNAUTHENTICATED);
            throw new Failure(explain(e, address.toString()), e);
        } catch (ApiFailure e) {
            requireLoginValid(!e.is(Refusal.Code.UNAUTHENTICATED));
            throw e;
        } finally {
            Optional.ofNullable(opened.get()).ifPresent(ManagedChannel::shutdownNow);
        }
    }

    private void requireLoginValid(boolean accepted) {
        if (!accepted && activeLogin().isPresent()) {
            throw new Failure("Your login has ended: run ./meridian login again, or ./meridian logout to forget it.");
        }
    }

    /** All requests of a command share the factory, which parses the files once and resumes TLS sessions. */
    private synchronized SSLSocketFactory sockets(ClientTls files) {
        try {
            // A rotation replaces the certificate while `cert rotate` waits for it.
            Path own = files.certificate();
            Bytes current = Bytes.wrap(own != null && disk.exists(own) ? disk.read(own) : new byte[0]);
            if (sockets == null || !current.equals(socketsCertificate)) {
                sockets = TlsFiles.clientSockets(files.authorities(), own, files.key());
                socketsCertificate = current;
            }
            return sockets;
        } catch (IllegalArgumentException | UncheckedIOException e) {
            throw new Failure("The certificates cannot be used: " + e.getMessage(), e);
        }
    }

    private ClusterConnection session(Address node, Channel channel) {

        ClusterConnection session = new ClusterConnection(
                channel, Duration.ofSeconds(timeoutSeconds()), givenTimeout != null, anonymous(node));
        if (space != null) {
            session = session.with("meridian-space", space);
        }
        Optional<String> login = user == null ? apiToken() : session.logIn(user, password(user));
        // While access control is off, a saved login proves nothing, and must not displace the owner's secret.
        if (activeLogin().isPresent()
                && ownerSecret(node).isPresent()
                && Api.CURRENT_USER.send(session.with(login.orElseThrow())).isEmpty()) {
            login = Optional.empty();
        }
        return login.or(() -> ownerSecret(node)).map(session::with).orElse(session);
    }

    @Override
    public synchronized String password(String name) {
        if (password == null) {
            password = passwords.own(name);
        }
        return password;
    }

    private String explain(StatusRuntimeException response, String endpoint) {
        String text = String.valueOf(response.getStatus().getDescription());
        return switch (response.getStatus().getCode()) {
            case DEADLINE_EXCEEDED ->
                endpoint + " did not respond within " + timeoutSeconds() + " s. " + ApiClient.MAY_HAVE_HAPPENED;
            case UNAVAILABLE ->
                endpoint + " cannot do this now: " + text
                        + (isNothingDone(response.getTrailers(), text) ? "" : ". " + ApiClient.MAY_HAVE_HAPPENED);
            case UNIMPLEMENTED -> endpoint + " cannot do this: " + text;
            default -> text + (isLoginMissing(text) ? " (log in with --user NAME, or with ./meridian login)" : "");
        };
    }

    /** Meridian nodes report this in a trailer; from etcd, every error response but one implies it. */
    private static boolean isNothingDone(@Nullable Metadata trailers, String text) {
        String outcome = trailers == null ? null : trailers.get(OUTCOME);
        return outcome == null
                ? text.startsWith("etcdserver: ") && !text.startsWith("etcdserver: request timed out")
                : outcome.equals("not-applied");
    }

    private boolean isLoginMissing(String text) {
        return user == null && text.equals("etcdserver: user name is empty");
    }

    /** The first node that accepts a connection: a request is only ever sent to one, so a write is never repeated. */
    private Address reachable(int attempt) {
        List<Address> candidates = new ArrayList<>(candidates());
        Collections.rotate(candidates, -attempt);
        return candidates.stream()
                .filter(RemoteOptions::accepts)
                .findFirst()
                .orElseThrow(() -> unreachable(candidates));
    }

    private static Failure unreachable(List<Address> candidates) {
        return new Failure("None of " + candidates
                + " can be reached. Start a cluster with ./meridian up, or name one with --endpoints.");
    }

    @Override
    public List<Address> reachableEndpoints() {
        complete();
        List<Address> reachable =
                candidates().stream().filter(RemoteOptions::accepts).toList();
        if (reachable.isEmpty()) {
            throw unreachable(candidates());
        }
        return reachable;
    }

    @Override
    public List<JsonNode> localStatuses() {
        complete();
        try {
            if (endpoints == null || namesLocalNodes()) {
                return statuses(STATUS_MAX).toList();
            }
            // No other node can answer for the named ones, so they get more time.
            return candidates().stream().allMatch(Address::isLoopback)
                    ? statuses(Duration.ofSeconds(TIMEOUT_SECONDS))
                            .filter(status -> candidates()
                                    .contains(parse(status.path("client").asText())
                                            .connectable()))
                            .toList()
                    : List.of();
        } catch (Failure _) {
            // There are no nodes here.
            return List.of();
        }
    }

    /** Whether the endpoints are exactly the running local nodes, as for a command that {@code dev} runs. */
    private boolean namesLocalNodes() {
        return LocalCluster.clientUrls(cluster.folder(), disk).stream()
                .map(url -> parse(url).connectable())
                .toList()
                .equals(candidates());
    }

    private Stream<JsonNode> statuses(Duration timeout) {
        return local().request("/status", timeout).values().stream().flatMap(Optional::stream);
    }

    private List<Address> candidates() {
        if (endpoints != null) {
            return Stream.of(endpoints.split(",")).map(RemoteOptions::parse).toList();
        }
        List<String> serving = cluster.config().isEmpty() ? LocalCluster.clientUrls(cluster.folder(), disk) : List.of();
        if (!serving.isEmpty()) {
            return serving.stream().map(RemoteOptions::parse).toList();
        }
        LocalCluster local = cluster.cluster();
        if (local.isEmpty() && !cluster.isNamed()) {
            return List.of(parse(installation.endpoint()));
        }
        List<Address> running = local.running().stream()
                .map(node -> node.client().connectable())
                .toList();
        if (running.isEmpty()) {
            // A listener on the default port belongs to another cluster and must not receive this request.
            throw new Failure("No node runs in " + local.folder() + ". Start it: ./meridian up" + cluster.asArguments()
                    + ", or name another cluster with --endpoints.");
        }
        return running;
    }

    static Address parse(String endpoint) {
        try {
            return Address.parse(endpoint.replaceFirst("^https?://", ""));
        } catch (IllegalArgumentException e) {
            throw new Failure("--endpoints: " + e.getMessage(), e);
        }
    }

    static boolean accepts(Address address) {
        try (Socket socket = new Socket()) {
            socket.connect(new InetSocketAddress(address.host(), address.port()), (int) CONNECT_MAX.toMillis());
            return true;
        } catch (IOException e) {
            return false;
        }
    }

    @Override
    public List<String> hosts() {
        complete();
        return endpoints == null
                ? List.of()
                : candidates().stream().map(Address::host).distinct().toList();
    }

    @Override
    public List<Address> listening(String component, int port) {
        List<Address> addresses = Remote.super.listening(component, port);
        if (addresses.stream().noneMatch(each -> each.isLoopback() || accepts(each))) {
            for (NodeReport.Port each : with(cluster -> NodeReport.PORTS.send(cluster))) {
                if (each.component().equals(component)
                        && Address.parse(each.listen()).isLoopback()) {
                    throw new Failure("The port of " + component
                            + " serves only the nodes' own machines. Run this on one of them, or open it with production.open or "
                            + component + ".listen.");
                }
            }
        }
        return addresses;
    }

    @Override
    public LocalNodes local() {
        return cluster;
    }

    /** TLS from the options, or root's certificate if the local cluster has one. */
    @Override
    public Optional<ClientTls> tls() {
        complete();
        if (authorities != null) {
            if (!isCertificateChecked) {
                isCertificateChecked = true;
                Certificates.requireValid(authorities, screen, disk);
                if (certificate != null) {
                    Certificates.requireValid(certificate, screen, disk);
                }
            }
            return Optional.of(new ClientTls(authorities, certificate, key));
        }
        Certificates own = Certificates.in(cluster.folder(), disk);
        boolean local = endpoints == null
                && own.exist()
                && cluster.cluster().running().stream().anyMatch(LocalNode::isSecure);
        String root = Certificates.clientFile(Certificates.ROOT);
        return local
                ? Optional.of(new ClientTls(own.nodesAuthority(), own.certificate(root), own.key(root)))
                : Optional.empty();
    }

    private ManagedChannel open(Address address, Optional<ClientTls> files) {
        NettyChannelBuilder builder = NettyChannelBuilder.forAddress(
                        new InetSocketAddress(address.host(), address.port()))
                .maxInboundMessageSize(MESSAGE_BYTES_MAX)
                .keepAliveTime(timeoutSeconds(), TimeUnit.SECONDS);
        if (files.isEmpty()) {
            return builder.negotiationType(NegotiationType.PLAINTEXT).build();
        }
        try {
            return builder.sslContext(GrpcSslContexts.forClient()
                            .trustManager(files.get().authorities().toFile())
                            .keyManager(
                                    file(files.get().certificate()),
                                    file(files.get().key()))
                            .build())
                    .build();
        } catch (SSLException | IllegalArgumentException e) {
            throw new Failure("The certificates cannot be used: " + e.getMessage(), e);
        }
    }

    private static @Nullable File file(@Nullable Path path) {
        return path == null ? null : path.toFile();
    }

    @Override
    public Optional<String> space() {
        return Optional.ofNullable(space);
    }
}
