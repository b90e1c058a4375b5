package meridian.etcd;

import static meridian.etcd.Messages.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;
import static org.assertj.core.api.Assumptions.assumeThat;

import io.grpc.ChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.Status.Code;
import io.grpc.StatusRuntimeException;
import io.grpc.TlsChannelCredentials;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.util.AdvancedTlsX509KeyManager;
import io.grpc.util.AdvancedTlsX509TrustManager;
import io.netty.pkitesting.CertificateBuilder;
import io.netty.pkitesting.X509Bundle;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import meridian.access.AuditEntry;
import meridian.access.Caller;
import meridian.base.Address;
import meridian.server.PortConfig;
import meridian.server.Sockets;
import meridian.server.TlsFiles;
import meridian.store.Reply;
import meridian.store.Result;
import meridian.testkit.Await;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("node")
class TlsTest {
    private static final Address LOOPBACK = new Address("127.0.0.1", 0);

    @TempDir
    private Path folder;

    private final ScriptedStore store = new ScriptedStore();
    private X509Bundle authority;
    private Identification node;
    private Identification client;

    /** Certificate, key and the authority's certificate. */
    private record Identification(Path certificate, Path key, Path authority) {}

    @BeforeEach
    void issue() throws Exception {
        authority = new CertificateBuilder()
                .subject("CN=authority")
                .ecp256()
                .setIsCertificateAuthority(true)
                .buildSelfSigned();
        node = issued("node");
        client = issued("client");
        store.answerReads(CompletableFuture.completedFuture(
                new Reply.Done<>(new Result.Read(List.of(), 0, false), new Reply.Header(1, 1))));
    }

    private Identification issued(String name) throws Exception {
        X509Bundle bundle = new CertificateBuilder()
                .subject("CN=" + name)
                .ecp256()
                .addSanIpAddress("127.0.0.1")
                .buildIssuedBy(authority);
        return new Identification(
                write(name + ".crt", bundle.getCertificatePathPEM()),
                write(name + ".key", bundle.getPrivateKeyPEM()),
                write("authority.crt", authority.getCertificatePEM()));
    }

    private Path write(String name, String content) throws IOException {
        return Files.writeString(folder.resolve(name), content);
    }

    private static EtcdConfig config(TlsFiles tls) {
        return config(LOOPBACK, tls);
    }

    private static EtcdConfig config(Address listen, TlsFiles tls) {
        return EtcdConfig.of(new PortConfig(listen, Optional.of(tls)));
    }

    @Test
    void clients_talk_over_tls() throws Exception {
        TlsFiles tls = new TlsFiles(node.certificate(), node.key(), Optional.empty());
        try (EtcdServer etcdServer = EtcdServer.start(config(tls), "test", store, EtcdFixture.coordination(store))) {
            ChannelCredentials trusting = TlsChannelCredentials.newBuilder()
                    .trustManager(client.authority().toFile())
                    .build();
            assertThat(request(etcdServer, trusting)).isEqualTo(Code.OK);
            assertThat(store.lastCaller()).isEqualTo(Caller.ANONYMOUS);
        }
    }

    @Test
    void a_remote_client_without_a_certificate_is_unauthenticated() throws Exception {
        Optional<InetAddress> elsewhere = NetworkInterface.networkInterfaces()
                .flatMap(NetworkInterface::inetAddresses)
                .filter(address -> address instanceof Inet4Address && !address.isLoopbackAddress())
                .findFirst();
        assumeThat(elsewhere).as("an address that is not loopback").isPresent();
        TlsFiles tls = new TlsFiles(node.certificate(), node.key(), Optional.empty());
        EtcdConfig everywhere = config(new Address("0.0.0.0", 0), tls);
        try (EtcdServer etcdServer = EtcdServer.start(everywhere, "test", store, EtcdFixture.coordination(store))) {
            ChannelCredentials trusting = TlsChannelCredentials.newBuilder()
                    .trustManager(client.authority().toFile())
                    .build();
            request(elsewhere.orElseThrow().getHostAddress(), etcdServer, trusting);
            assertThat(store.lastCaller()).isEqualTo(Caller.UNAUTHENTICATED);
            request(etcdServer, trusting);
            assertThat(store.lastCaller()).isEqualTo(Caller.ANONYMOUS);
        }
    }

