package meridian.edge.socket;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.handler.ssl.SslProvider;
import io.netty.pkitesting.X509Bundle;
import java.io.IOException;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import meridian.base.Machine;
import meridian.server.EventLoops;
import meridian.server.PrivateNetwork;
import meridian.testkit.Await;
import meridian.testkit.NoLeaks;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

@ExtendWith(NoLeaks.class)
class ListenerTlsTest {
    private static final List<String> WEB = List.of("h2", "http/1.1");

    @TempDir
    private Path folder;

    private Papers papers;
    private Loops loops;

    @BeforeEach
    void start() throws Exception {
        papers = new Papers(folder);
        loops = Loops.start(ListenerTest.loops(EventLoops.Io.AUTO), Optional.empty(), PrivateNetwork.NONE);
    }

    @AfterEach
    void stop() {
        loops.close();
    }

    private Listener listen(ListenerTlsConfig tls) {
        return Listener.open(
                loops, ListenerTest.config(Optional.of(tls), Optional.empty()), WEB, Machine.disk(), new WhoAmI());
    }

    @ParameterizedTest
    @CsvSource({
        "a.example.org, a",
        "A.Example.org, a",
        "b.example.org, wild",
        "c.b.example.org, first",
        "example.org, first",
        "'', first"
    })
    void the_certificate_is_selected_by_sni(String requested, String shown) throws Exception {
        KeyFiles first = papers.files("first", "first.net");
        KeyFiles wild = papers.files("wild", "*.example.org");
        KeyFiles exact = papers.files("a", "a.example.org");
        try (Listener listener = listen(Papers.tls(first, wild, exact));
                SSLSocket client =
                        Papers.connect(papers.trusting(), listener.address().getPort(), requested)) {
            X509Certificate certificate = (X509Certificate) client.getSession().getPeerCertificates()[0];
            assertThat(certificate.getSubjectX500Principal().getName()).isEqualTo("CN=" + shown);
            assertThat(WhoAmI.request(client)).startsWith("127.0.0.1 over TLSv1.3");
        }
    }

    @Test
    void the_protocol_is_negotiated_by_alpn() throws Exception {
        try (Listener listener = listen(Papers.tls(papers.files("a", "a.org")))) {
            int port = listener.address().getPort();
            try (SSLSocket both = Papers.connect(papers.trusting(), port, "a.org", "http/1.1", "h2");
                    SSLSocket old = Papers.connect(papers.trusting(), port, "a.org", "http/1.1");
                    SSLSocket other = Papers.connect(papers.trusting(), port, "a.org")) {
                assertThat(WhoAmI.request(both)).endsWith("for h2");
                assertThat(WhoAmI.request(old)).endsWith("for http/1.1");
                assertThat(WhoAmI.request(other)).endsWith("over TLSv1.3");
            }
        }
    }

    @Test
    void versions_that_are_too_old_are_refused() throws Exception {
        KeyFiles files = papers.files("a", "a.org");
        ListenerTlsConfig newest = new ListenerTlsConfig(
                List.of(files), ListenerTlsConfig.Oldest.TLS_1_3, Optional.empty(), Duration.ofMinutes(1), false);
        SSLContext old = papers.trusting("TLSv1.2");
        try (Listener any = listen(Papers.tls(files));
                Listener strict = listen(newest);
                SSLSocket client = Papers.connect(old, any.address().getPort(), "a.org")) {
            assertThat(WhoAmI.request(client)).contains("over TLSv1.2");
            assertThatThrownBy(() -> Papers.connect(old, strict.address().getPort(), "a.org"))
                    .isInstanceOf(IOException.class);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"TLSv1.2", "TLSv1.3"})
    void sessions_are_resumed(String version) throws Exception {
        try (Listener listener = listen(Papers.tls(papers.files("a", "a.org"), papers.files("b", "b.org")))) {
            SSLContext context = papers.trusting(version);
            int port = listener.address().getPort();
            try (SSLSocket first = Papers.connect(context, port, "a.org")) {
                assertThat(WhoAmI.request(first)).isNotEmpty();
                first.getSession().putValue("seen", "before");
            }
            try (SSLSocket second = Papers.connect(context, port, "a.org")) {
                assertThat(second.getSession().getValue("seen")).isEqualTo("before");
                assertThat(WhoAmI.request(second)).isNotEmpty();
            }
        }
    }

