package meridian.edge.socket;

import io.netty.pkitesting.CertificateBuilder;
import io.netty.pkitesting.X509Bundle;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.security.cert.CertificateFactory;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.KeyManager;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SNIHostName;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManagerFactory;

/** An authority, the certificates that it issues, and clients that trust it. */
final class Papers {
    private static final String ALTERNATIVE_NAMES = "2.5.29.17";
    private static final int SEQUENCE = 0x30;
    private static final int DNS_NAME = 0x82;

    private final Path folder;
    private final X509Bundle authority;

    Papers(Path folder) throws Exception {
        this.folder = Files.createDirectories(folder);
        this.authority = new CertificateBuilder()
                .subject("CN=authority")
                .ecp256()
                .setIsCertificateAuthority(true)
                .buildSelfSigned();
        write("authority.crt", authority.getCertificatePEM());
    }

    Path authority() {
        return folder.resolve("authority.crt");
    }

    Path write(String name, String content) throws IOException {
        return Files.writeString(folder.resolve(name), content);
    }

    X509Bundle issue(String subject, String... hosts) throws Exception {
        CertificateBuilder builder =
                new CertificateBuilder().subject("CN=" + subject).ecp256();
        if (hosts.length > 0) {
            builder.addExtensionOctetString(ALTERNATIVE_NAMES, false, names(hosts));
        }
        return builder.buildIssuedBy(authority);
    }

    /** The builder would do it, but not with wildcards. */
    private static byte[] names(String... hosts) {
        ByteArrayOutputStream names = new ByteArrayOutputStream();
        for (String host : hosts) {
            names.write(DNS_NAME);
            names.write(host.length());
            names.writeBytes(host.getBytes(StandardCharsets.US_ASCII));
        }
        ByteArrayOutputStream sequence = new ByteArrayOutputStream();
        sequence.write(SEQUENCE);
        sequence.write(names.size());
        sequence.writeBytes(names.toByteArray());
        return sequence.toByteArray();
    }

    /** Files that are named after the subject. */
    KeyFiles files(String subject, String... hosts) throws Exception {
        X509Bundle bundle = issue(subject, hosts);
        return new KeyFiles(
                write(subject + ".crt", bundle.getCertificatePathPEM()),
                write(subject + ".key", bundle.getPrivateKeyPEM()));
    }

    static ListenerTlsConfig tls(KeyFiles... files) {
        return new ListenerTlsConfig(
                List.of(files), ListenerTlsConfig.Oldest.TLS_1_2, Optional.empty(), Duration.ofMinutes(1), false);
    }

    SSLContext trusting() throws Exception {
        return trusting("TLS");
    }

    /** @param version the maximum TLS version */
    SSLContext trusting(String version) throws Exception {
        return trusting(version, new KeyManager[0]);
    }

    SSLContext showing(X509Bundle own) throws Exception {
        KeyManagerFactory keys = KeyManagerFactory.getInstance("PKIX");
        keys.init(own.toKeyStore("secret".toCharArray()), "secret".toCharArray());
        return trusting("TLS", keys.getKeyManagers());
    }

    private SSLContext trusting(String version, KeyManager[] own) throws Exception {
        KeyStore trusted = KeyStore.getInstance("PKCS12");
        trusted.load(null, null);
        trusted.setCertificateEntry(
                "authority",
                CertificateFactory.getInstance("X.509")
                        .generateCertificate(new ByteArrayInputStream(
                                authority.getCertificatePEM().getBytes(StandardCharsets.US_ASCII))));
        TrustManagerFactory trust = TrustManagerFactory.getInstance("PKIX");
        trust.init(trusted);
        SSLContext context = SSLContext.getInstance(version);
        context.init(own, trust.getTrustManagers(), null);
        return context;
    }

    /** Connected, with the handshake done; sends SNI if a host is given. */
    static SSLSocket connect(SSLContext context, int port, String host, String... protocols) throws IOException {
        SSLSocket socket = (SSLSocket) context.getSocketFactory().createSocket();
        socket.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
        socket.setSoTimeout(10_000);
        SSLParameters parameters = socket.getSSLParameters();
        if (!host.isEmpty()) {
            parameters.setServerNames(List.of(new SNIHostName(host)));
        }
        parameters.setApplicationProtocols(protocols);
        socket.setSSLParameters(parameters);
        socket.startHandshake();
        return socket;
    }
}
