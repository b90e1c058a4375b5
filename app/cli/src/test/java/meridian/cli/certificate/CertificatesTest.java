package meridian.cli.certificate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayInputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.SignatureException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.List;
import meridian.base.Disk;
import meridian.base.Machine;
import meridian.command.Failure;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CertificatesTest {
    private static final Disk DISK = Machine.disk();

    @TempDir
    @SuppressWarnings("NullAway.Init") // JUnit sets it.
    private Path home;

    private Certificates certificates = new Certificates(Path.of(""), DISK);

    @BeforeEach
    void create() {
        certificates = Certificates.in(home, DISK);
        certificates.create();
        certificates.issueNode("n1", List.of("10.0.0.1", "db.example.org"));
        certificates.issueClient("anna");
    }

    @Test
    void nodes_and_clients_have_separate_cas() throws Exception {
        X509Certificate nodes = read(certificates.nodesAuthority());
        X509Certificate clients = read(certificates.clientsAuthority());
        X509Certificate node = read(certificates.certificate("n1"));
        X509Certificate anna = read(certificates.certificate(Certificates.clientFile("anna")));

        node.verify(nodes.getPublicKey());
        anna.verify(clients.getPublicKey());
        assertThatThrownBy(() -> anna.verify(nodes.getPublicKey())).isInstanceOf(SignatureException.class);
        assertThatThrownBy(() -> node.verify(clients.getPublicKey())).isInstanceOf(SignatureException.class);
        assertThat(nodes.getBasicConstraints()).isZero();
        assertThat(node.getBasicConstraints()).isEqualTo(-1);
        node.checkValidity();
    }

    @Test
    void a_node_certificate_has_its_id_and_hosts() throws Exception {
        X509Certificate node = read(certificates.certificate("n1"));
        assertThat(node.getSubjectX500Principal().getName()).isEqualTo("CN=n1");
        assertThat(node.getSubjectAlternativeNames().stream().map(name -> name.get(1)))
                .map(Object::toString)
                .contains("n1", "localhost", "127.0.0.1", "10.0.0.1", "db.example.org");
    }

    @Test
    void a_client_cannot_serve() throws Exception {
        String serverAuthentication = "1.3.6.1.5.5.7.3.1";
        assertThat(read(certificates.certificate(Certificates.clientFile("anna")))
                        .getExtendedKeyUsage())
                .doesNotContain(serverAuthentication);
        assertThat(read(certificates.certificate("n1")).getExtendedKeyUsage()).contains(serverAuthentication);
    }

    @Test
    void the_folder_is_owner_only() throws Exception {
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(certificates.folder())))
                .isEqualTo("rwx------");
    }

    @Test
    void keys_stay_owner_only_when_copied() throws Exception {
        for (String name : List.of("nodes-authority", "clients-authority", "n1", Certificates.clientFile("anna"))) {
            assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(certificates.key(name))))
                    .as(name)
                    .isEqualTo("rw-------");
        }
    }

    @Test
    void partially_created_certificates_can_be_recreated() {
        Certificates others = Certificates.in(home.resolve("others"), DISK);
        Path inTheWay = others.key("nodes-authority");
        DISK.replace(inTheWay.resolve("file"), new byte[1]);
        assertThatThrownBy(others::create).isInstanceOf(UncheckedIOException.class);

        DISK.delete(inTheWay);
        others.create();
        others.issueNode("n1", List.of());

        assertThat(DISK.exists(others.certificate("n1"))).isTrue();
    }

    @Test
    void existing_certificates_are_not_overwritten() {
        assertThatThrownBy(certificates::create)
                .isInstanceOf(Failure.class)
                .hasMessageContaining(certificates.folder().toString());
    }

    @Test
    void a_name_that_could_be_a_path_is_rejected() {
        assertThatThrownBy(() -> certificates.issueClient("../root"))
                .isInstanceOf(Failure.class)
                .hasMessageContaining("../root");
        assertThatThrownBy(() -> certificates.issueNode("n/1", List.of())).isInstanceOf(Failure.class);
    }

    private static X509Certificate read(Path file) throws Exception {
        return (X509Certificate)
                CertificateFactory.getInstance("X.509").generateCertificate(new ByteArrayInputStream(DISK.read(file)));
    }
}