    @Test
    void only_clients_with_a_certificate_are_served_if_it_is_so_configured() throws Exception {
        TlsFiles tls = new TlsFiles(node.certificate(), node.key(), Optional.of(node.authority()));
        try (EtcdServer etcdServer = EtcdServer.start(config(tls), "test", store, EtcdFixture.coordination(store))) {
            TlsChannelCredentials.Builder trusting = TlsChannelCredentials.newBuilder()
                    .trustManager(client.authority().toFile());
            assertThat(request(etcdServer, trusting.build())).isEqualTo(Code.UNAVAILABLE);
            ChannelCredentials known = trusting.keyManager(
                            client.certificate().toFile(), client.key().toFile())
                    .build();
            assertThat(request(etcdServer, known)).isEqualTo(Code.OK);
            assertThat(store.lastCaller()).isEqualTo(new Caller.Certified("client"));
        }
    }

    @Test
    void a_refusal_for_a_missing_certificate_is_audited() throws Exception {
        TlsFiles tls = new TlsFiles(node.certificate(), node.key(), Optional.of(node.authority()));
        BlockingQueue<AuditEntry> trail = new LinkedBlockingQueue<>();
        try (EtcdServer etcdServer = EtcdServer.start(
                Sockets.alone(),
                config(tls),
                "test",
                store,
                EtcdFixture.coordination(store),
                RequestObserver.NONE,
                trail::add)) {
            ChannelCredentials trusting = TlsChannelCredentials.newBuilder()
                    .trustManager(client.authority().toFile())
                    .build();
            assertThat(request(etcdServer, trusting)).isEqualTo(Code.UNAVAILABLE);
            AuditEntry refusal = trail.take();
            assertThat(refusal.action()).isEqualTo("TLS handshake");
            assertThat(refusal.from()).isEqualTo("127.0.0.1");
            assertThat(refusal.outcome()).isEqualTo(AuditEntry.Outcome.REFUSED);
        }
    }

    @Test
    void json_uses_the_same_port_and_client_certificates() throws Exception {
        TlsFiles tls = new TlsFiles(node.certificate(), node.key(), Optional.of(node.authority()));
        try (EtcdServer etcdServer = EtcdServer.start(config(tls), "test", store, EtcdFixture.coordination(store))) {
            AdvancedTlsX509KeyManager key = new AdvancedTlsX509KeyManager();
            key.updateIdentityCredentials(
                    client.certificate().toFile(), client.key().toFile());
            HttpClients known = HttpClients.secure(etcdServer.port(), trusting(new KeyManager[] {key}));
            assertThat(known.post("/v3/kv/range", "{\"key\":\"aw==\"}").statusCode())
                    .isEqualTo(200);
            assertThat(store.lastCaller()).isEqualTo(new Caller.Certified("client"));
            assertThat(request(etcdServer, credentials())).as("with gRPC").isEqualTo(Code.OK);

            HttpClients unknown = HttpClients.secure(etcdServer.port(), trusting(new KeyManager[0]));
            assertThatThrownBy(() -> unknown.post("/v3/kv/range", "{}")).isInstanceOf(UncheckedIOException.class);
            try (RawConnection plain = new RawConnection(etcdServer.port())) {
                assertThat(plain.send(RawConnection.post("/v3/kv/range", "{}")).readToEnd())
                        .doesNotContain("HTTP/1.1");
            }
        }
    }

