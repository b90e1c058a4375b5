package meridian.node.pki;

import static org.assertj.core.api.Assertions.assertThat;

import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;

class AuthoritiesTest {
    private final Authorities cluster = Authorities.create();
    private final Instant now = Authority.now();
    private final List<String> hosts = Authority.namesOfNode("n1", List.of("10.0.0.1", "n1.example.org"));
    private final X509Certificate node = issue(cluster.nodes(), now);

    private X509Certificate issue(Authority issuer, Instant time) {
        return issuer.certify(Authority.newKeys().getPublic(), "n1", hosts, Authority.Purpose.NODE, time);
    }

    private Instant after(int days) {
        return now.plus(Duration.ofDays(days));
    }

    @Test
    void a_certificate_is_renewed_when_a_third_of_its_life_is_left() {
        assertThat(cluster.current(node, after(549))).isEqualTo(node);

        X509Certificate renewed = cluster.current(node, after(551));

        assertThat(renewed.getNotAfter().toInstant()).isAfter(after(551 + 824));
        assertThat(renewed.getPublicKey()).isEqualTo(node.getPublicKey());
        assertThat(Authority.hasHosts(renewed, hosts)).isTrue();
        assertThat(cluster.nodes().hasIssued(renewed)).isTrue();
    }

    @Test
    void a_certificate_from_a_clock_that_was_ahead_is_replaced() throws GeneralSecurityException {
        cluster.current(issue(cluster.nodes(), after(30)), now).checkValidity();
    }

    @Test
    void a_client_does_not_become_a_node_by_a_renewal() throws GeneralSecurityException {
        X509Certificate anna = cluster.clients()
                .certify(Authority.newKeys().getPublic(), "anna", List.of(), Authority.Purpose.CLIENT, now);

        X509Certificate renewed = cluster.current(anna, after(900));

        assertThat(renewed).isNotEqualTo(anna);
        assertThat(cluster.clients().hasIssued(renewed)).isTrue();
        assertThat(renewed.getExtendedKeyUsage()).isEqualTo(anna.getExtendedKeyUsage());
    }

    @Test
    void the_certificates_of_another_issuer_are_left_alone() {
        Authority other = Authority.create("meridian nodes");
        X509Certificate foreign = issue(other, now);

        assertThat(cluster.current(foreign, after(900))).isEqualTo(foreign);
        assertThat(cluster.current(other.certificate(), after(4000))).isEqualTo(other.certificate());
    }

    @Test
    void the_newer_of_two_certificates_of_an_authority_is_used() {
        Authorities renewed = new Authorities(cluster.nodes().renewed(after(10)), cluster.clients());

        assertThat(renewed.current(cluster.nodes().certificate(), now))
                .isEqualTo(renewed.nodes().certificate());
        assertThat(cluster.current(renewed.nodes().certificate(), now))
                .isEqualTo(renewed.nodes().certificate());
    }
}
