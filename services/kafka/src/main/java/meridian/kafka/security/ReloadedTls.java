package meridian.kafka.security;

import java.nio.file.Path;
import java.security.KeyStore;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import meridian.base.Machine;
import meridian.server.JdkTls;
import meridian.server.ReloadedFiles;
import meridian.server.RemoteKey;
import meridian.server.TlsFiles;
import org.apache.kafka.common.config.SslConfigs;
import org.apache.kafka.common.security.auth.SslEngineFactory;
import org.jspecify.annotations.Nullable;

/**
 * TLS for the broker's listeners, and for the node's own clients of them. New connections use changed files without a restart. The private
 * keys stay in the node: see {@link RemoteKey}.
 */
public final class ReloadedTls implements SslEngineFactory {
    private static final String PROTOCOL = "TLSv1.3";
    private static final String CERTIFICATE = SslConfigs.SSL_KEYSTORE_LOCATION_CONFIG;
    private static final String AUTHORITIES = SslConfigs.SSL_TRUSTSTORE_LOCATION_CONFIG;
    private static final String CLIENT_AUTH = "ssl.client.auth";

    private boolean requiresCertificate;
    private @Nullable ReloadedFiles<SSLContext> context;

    /** Returns the settings of a client that trusts these files' authorities. */
    public static Map<String, String> forClient(TlsFiles files) {
        Map<String, String> settings = new HashMap<>();
        settings.put(SslConfigs.SSL_ENGINE_FACTORY_CLASS_CONFIG, ReloadedTls.class.getName());
        files.authorities().ifPresent(file -> settings.put(AUTHORITIES, file.toString()));
        return settings;
    }

    /** Returns the settings of a listener, without its prefix. */
    public static Map<String, String> forServer(TlsFiles files, boolean requiresCertificate) {
        Map<String, String> settings = forClient(files);
        settings.put(CERTIFICATE, files.certificate().toString());
        settings.put(CLIENT_AUTH, requiresCertificate ? "required" : "none");
        return settings;
    }

    @Override
    public void configure(Map<String, ?> settings) {
        Optional<Path> certificate = path(settings, CERTIFICATE);
        Optional<Path> authorities = path(settings, AUTHORITIES);
        requiresCertificate = "required".equals(settings.get(CLIENT_AUTH));
        context = certificate.isPresent()
                ? new TlsFiles(certificate.get(), RemoteKey.FILE, authorities)
                        .open("kafka.tls", Machine.disk(), JdkTls::context)
                : ReloadedFiles.open(
                        "peer.tls",
                        authorities.stream().toList(),
                        Machine.disk(),
                        contents -> JdkTls.trusting(contents.certificates(authorities.orElseThrow())));
    }

    private static Optional<Path> path(Map<String, ?> settings, String name) {
        return Optional.ofNullable(settings.get(name)).map(value -> Path.of(value.toString()));
    }

    private SSLEngine createEngine(String host, int port) {
        return Objects.requireNonNull(context, "configured first").current().createSSLEngine(host, port);
    }

    /** Nodes are identified by name, not by host. */
    @Override
    public SSLEngine createClientSslEngine(String host, int port, String identification) {
        SSLEngine engine = createEngine(host, port);
        engine.setUseClientMode(true);
        engine.setEnabledProtocols(new String[] {PROTOCOL});
        return engine;
    }

    @Override
    public SSLEngine createServerSslEngine(String host, int port) {
        SSLEngine engine = createEngine(host, port);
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

    /** Kafka needs the two stores only to check new settings. */
    @Override
    public @Nullable KeyStore keystore() {
        return null;
    }

    @Override
    public @Nullable KeyStore truststore() {
        return null;
    }

    @Override
    public void close() {
        if (context != null) {
            context.close();
        }
    }
}
