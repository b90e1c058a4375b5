package meridian.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.pkitesting.CertificateBuilder;
import io.netty.pkitesting.X509Bundle;
import java.security.GeneralSecurityException;
import java.util.Arrays;
import java.util.Base64;
import meridian.base.Bytes;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PemKeyTest {
    private static final int VERSION_BYTES = 3;

    @ParameterizedTest
    @CsvSource({"rsa2048, RSA", "ecp256, EC", "ecp384, EC"})
    void older_forms_are_read_too(CertificateBuilder.Algorithm algorithm, String name) throws Exception {
        X509Bundle bundle = new CertificateBuilder()
                .subject("CN=a")
                .algorithm(algorithm)
                .setIsCertificateAuthority(true)
                .buildSelfSigned();
        byte[] key = bundle.getKeyPair().getPrivate().getEncoded();
        String older = pem(name + " ", withoutAlgorithm(key));
        for (String pem : new String[] {bundle.getPrivateKeyPEM(), older}) {
            CertifiedKey identity = CertifiedKey.parse(Bytes.utf8(bundle.getCertificatePEM()), Bytes.utf8(pem));
            assertThat(identity.key().getAlgorithm()).isEqualTo(name);
        }
    }

    /** What PKCS#8 wraps. */
    private static byte[] withoutAlgorithm(byte[] key) {
        int algorithm = content(key, 0) + VERSION_BYTES;
        int inner = content(key, content(key, algorithm) + key[algorithm + 1]);
        return Arrays.copyOfRange(key, inner, key.length);
    }

    /** The offset of the content of the element at this offset. */
    private static int content(byte[] encoded, int at) {
        int length = encoded[at + 1];
        return at + 2 + (length < 0 ? length & 0x7f : 0);
    }

    private static String pem(String kind, byte[] content) {
        return "-----BEGIN " + kind + "PRIVATE KEY-----\n"
                + Base64.getMimeEncoder().encodeToString(content)
                + "\n-----END " + kind + "PRIVATE KEY-----\n";
    }

    @Test
    void a_key_with_a_password_is_refused_with_advice() throws Exception {
        X509Bundle bundle = new CertificateBuilder()
                .subject("CN=a")
                .ecp256()
                .setIsCertificateAuthority(true)
                .buildSelfSigned();
        assertThatThrownBy(() -> CertifiedKey.parse(
                        Bytes.utf8(bundle.getCertificatePEM()), Bytes.utf8(pem("ENCRYPTED ", new byte[8]))))
                .isInstanceOf(GeneralSecurityException.class)
                .hasMessageContaining("openssl pkey");
    }
}
