package meridian.cli.certificate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayInputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.PrivateKey;
import java.security.SignatureException;
import java.security.cert.CertPathValidator;
import java.security.cert.CertificateFactory;
import java.security.cert.PKIXParameters;
import java.security.cert.TrustAnchor;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Set;
import meridian.base.Disk;
import meridian.base.Machine;
import meridian.command.Failure;
import meridian.node.pki.Authority;
import org.bouncycastle.asn1.x509.AuthorityKeyIdentifier;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.SubjectKeyIdentifier;
import org.bouncycastle.cert.X509CertificateHolder;
import org.bouncycastle.cert.X509v3CertificateBuilder;
import org.bouncycastle.cert.jcajce.JcaX509CertificateHolder;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;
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
    void a_node_cannot_replace_an_authority_or_root() {
        for (String id : List.of("nodes-authority", "clients-authority", "client-root")) {
            assertThatThrownBy(() -> certificates.issueNode(id, List.of())).hasMessageContaining("cannot be called");
        }
    }

    @Test
    void a_host_that_no_client_could_match_is_refused() {
        certificates.issueNode("n7", List.of("*.example.org", "db_1", "10.0.0.7", "fd00::7"));
        for (String host : List.of("a.example.org:2379", "https://a", "bücher.example", " b.org", "")) {
            assertThatThrownBy(() -> certificates.issueNode("n7", List.of(host)))
                    .hasMessageContaining("is no host name");
        }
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

    @Test
    void each_certificate_identifies_the_key_of_its_ca() throws Exception {
        assertIdentifiesItsCa("n1", "nodes-authority");
        assertIdentifiesItsCa("client-anna", "clients-authority");
    }

    @Test
    void renewing_keeps_keys_and_hosts_and_old_certificates_stay_valid() throws Exception {
        removeKeyIdentifiers("n1");
        removeKeyIdentifiers("nodes-authority");
        X509Certificate oldCa = read(certificates.nodesAuthority());
        X509Certificate old = read(certificates.certificate("n1"));
        byte[] foreign = Authority.pem(Authority.create("another").certificate());
        DISK.replace(certificates.certificate("foreign"), foreign);

        assertThat(certificates.renew())
                .map(file -> String.valueOf(file.getFileName()))
                .containsExactly(
                        "client-anna.crt", "client-root.crt", "clients-authority.crt", "n1.crt", "nodes-authority.crt");

        X509Certificate renewed = read(certificates.certificate("n1"));
        assertIdentifiesItsCa("n1", "nodes-authority");
        assertIdentifiesItsCa("client-anna", "clients-authority");
        assertThat(renewed.getPublicKey()).isEqualTo(old.getPublicKey());
        assertThat(renewed.getSubjectX500Principal()).isEqualTo(old.getSubjectX500Principal());
        assertThat(List.copyOf(renewed.getSubjectAlternativeNames()))
                .isEqualTo(List.copyOf(old.getSubjectAlternativeNames()));
        assertThat(renewed.getExtendedKeyUsage()).isEqualTo(old.getExtendedKeyUsage());
        validate(renewed, oldCa);
        validate(old, read(certificates.nodesAuthority()));
        assertThat(DISK.read(certificates.certificate("foreign"))).isEqualTo(foreign);
    }

    @Test
    void nothing_is_renewed_beside_a_damaged_certificate() {
        byte[] before = DISK.read(certificates.nodesAuthority());
        DISK.replace(certificates.certificate("n2"), new byte[100]);

        assertThatThrownBy(certificates::renew).isInstanceOf(Failure.class).hasMessageContaining("n2.crt");

        assertThat(DISK.read(certificates.nodesAuthority())).isEqualTo(before);
    }

    private void assertIdentifiesItsCa(String name, String ca) throws Exception {
        SubjectKeyIdentifier expected =
                SubjectKeyIdentifier.fromExtensions(holder(ca).getExtensions());
        AuthorityKeyIdentifier actual =
                AuthorityKeyIdentifier.fromExtensions(holder(name).getExtensions());
        assertThat(expected).isNotNull();
        assertThat(actual).isEqualTo(new AuthorityKeyIdentifier(expected.getKeyIdentifier()));
    }

    /** Turns a certificate of the nodes' CA into what version 1.0.0 has issued. */
    private void removeKeyIdentifiers(String name) throws Exception {
        PrivateKey key = certificates.authorities().nodes().key();
        X509CertificateHolder old = new X509v3CertificateBuilder(holder(name))
                .removeExtension(Extension.subjectKeyIdentifier)
                .removeExtension(Extension.authorityKeyIdentifier)
                .build(new JcaContentSignerBuilder("SHA256withECDSA").build(key));
        DISK.replace(certificates.certificate(name), Authority.pem(Authority.parse(old.getEncoded())));
    }

    private X509CertificateHolder holder(String name) throws Exception {
        return new JcaX509CertificateHolder(read(certificates.certificate(name)));
    }

    private static void validate(X509Certificate certificate, X509Certificate ca) throws Exception {
        PKIXParameters trust = new PKIXParameters(Set.of(new TrustAnchor(ca, null)));
        trust.setRevocationEnabled(false);
        CertPathValidator.getInstance("PKIX")
                .validate(CertificateFactory.getInstance("X.509").generateCertPath(List.of(certificate)), trust);
    }

    private static X509Certificate read(Path file) throws Exception {
        return (X509Certificate)
                CertificateFactory.getInstance("X.509").generateCertificate(new ByteArrayInputStream(DISK.read(file)));
    }
}
