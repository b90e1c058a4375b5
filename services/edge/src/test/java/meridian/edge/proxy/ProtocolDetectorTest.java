package meridian.edge.proxy;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.netty.pkitesting.CertificateBuilder;
import io.netty.pkitesting.X509Bundle;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import meridian.edge.Gateway;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import org.slf4j.LoggerFactory;

/** Any open port gets stray connections, and each warning takes disk space. */
@Isolated("It reads the log of the whole process.")
@Tag("node")
class ProtocolDetectorTest {
    private final Logger logger = (Logger) LoggerFactory.getLogger(Logger.ROOT_LOGGER_NAME);
    private final ListAppender<ILoggingEvent> log = new ListAppender<>();

    @BeforeEach
    void listen() {
        log.start();
        logger.addAppender(log);
    }

    @AfterEach
    void stop() {
        logger.detachAppender(log);
    }

    @Test
    void a_client_without_tls_causes_no_warning(@TempDir Path folder) throws Exception {
        X509Bundle identity = new CertificateBuilder()
                .subject("CN=localhost")
                .ecp256()
                .setIsCertificateAuthority(true)
                .buildSelfSigned();
        Path certificate = Files.writeString(folder.resolve("web.crt"), identity.getCertificatePathPEM());
        Path key = Files.writeString(folder.resolve("web.key"), identity.getPrivateKeyPEM());
        try (Gateway gateway = Gateways.of("""
                        listeners:
                          web: {address: "127.0.0.1:0", tls: {certificates: {certificate: "%s", key: "%s"}}}
                        routes: [{answer: {text: hello}}]
                        """.formatted(certificate, key));
                Conversation client = Conversation.with(gateway.address("web").getPort())) {
            client.send("GET / HTTP/1.1\nHost: a\n\n");
            assertThat(client.hearRest()).doesNotContain("hello");
        }
        assertThat(log.list).noneMatch(event -> event.getLevel().isGreaterOrEqual(Level.WARN));
    }

    /** As with the TCP health checks of load balancers. */
    @Test
    void a_reset_before_the_first_byte_causes_no_warning() throws Exception {
        try (Gateway gateway = Gateways.of("""
                        listeners: {web: {address: "127.0.0.1:0"}}
                        loops: {threads: 1}
                        routes: [{answer: {text: hello}}]
                        """)) {
            int port = gateway.address("web").getPort();
            try (Socket check = new Socket(InetAddress.getLoopbackAddress(), port)) {
                check.setSoLinger(true, 0);
            }
            try (Conversation client = Conversation.with(port)) {
                client.send("GET / HTTP/1.1\nHost: a\n\n");
                assertThat(client.hearMessage()).endsWith("hello");
            }
        }
        assertThat(log.list).noneMatch(event -> event.getLevel().isGreaterOrEqual(Level.WARN));
    }
}
