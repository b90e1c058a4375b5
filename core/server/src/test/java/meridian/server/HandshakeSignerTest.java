package meridian.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.pkitesting.CertificateBuilder;
import io.netty.pkitesting.X509Bundle;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.channels.Channels;
import java.nio.channels.Pipe;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.Signature;
import java.security.SignatureException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import javax.net.ssl.SSLSocket;
import meridian.base.Bytes;
import meridian.base.Machine;
import meridian.base.Poll;
import meridian.server.sandbox.Sandbox;
import meridian.server.sandbox.SandboxConfig;
import meridian.server.sandbox.Sandboxes;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The child's end runs in this process too. */
@Timeout(60)
@Isolated("sets the node that signs for this process")
class HandshakeSignerTest {
    private final Path home;
    private final Sandbox sandbox;
    private final HandshakeSigner signer;
    private final Pipe toChild = Pipe.open();
    private final Pipe toNode = Pipe.open();

    HandshakeSignerTest(@TempDir Path home) throws IOException {
        this.home = home;
        this.sandbox = new Sandboxes(SandboxConfig.DEFAULT, home.resolve("sandbox"), List.of()).create("test");
        this.signer = new HandshakeSigner(sandbox, Machine.disk());
        signer.serve(end(toNode, toChild));
        RemoteKey.connect(end(toChild, toNode));
    }

    private static PipeRpc end(Pipe in, Pipe out) {
        PipeRpc rpc = new PipeRpc(Channels.newOutputStream(out.sink()));
        Tasks.run(() -> rpc.serve(Channels.newInputStream(in.source())));
        return rpc;
    }

    @AfterEach
    void close() throws IOException {
        sandbox.discard();
        toChild.sink().close();
        toNode.sink().close();
    }

    private X509Bundle issue(CertificateBuilder.Algorithm algorithm) throws Exception {
        X509Bundle bundle = new CertificateBuilder()
                .subject("CN=n1")
                .algorithm(algorithm)
                .setIsCertificateAuthority(true)
                .buildSelfSigned();
        Files.writeString(home.resolve("n1.crt"), bundle.getCertificatePEM());
        Files.writeString(home.resolve("n1.key"), bundle.getPrivateKeyPEM());
        return bundle;
    }

    private TlsFiles share() {
        return signer.share("tls", new TlsFiles(home.resolve("n1.crt"), home.resolve("n1.key"), Optional.empty()));
    }

    private static CertifiedKey identityOf(TlsFiles files) {
        try (ReloadedFiles<CertifiedKey> opened = files.open("tls", Machine.disk(), (identity, _) -> identity)) {
            return opened.current();
        }
    }

    private static void connect(CertifiedKey server, X509Bundle trusted, String protocol) throws IOException {
        InetAddress loopback = InetAddress.getLoopbackAddress();
        try (ServerSocket port = JdkTls.context(server, Trust.NONE)
                        .getServerSocketFactory()
                        .createServerSocket(0, 1, loopback);
                SSLSocket client = (SSLSocket) JdkTls.trusting(List.of(trusted.getCertificate()))
                        .getSocketFactory()
                        .createSocket(loopback, port.getLocalPort());
                Socket accepted = port.accept()) {
            CompletableFuture<Integer> received =
                    Tasks.supply(() -> accepted.getInputStream().read());
            client.setEnabledProtocols(new String[] {protocol});
            client.getOutputStream().write(7);
            assertThat(received.join()).isEqualTo(7);
        }
    }

    @ParameterizedTest
    @CsvSource({"ecp256,TLSv1.3", "ecp384,TLSv1.2", "rsa2048,TLSv1.3", "rsa2048,TLSv1.2", "ed25519,TLSv1.3"})
    void a_child_serves_tls_without_the_key(CertificateBuilder.Algorithm algorithm, String protocol) throws Exception {
        X509Bundle bundle = issue(algorithm);
        TlsFiles shared = share();

        assertThat(Machine.disk().walk(home.resolve("sandbox")))
                .filteredOn(Files::isRegularFile)
                .isNotEmpty()
                .allSatisfy(file -> assertThat(file).content().doesNotContain("PRIVATE"));
        connect(identityOf(shared), bundle, protocol);
    }

    @Test
    void a_renewal_reaches_the_child_and_the_old_certificate_works_until_then() throws Exception {
        X509Bundle first = issue(CertificateBuilder.Algorithm.ecp256);
        TlsFiles shared = share();
        CertifiedKey old = identityOf(shared);
        X509Bundle renewed = issue(CertificateBuilder.Algorithm.ecp256);

        Poll.until(Duration.ofSeconds(30), () -> !identityOf(shared).chain().equals(old.chain()));

        connect(identityOf(shared), renewed, "TLSv1.3");
        connect(old, first, "TLSv1.3");
    }

    @Test
    void the_node_does_not_sign_for_a_client() throws Exception {
        issue(CertificateBuilder.Algorithm.ecp256);
        Signature signature = Signature.getInstance("SHA256withECDSA");
        signature.initSign(identityOf(share()).key());
        signature.update(Bytes.utf8(" ".repeat(64) + "TLS 1.3, client CertificateVerify\0" + "h".repeat(32))
                .array());

        assertThatThrownBy(signature::sign)
                .isInstanceOf(SignatureException.class)
                .hasMessageContaining("only a server's part");
    }
}
