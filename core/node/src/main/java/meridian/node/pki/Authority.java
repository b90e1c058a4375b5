package meridian.node.pki;

import static meridian.server.Refusal.Code.INVALID;

import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.cert.CertificateEncodingException;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.security.spec.ECGenParameterSpec;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.Date;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import meridian.base.Bytes;
import meridian.base.Machine;
import meridian.server.CertifiedKey;
import meridian.server.Refusal;
import org.bouncycastle.asn1.x500.X500NameBuilder;
import org.bouncycastle.asn1.x500.style.BCStyle;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.ExtendedKeyUsage;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.bouncycastle.asn1.x509.KeyUsage;
import org.bouncycastle.cert.CertIOException;
import org.bouncycastle.cert.X509v3CertificateBuilder;
import org.bouncycastle.cert.jcajce.JcaX509CertificateConverter;
import org.bouncycastle.cert.jcajce.JcaX509CertificateHolder;
import org.bouncycastle.cert.jcajce.JcaX509ExtensionUtils;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;
import org.bouncycastle.util.IPAddress;

/** A private certificate authority (CA). */
public record Authority(X509Certificate certificate, PrivateKey key) {
    private static final Duration OWN_LIFE = Duration.ofDays(3650);
    private static final Duration LIFE = Duration.ofDays(825);

    /** Backdating for clock skew, so that a new certificate is already valid on other machines. */
    private static final Duration HEAD_START = Duration.ofHours(1);

    private static final String SIGNATURE = "SHA256withECDSA";
    private static final Base64.Encoder PEM = Base64.getMimeEncoder(64, new byte[] {'\n'});
    private static final Pattern HOST_NAME = Pattern.compile("(\\*\\.)?[a-zA-Z0-9_][a-zA-Z0-9._-]*");
    private static final List<String> LOOPBACK = List.of("localhost", "127.0.0.1", "::1");

    /** Key usage of a certificate. */
    public enum Purpose {
        /** Server and peer authentication. */
        NODE,
        CLIENT;

        private ExtendedKeyUsage usage() {
            return new ExtendedKeyUsage(
                    switch (this) {
                        case NODE -> new KeyPurposeId[] {KeyPurposeId.id_kp_serverAuth, KeyPurposeId.id_kp_clientAuth};
                        case CLIENT -> new KeyPurposeId[] {KeyPurposeId.id_kp_clientAuth};
                    });
        }
    }

    public static Authority create(String name) {
        return selfSigned(name, newKeys(), now());
    }

    /** Returns the same CA with a new certificate. What it has issued stays valid, since its name and its key are unchanged. */
    public Authority renewed(Instant now) {
        return selfSigned(commonName(certificate), new KeyPair(certificate.getPublicKey(), key), now);
    }

    private static Authority selfSigned(String name, KeyPair keys, Instant now) {
        X509v3CertificateBuilder builder = builder(name, keys.getPublic(), name, keys.getPublic(), now, OWN_LIFE);
        try {
            builder.addExtension(Extension.basicConstraints, true, new BasicConstraints(0))
                    .addExtension(Extension.keyUsage, true, new KeyUsage(KeyUsage.keyCertSign | KeyUsage.cRLSign));
        } catch (CertIOException e) {
            throw new IllegalStateException("constants cannot be encoded", e);
        }
        return new Authority(sign(builder, keys.getPrivate()), keys.getPrivate());
    }

    /** Returns the time by which this machine checks certificates. */
    public static Instant now() {
        return Instant.ofEpochMilli(Machine.clock().unixMillis());
    }

    /** @throws GeneralSecurityException unless these are a CA's certificate and its key, in PEM */
    public static Authority parse(Bytes certificate, Bytes key) throws GeneralSecurityException {
        CertifiedKey parsed = CertifiedKey.parse(certificate, key);
        if (parsed.chain().getFirst().getBasicConstraints() < 0
                || !parsed.key().getAlgorithm().equals("EC")) {
            throw new CertificateException("it is not a CA of `meridian cert init`");
        }
        return new Authority(parsed.chain().getFirst(), parsed.key());
    }

    /** Returns the first certificate of a PEM file. */
    public static X509Certificate parse(byte[] pem) throws GeneralSecurityException {
        return CertifiedKey.certificates(Bytes.wrap(pem)).getFirst();
    }

    /**
     * Returns all names for the certificate of a node.
     *
     * @param hosts names and addresses under which clients reach it, besides those of loopback
     */
    public static List<String> namesOfNode(String id, List<String> hosts) {
        return Stream.of(List.of(id), LOOPBACK, hosts)
                .flatMap(List::stream)
                .distinct()
                .toList();
    }

    public static boolean isHost(String text) {
        return IPAddress.isValid(text) || HOST_NAME.matcher(text).matches();
    }

    private static GeneralName nameOf(String host) {
        return new GeneralName(IPAddress.isValid(host) ? GeneralName.iPAddress : GeneralName.dNSName, host);
    }

