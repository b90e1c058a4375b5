package meridian.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.pkitesting.CertificateBuilder;
import io.netty.pkitesting.X509Bundle;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import meridian.base.Machine;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Files are written one after the other, by hand or by a script that failed. */
class TlsFilesTest {
    @TempDir
    private Path folder;

    @BeforeEach
    void issue() throws Exception {
        X509Bundle bundle = bundle();
        write("node.crt", bundle.getCertificatePathPEM());
        write("node.key", bundle.getPrivateKeyPEM());
        write("clients.crt", bundle().getCertificatePEM());
    }

    private static X509Bundle bundle() throws Exception {
        return new CertificateBuilder()
                .subject("CN=node")
                .ecp256()
                .setIsCertificateAuthority(true)
                .buildSelfSigned();
    }

    private void write(String name, String content) throws IOException {
        Files.writeString(folder.resolve(name), content);
    }

    private ReloadedFiles<SslContext> open() {
        TlsFiles files = new TlsFiles(
                folder.resolve("node.crt"), folder.resolve("node.key"), Optional.of(folder.resolve("clients.crt")));
        return files.open(
                "client.tls",
                Machine.disk(),
                (identity, trust) -> SslContextBuilder.forServer(identity.key(), identity.chain())
                        .trustManager(trust.manager())
                        .build(),
                Duration.ofDays(1));
    }

    @Test
    void invalid_files_replace_nothing_until_they_are_valid() throws Exception {
        try (ReloadedFiles<SslContext> files = open()) {
            SslContext first = files.current();
            write("clients.crt", "");
            lookTwice(files);
            assertThat(files.current()).as("without any authority").isSameAs(first);
            write("clients.crt", bundle().getCertificatePEM());
            X509Bundle renewed = bundle();
            write("node.key", renewed.getPrivateKeyPEM());
            lookTwice(files);
            assertThat(files.current()).as("with another certificate's key").isSameAs(first);
            write("node.crt", renewed.getCertificatePathPEM());
            files.poll();
            assertThat(files.current()).as("while the file may be incomplete").isSameAs(first);
            files.poll();
            assertThat(files.current()).as("with both").isNotSameAs(first);
        }
    }

    private static void lookTwice(ReloadedFiles<?> files) {
        files.poll();
        files.poll();
    }

    @Test
    void a_port_does_not_open_with_invalid_files() throws Exception {
        write("node.key", bundle().getPrivateKeyPEM());
        assertThatThrownBy(this::open).hasMessageContaining("client.tls cannot be used");
    }
}
