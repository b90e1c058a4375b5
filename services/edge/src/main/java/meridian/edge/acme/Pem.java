package meridian.edge.acme;

import java.io.IOException;
import java.math.BigInteger;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.cert.X509Certificate;
import java.security.spec.ECGenParameterSpec;
import java.security.spec.PKCS8EncodedKeySpec;
import java.security.spec.X509EncodedKeySpec;
import java.time.Instant;
import java.util.Base64;
import java.util.Date;
import java.util.List;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;

/** Keys and certificates as text. A bundle is a private key followed by its public key or its certificate chain. */
final class Pem {
    private static final String END_OF_KEY = "-----END PRIVATE KEY-----\n";
    private static final int LINE = 64;

    private Pem() {}

    static KeyPair newKeyPair() throws GeneralSecurityException {
        KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
        generator.initialize(new ECGenParameterSpec("secp256r1"));
        return generator.generateKeyPair();
    }

    static String bundle(KeyPair keys) {
        return block("PRIVATE KEY", keys.getPrivate().getEncoded())
                + block("PUBLIC KEY", keys.getPublic().getEncoded());
    }

    static KeyPair keyPair(String bundle) throws GeneralSecurityException {
        KeyFactory factory = KeyFactory.getInstance("EC");
        return new KeyPair(
                factory.generatePublic(new X509EncodedKeySpec(decode(publicPart(bundle)))),
                factory.generatePrivate(new PKCS8EncodedKeySpec(decode(privatePart(bundle)))));
    }

    static String bundle(KeyPair keys, List<X509Certificate> chain) throws GeneralSecurityException {
        StringBuilder bundle =
                new StringBuilder(block("PRIVATE KEY", keys.getPrivate().getEncoded()));
        for (X509Certificate certificate : chain) {
            bundle.append(block("CERTIFICATE", certificate.getEncoded()));
        }
        return bundle.toString();
    }

    /** A bundle with a self-signed certificate that is valid for no name and at no time. */
    static String placeholder() throws GeneralSecurityException {
        KeyPair keys = newKeyPair();
        X500Name name = new X500Name("O=Meridian, OU=Waiting for ACME");
        Date never = Date.from(Instant.EPOCH);
        try {
            byte[] certificate = new JcaX509v3CertificateBuilder(
                            name, BigInteger.ONE, never, never, name, keys.getPublic())
                    .build(new JcaContentSignerBuilder("SHA256withECDSA").build(keys.getPrivate()))
                    .getEncoded();
            return block("PRIVATE KEY", keys.getPrivate().getEncoded()) + block("CERTIFICATE", certificate);
        } catch (IOException | OperatorCreationException e) {
            throw new GeneralSecurityException(e);
        }
    }

    static String privatePart(String bundle) {
        return bundle.substring(0, bundle.indexOf(END_OF_KEY) + END_OF_KEY.length());
    }

    static String publicPart(String bundle) {
        return bundle.substring(privatePart(bundle).length());
    }

    private static String block(String type, byte[] content) {
        return "-----BEGIN " + type + "-----\n"
                + Base64.getMimeEncoder(LINE, new byte[] {'\n'}).encodeToString(content) + "\n-----END " + type
                + "-----\n";
    }

    private static byte[] decode(String block) {
        return Base64.getMimeDecoder().decode(block.replaceAll("-----[A-Z ]+-----", ""));
    }
}