    /** @param hosts each must be {@link #isHost valid} */
    public X509Certificate certify(
            PublicKey subjectKey, String name, List<String> hosts, Purpose purpose, Instant now) {
        return sign(subjectKey, name, hosts.stream().map(Authority::nameOf).toList(), purpose, now);
    }

    private X509Certificate sign(
            PublicKey subjectKey, String name, List<GeneralName> hosts, Purpose purpose, Instant now) {
        X509v3CertificateBuilder builder =
                builder(commonName(certificate), certificate.getPublicKey(), name, subjectKey, now, LIFE);
        try {
            builder.addExtension(Extension.basicConstraints, true, new BasicConstraints(false))
                    .addExtension(Extension.keyUsage, true, new KeyUsage(KeyUsage.digitalSignature))
                    .addExtension(Extension.extendedKeyUsage, false, purpose.usage());
            if (!hosts.isEmpty()) {
                builder.addExtension(
                        Extension.subjectAlternativeName, false, new GeneralNames(hosts.toArray(GeneralName[]::new)));
            }
        } catch (CertIOException e) {
            throw new Refusal(INVALID, "The names " + hosts + " do not fit into a certificate: " + e.getMessage(), e);
        }
        return sign(builder, key);
    }

    public boolean hasIssued(X509Certificate other) {
        try {
            other.verify(certificate.getPublicKey());
            return true;
        } catch (GeneralSecurityException _) {
            return false;
        }
    }

    /** Returns a new certificate for the key, the name and the hosts of an old one. */
    public X509Certificate renew(X509Certificate old, Purpose purpose, Instant now) {
        return sign(old.getPublicKey(), commonName(old), hostsOf(old), purpose, now);
    }

    /** Returns whether the certificate is valid for exactly these hosts. */
    static boolean hasHosts(X509Certificate certificate, List<String> hosts) {
        return hostsOf(certificate).equals(hosts.stream().map(Authority::nameOf).toList());
    }

    private static List<GeneralName> hostsOf(X509Certificate certificate) {
        try {
            GeneralNames hosts = GeneralNames.fromExtensions(
                    new JcaX509CertificateHolder(certificate).getExtensions(), Extension.subjectAlternativeName);
            return hosts == null ? List.of() : List.of(hosts.getNames());
        } catch (CertificateEncodingException e) {
            throw new IllegalStateException("a parsed certificate is encodable", e);
        }
    }

    private static String commonName(X509Certificate certificate) {
        return certificate.getSubjectX500Principal().getName().replaceFirst("^CN=", "");
    }

    public static KeyPair newKeys() {
        try {
            KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
            generator.initialize(new ECGenParameterSpec("secp256r1"));
            return generator.generateKeyPair();
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("every JDK supports this curve", e);
        }
    }

    /** Strict clients, such as Python from 3.13 on, require the identifiers of both keys. */
    private static X509v3CertificateBuilder builder(
            String issuer, PublicKey issuerKey, String subject, PublicKey subjectKey, Instant now, Duration life) {
        BigInteger serial =
                BigInteger.valueOf(Machine.randomness().nextLong() >>> 1).add(BigInteger.ONE);
        X509v3CertificateBuilder builder = new JcaX509v3CertificateBuilder(
                new X500NameBuilder().addRDN(BCStyle.CN, issuer).build(),
                serial,
                Date.from(now.minus(HEAD_START)),
                Date.from(now.plus(life)),
                new X500NameBuilder().addRDN(BCStyle.CN, subject).build(),
                subjectKey);
        try {
            JcaX509ExtensionUtils keys = new JcaX509ExtensionUtils();
            return builder.addExtension(
                            Extension.subjectKeyIdentifier, false, keys.createSubjectKeyIdentifier(subjectKey))
                    .addExtension(
                            Extension.authorityKeyIdentifier, false, keys.createAuthorityKeyIdentifier(issuerKey));
        } catch (GeneralSecurityException | CertIOException e) {
            throw new IllegalStateException("every JDK can compute a key's identifier", e);
        }
    }

    private static X509Certificate sign(X509v3CertificateBuilder builder, PrivateKey key) {
        try {
            return new JcaX509CertificateConverter()
                    .getCertificate(builder.build(new JcaContentSignerBuilder(SIGNATURE).build(key)));
        } catch (OperatorCreationException | GeneralSecurityException e) {
            throw new IllegalStateException("every JDK supports " + SIGNATURE, e);
        }
    }

    public static byte[] pem(PrivateKey key) {
        return wrap("PRIVATE KEY", key.getEncoded());
    }

    public static byte[] pem(X509Certificate certificate) {
        try {
            return wrap("CERTIFICATE", certificate.getEncoded());
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("a newly issued certificate is encodable", e);
        }
    }

    private static byte[] wrap(String what, byte[] bytes) {
        return ("-----BEGIN " + what + "-----\n" + PEM.encodeToString(bytes) + "\n-----END " + what + "-----\n")
                .getBytes(StandardCharsets.US_ASCII);
    }
}
