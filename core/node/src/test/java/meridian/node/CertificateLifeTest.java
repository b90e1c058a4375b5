package meridian.node;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import meridian.base.Machine;
import meridian.node.pki.Authority;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CertificateLifeTest {
    @Test
    void an_expired_authority_beside_its_successor_is_no_reason_to_warn(@TempDir Path folder) throws IOException {
        Instant now = Authority.now();
        Authority current = Authority.create("current");
        Authority expired = Authority.create("old").renewed(now.minus(Duration.ofDays(4000)));
        Files.write(folder.resolve("ca.crt"), Authority.pem(expired.certificate()));
        Files.write(folder.resolve("ca.crt"), Authority.pem(current.certificate()), StandardOpenOption.APPEND);
        NodeConfig config = NodeConfig.read(
                "peer: {tls: {certificate: n1.crt, key: n1.key, authorities: ca.crt}}", folder, List.of());

        CertificateLife life = CertificateLife.shortest(config, Machine.disk(), now.toEpochMilli())
                .orElseThrow();

        assertThat(life.left()).isGreaterThan(Duration.ofDays(3000));
    }
}
