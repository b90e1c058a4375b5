package meridian.cli.certificate;

import java.io.ByteArrayInputStream;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.cert.CertificateEncodingException;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.spec.ECGenParameterSpec;
import java.security.spec.PKCS8EncodedKeySpec;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.Date;
import java.util.List;
import meridian.base.Disk;
import meridian.base.Machine;
import meridian.command.Failure;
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

/** A private certificate authority: two PEM files, and the certificates it signs. */
public record Authority(X509Certificate certificate, PrivateKey key) {
    private static final Duration OWN_LIFE = Duration.ofDays(3650);
    private static final Duration LIFE = Duration.ofDays(825);

    /** Backdating for clock skew, so that a new certificate is already valid on other machines. */
    private static final Duration HEAD_START = Duration.ofHours(1);

    private static final String SIGNATURE = "SHA256withECDSA";
    private static final Base64.Encoder PEM = Base64.getMimeEncoder(64, new byte[] {'\n'});

    /** Key usage of a certificate. */
    enum Purpose {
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
        return selfSigned(name, newKeys());
    }

    /** Returns the same CA with a new certificate. What it has issued stays valid, since its name and its key are unchanged. */
    Authority renewed() {
        return selfSigned(commonName(certificate), new KeyPair(certificate.getPublicKey(), key));
    }

    private static Authority selfSigned(String name, KeyPair keys) {
        X509v3CertificateBuilder builder = builder(name, keys.getPublic(), name, keys.getPublic(), OWN_LIFE);
        try {
            builder.addExtension(Extension.basicConstraints, true, new BasicConstraints(0))
                    .addExtension(Extension.keyUsage, true, new KeyUsage(KeyUsage.keyCertSign | KeyUsage.cRLSign));
        } catch (CertIOException e) {
            throw new IllegalStateException("constants cannot be encoded", e);
        }
        return new Authority(sign(builder, keys.getPrivate()), keys.getPrivate());
    }

    /** Reads what {@link #write} wrote. */
    static Authority read(Path folder, String name, Disk disk) {
        try {
            return new Authority(
                    parse(disk.read(folder.resolve(name + ".crt"))),
                    KeyFactory.getInstance("EC")
                            .generatePrivate(
                                    new PKCS8EncodedKeySpec(unwrap(disk.read(folder.resolve(name + ".key"))))));
        } catch (GeneralSecurityException | IllegalArgumentException e) {
            throw new Failure("The authority in " + folder + " cannot be read: " + e.getMessage(), e);
        }
    }

    static X509Certificate parse(byte[] pem) throws CertificateException {
        return (X509Certificate)
                CertificateFactory.getInstance("X.509").generateCertificate(new ByteArrayInputStream(pem));
    }

    void write(Path folder, String name, Disk disk) {
        write(folder, name, certificate, key, disk);
    }

    /** Generates and writes a key and a certificate. */
    void issue(Path folder, String file, String name, List<GeneralName> hosts, Purpose purpose, Disk disk) {
        KeyPair keys = newKeys();
        write(folder, file, certify(keys.getPublic(), name, hosts, purpose), keys.getPrivate(), disk);
    }

    X509Certificate certify(PublicKey subjectKey, String name, List<GeneralName> hosts, Purpose purpose) {
        X509v3CertificateBuilder builder =
                builder(commonName(certificate), certificate.getPublicKey(), name, subjectKey, LIFE);
        try {
            builder.addExtension(Extension.basicConstraints, true, new BasicConstraints(false))
                    .addExtension(Extension.keyUsage, true, new KeyUsage(KeyUsage.digitalSignature))
                    .addExtension(Extension.extendedKeyUsage, false, purpose.usage());
            if (!hosts.isEmpty()) {
                builder.addExtension(
                        Extension.subjectAlternativeName, false, new GeneralNames(hosts.toArray(GeneralName[]::new)));
            }
        } catch (CertIOException e) {
            throw new Failure("The names " + hosts + " do not fit into a certificate: " + e.getMessage(), e);
        }
        return sign(builder, key);
    }

    boolean hasIssued(X509Certificate other) {
        try {
            other.verify(certificate.getPublicKey());
            return true;
        } catch (GeneralSecurityException _) {
            return false;
        }
    }

    /** Returns a new certificate for the key, the name and the hosts of an old one. */
    X509Certificate renew(X509Certificate old, Purpose purpose) throws CertificateEncodingException {
        GeneralNames hosts = GeneralNames.fromExtensions(
                new JcaX509CertificateHolder(old).getExtensions(), Extension.subjectAlternativeName);
        return certify(
                old.getPublicKey(), commonName(old), hosts == null ? List.of() : List.of(hosts.getNames()), purpose);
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
            String issuer, PublicKey issuerKey, String subject, PublicKey subjectKey, Duration life) {
        Instant now = Instant.ofEpochMilli(Machine.clock().unixMillis());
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

    private static void write(Path folder, String name, X509Certificate certificate, PrivateKey key, Disk disk) {
        Path keyFile = folder.resolve(name + ".key");
        disk.replace(keyFile, pem(key));
        // The folder is owner-only, but the key may be copied to a node's machine with its permissions.
        disk.hide(keyFile);
        disk.replace(folder.resolve(name + ".crt"), pem(certificate));
    }

    public static byte[] pem(PrivateKey key) {
        return wrap("PRIVATE KEY", key.getEncoded());
    }

    static byte[] pem(X509Certificate certificate) {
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

    private static byte[] unwrap(byte[] pem) {
        return Base64.getMimeDecoder()
                .decode(new String(pem, StandardCharsets.US_ASCII).replaceAll("-----[A-Z ]+-----", ""));
    }
}
