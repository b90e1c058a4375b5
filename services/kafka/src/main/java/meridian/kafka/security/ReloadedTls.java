package meridian.kafka.security;

import java.security.KeyStore;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import meridian.base.Disk;
import meridian.base.Machine;
import meridian.server.CertifiedKey;
import meridian.server.JdkTls;
import meridian.server.ReloadedFiles;
import meridian.server.TlsFiles;
import org.apache.kafka.common.security.auth.SslEngineFactory;
import org.jspecify.annotations.Nullable;

/** TLS for the broker's listeners from the node's files. New connections use changed files without a restart. */
public abstract sealed class ReloadedTls implements SslEngineFactory {
    private static final String PROTOCOL = "TLSv1.3";

    /** Kafka creates the factories itself, in the broker's process and for the node's own clients. */
    private static final AtomicReference<Installed> INSTALLED =
            new AtomicReference<>(new Installed(Machine.disk(), Optional.empty(), Optional.empty()));

    private record Installed(Disk disk, Optional<TlsFiles> clients, Optional<TlsFiles> nodes) {}

    public static void install(Disk disk, Optional<TlsFiles> clients, Optional<TlsFiles> nodes) {
        INSTALLED.set(new Installed(disk, clients, nodes));
    }

    private static Installed installed() {
        return Objects.requireNonNull(INSTALLED.get());
    }

    private final Optional<TlsFiles> files;
    private final boolean requiresCertificate;
    private @Nullable ReloadedFiles<Material> material;

    private record Material(KeyStore keys, KeyStore trusted, SSLContext context) {}

    ReloadedTls(Optional<TlsFiles> files, boolean requiresCertificate) {
        this.files = files;
        this.requiresCertificate = requiresCertificate;
    }

    /** For the first client port. */
    public static final class OfClients extends ReloadedTls {
        public OfClients() {
            super(
                    installed().clients(),
                    installed().clients().flatMap(TlsFiles::authorities).isPresent());
        }
    }

    /** For the SASL client port. */
    public static final class OfLogins extends ReloadedTls {
        public OfLogins() {
            super(installed().clients(), false);
        }
    }

    /** Between nodes. */
    public static final class OfNodes extends ReloadedTls {
        public OfNodes() {
            super(installed().nodes(), true);
        }
    }

    @Override
    public void configure(Map<String, ?> configs) {
        material = files.orElseThrow(() -> new IllegalStateException("no TLS files are configured"))
                .open("kafka.tls", installed().disk(), ReloadedTls::create);
    }

    private static Material create(CertifiedKey identity, List<X509Certificate> authorities) throws SSLException {
        return new Material(
                JdkTls.keyStore(identity), JdkTls.trustStore(authorities), JdkTls.context(identity, authorities));
    }

    private Material current() {
        return Objects.requireNonNull(material, "configured first").current();
    }

    /** Nodes are identified by name, not by host. */
    @Override
    public SSLEngine createClientSslEngine(String host, int port, String identification) {
        SSLEngine engine = current().context.createSSLEngine(host, port);
        engine.setUseClientMode(true);
        engine.setEnabledProtocols(new String[] {PROTOCOL});
        return engine;
    }

    @Override
    public SSLEngine createServerSslEngine(String host, int port) {
        SSLEngine engine = current().context.createSSLEngine(host, port);
        engine.setUseClientMode(false);
        engine.setNeedClientAuth(requiresCertificate);
        return engine;
    }

    @Override
    public boolean shouldBeRebuilt(Map<String, Object> next) {
        return false;
    }

    @Override
    public Set<String> reconfigurableConfigs() {
        return Set.of();
    }

    @Override
    public KeyStore keystore() {
        return current().keys;
    }

    @Override
    public KeyStore truststore() {
        return current().trusted;
    }

    @Override
    public void close() {
        if (material != null) {
            material.close();
        }
    }
}