    @Test
    void clients_are_known_by_their_certificates() throws Exception {
        X509Bundle outsider = new Papers(folder.resolve("elsewhere")).issue("outsider");
        KeyFiles files = papers.files("a", "a.org");
        try (Listener strict = listen(knowing(files, true));
                Listener lenient = listen(knowing(files, false));
                SSLSocket known = connect(strict, papers.showing(papers.issue("known")));
                SSLSocket unknown = connect(lenient, papers.trusting())) {
            assertThat(WhoAmI.request(known)).startsWith("127.0.0.1 as CN=known over");
            assertThat(WhoAmI.request(unknown)).startsWith("127.0.0.1 over");
            assertThat(respond(strict, papers.trusting())).isEmpty();
            assertThat(respond(strict, papers.showing(outsider))).isEmpty();
            assertThat(respond(lenient, papers.showing(outsider))).isEmpty();
        }
    }

    private ListenerTlsConfig knowing(KeyFiles files, boolean required) {
        return new ListenerTlsConfig(
                List.of(files),
                ListenerTlsConfig.Oldest.TLS_1_2,
                Optional.of(new ListenerTlsConfig.Clients(papers.authority(), required)),
                Duration.ofMinutes(1),
                false);
    }

    private static SSLSocket connect(Listener listener, SSLContext context) throws IOException {
        return Papers.connect(context, listener.address().getPort(), "a.org");
    }

    /** With TLS 1.3 a client learns only on its first read that its certificate was refused. */
    private static String respond(Listener listener, SSLContext context) {
        try (SSLSocket client = connect(listener, context)) {
            return WhoAmI.request(client);
        } catch (IOException _) {
            return "";
        }
    }

    @ParameterizedTest
    @EnumSource(
            value = SslProvider.class,
            names = {"JDK", "OPENSSL"})
    void certificates_are_read_again_when_they_change(SslProvider provider) throws Exception {
        KeyFiles files = papers.files("a", "old.org");
        try (ListenerTls tls =
                        ListenerTls.open(Papers.tls(files), WEB, Machine.disk(), provider, Duration.ofMillis(10));
                Listener listener = Listener.open(
                        loops, ListenerTest.plain(), List.of(), Machine.disk(), new Wrapped(tls, new WhoAmI()))) {
            assertThat(names(listener)).contains("old.org");
            papers.files("a", "new.org");
            Await.until("the new files are used", () -> names(listener).contains("new.org"));
            papers.write("a.key", "this is no key");
            papers.write("a.crt", "this is no certificate");
            assertThat(names(listener)).as("with files that cannot be used").contains("new.org");
            papers.files("a", "newest.org");
            Await.until("the newest files are used", () -> names(listener).contains("newest.org"));
        }
    }

    private String names(Listener listener) {
        try (SSLSocket client = connect(listener, papers.trusting())) {
            assertThat(WhoAmI.request(client)).contains("TLSv1.3");
            X509Certificate certificate = (X509Certificate) client.getSession().getPeerCertificates()[0];
            return certificate.getSubjectAlternativeNames().toString();
        } catch (Exception e) {
            throw new AssertionError("the request failed", e);
        }
    }

    @Test
    void files_that_do_not_belong_together_are_named() throws Exception {
        KeyFiles mixed = new KeyFiles(
                papers.files("a", "a.org").certificate(),
                papers.files("b", "b.org").key());
        assertThatThrownBy(() -> listen(Papers.tls(mixed)))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("a.crt")
                .hasMessageContaining("b.key: the key is not that of the certificate");
        assertThatThrownBy(() -> listen(Papers.tls(new KeyFiles(mixed.certificate(), folder.resolve("absent.key")))))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("absent.key");
    }
}