    private SSLContext trusting(KeyManager[] keys) throws GeneralSecurityException, IOException {
        AdvancedTlsX509TrustManager trust = AdvancedTlsX509TrustManager.newBuilder()
                .setVerification(AdvancedTlsX509TrustManager.Verification.CERTIFICATE_ONLY_VERIFICATION)
                .build();
        trust.updateTrustCredentials(client.authority().toFile());
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(keys, new TrustManager[] {trust}, null);
        return context;
    }

    @Test
    void certificates_are_read_again_when_they_change() throws Exception {
        TlsFiles tls = new TlsFiles(node.certificate(), node.key(), Optional.of(node.authority()));
        ChannelCredentials old = credentials();
        try (EtcdServer etcdServer = EtcdServer.start(config(tls), "test", store, EtcdFixture.coordination(store))) {
            assertThat(request(etcdServer, old)).isEqualTo(Code.OK);
            issue();
            ChannelCredentials fresh = credentials();
            Await.until("the new files are used", () -> request(etcdServer, fresh) == Code.OK);
            assertThat(request(etcdServer, old)).isEqualTo(Code.UNAVAILABLE);
            write("node.key", "this is no key");
            assertThat(request(etcdServer, fresh))
                    .as("with a file that cannot be used")
                    .isEqualTo(Code.OK);
        }
    }

    /** Read now, whatever the files hold later. */
    private ChannelCredentials credentials() throws IOException {
        return TlsChannelCredentials.newBuilder()
                .trustManager(client.authority().toFile())
                .keyManager(client.certificate().toFile(), client.key().toFile())
                .build();
    }

    private static Code request(EtcdServer etcdServer, ChannelCredentials credentials) {
        return request("127.0.0.1", etcdServer, credentials);
    }

    private static Code request(String address, EtcdServer etcdServer, ChannelCredentials credentials) {
        ManagedChannel channel = NettyChannelBuilder.forAddress(address, etcdServer.port(), credentials)
                .overrideAuthority("127.0.0.1")
                .build();
        try {
            ErrorContract.Client.of(channel).kv().range(get("k"));
            return Code.OK;
        } catch (StatusRuntimeException e) {
            return e.getStatus().getCode();
        } finally {
            channel.shutdownNow();
        }
    }

    @Test
    void files_that_do_not_belong_together_are_named() {
        TlsFiles tls = new TlsFiles(node.certificate(), folder.resolve("absent.key"), Optional.empty());
        assertThatThrownBy(() -> EtcdServer.start(config(tls), "test", store, EtcdFixture.coordination(store)))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("client.tls")
                .hasMessageContaining("absent.key");
    }

    @Test
    void an_exposed_port_requires_tls_unless_insecure_is_allowed() {
        Address everywhere = new Address("0.0.0.0", 0);
        IllegalArgumentException refusal = catchThrowableOfType(
                IllegalArgumentException.class,
                () -> EtcdConfig.of(everywhere).port().requireClosed("client.listen", "client.tls"));
        assertThat(refusal).hasMessageContaining("0.0.0.0").hasMessageContaining("set client.tls");
        TlsFiles forAnyone = new TlsFiles(node.certificate(), node.key(), Optional.empty());
        assertThat(config(everywhere, forAnyone).allowsUnauthenticated()).isTrue();
        TlsFiles forKnown = new TlsFiles(node.certificate(), node.key(), Optional.of(node.authority()));
        assertThat(config(everywhere, forKnown).allowsUnauthenticated()).isTrue();
        assertThat(config(LOOPBACK, forKnown).allowsUnauthenticated()).isFalse();
    }

    @Test
    void a_port_that_is_taken_is_named() {
        EtcdConfig any = EtcdConfig.of(LOOPBACK);
        try (EtcdServer first = EtcdServer.start(any, "test", store, EtcdFixture.coordination(store))) {
            Address taken = new Address("127.0.0.1", first.port());
            assertThatThrownBy(() ->
                            EtcdServer.start(EtcdConfig.of(taken), "test", store, EtcdFixture.coordination(store)))
                    .hasMessageContaining(taken.toString())
                    .hasMessageContaining("client.listen");
        }
    }
}
