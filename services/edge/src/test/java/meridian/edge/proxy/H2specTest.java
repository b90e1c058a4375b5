package meridian.edge.proxy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.netty.pkitesting.CertificateBuilder;
import io.netty.pkitesting.X509Bundle;
import java.nio.file.Files;
import java.nio.file.Path;
import meridian.edge.Gateway;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Conformance of HTTP/2 and HPACK. */
@Tag("conformance")
class H2specTest {
    private static final String ALL_PASSED = "146 tests, 146 passed, 0 skipped, 0 failed";

    @TempDir
    private Path folder;

    @BeforeEach
    void there_is_a_program_for_this_machine() {
        assumeTrue(H2spec.runsHere(), "h2spec is there for Linux on x86 only");
    }

    @Test
    void all_cases_pass_in_clear_text() throws Exception {
        try (Origin origin = new Origin(exchange -> Origin.send(exchange, 200, "hello"));
                Gateway gateway = Gateways.to(origin.address())) {
            assertAllPass(gateway);
        }
    }

    @Test
    void all_cases_pass_under_tls() throws Exception {
        X509Bundle identity = new CertificateBuilder()
                .subject("CN=localhost")
                .ecp256()
                .setIsCertificateAuthority(true)
                .buildSelfSigned();
        Path certificate = Files.writeString(folder.resolve("web.crt"), identity.getCertificatePathPEM());
        Path key = Files.writeString(folder.resolve("web.key"), identity.getPrivateKeyPEM());
        try (Origin origin = new Origin(exchange -> Origin.send(exchange, 200, "hello"));
                Gateway gateway = Gateways.of("""
                        listeners:
                          web: {address: "127.0.0.1:0", tls: {certificates: [{certificate: "%s", key: "%s"}]}}
                        services: {api: {endpoints: ["%s"]}}
                        routes: [{service: api}]
                        """.formatted(certificate, key, origin.address()))) {
            assertAllPass(gateway, "-t", "-k");
        }
    }

    private void assertAllPass(Gateway gateway, String... options) throws Exception {
        String report = H2spec.unpack(folder).run(gateway.address("web").getPort(), options);
        assertThat(report.substring(Math.max(0, report.indexOf("Failures:")))).contains(ALL_PASSED);
    }
}
