package meridian.edge.service;

import io.netty.handler.codec.http.EmptyHttpHeaders;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.ssl.SslContext;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import meridian.base.Address;
import meridian.base.Bytes;
import meridian.base.Ticker;
import meridian.server.PrivateNetwork;
import meridian.server.probe.GrpcHealth;
import meridian.server.probe.Http2Probe;
import meridian.server.probe.ProbeConnection;
import meridian.server.probe.ProbeRequest;
import org.jspecify.annotations.Nullable;

/** Runs the configured kind of health check. */
final class EndpointProbe implements Probe {
    private final HealthConfig health;
    private final ServiceConfig config;
    private final PrivateNetwork network;
    private final Ticker ticker;
    private volatile @Nullable SslContext tls;

    EndpointProbe(HealthConfig health, ServiceConfig config, PrivateNetwork network, Ticker ticker) {
        this.network = network;
        this.health = health;
        this.config = config;
        this.ticker = ticker;
        this.tls = tls();
    }

    private @Nullable SslContext tls() {
        return config.tls()
                .map(settings -> settings.context(usesHttp2() ? Protocol.HTTP2 : Protocol.HTTP1))
                .orElse(null);
    }

    private boolean usesHttp2() {
        return health.by() == HealthConfig.By.GRPC || config.protocol() == Protocol.HTTP2;
    }

    @Override
    public void request(Address endpoint, Duration timeout) throws IOException {
        Address address =
                health.port().map(port -> new Address(endpoint.host(), port)).orElse(endpoint);
        try (ProbeConnection connection = new ProbeConnection(address, network, timeout, ticker)) {
            boolean isWell = false;
            try {
                talk(connection, address);
                isWell = true;
            } finally {
                if (!isWell) {
                    readFilesAgain();
                }
            }
        }
    }

    private void talk(ProbeConnection connection, Address address) throws IOException {
        SslContext current = tls;
        if (current != null) {
            connection.secure(current, new Address(config.certifiedName().orElse(address.host()), address.port()));
        }
        switch (health.by()) {
            case TCP -> {}
            case HTTP -> http(connection, address);
            case GRPC -> grpc(connection, address);
        }
    }

    /** The endpoint may be healthy, and the certificates renewed since they were loaded. */
    private void readFilesAgain() {
        try {
            tls = tls();
        } catch (IllegalArgumentException _) {
            // They are being replaced. The next failed check retries.
        }
    }

    private void http(ProbeConnection connection, Address address) throws IOException {
        int bodyMax = health.text().isPresent() ? ProbeRequest.BODY_MAX : 0;
        ProbeRequest request = new ProbeRequest(
                HttpMethod.GET, health.path(), host(address), EmptyHttpHeaders.INSTANCE, Bytes.EMPTY, bodyMax);
        ProbeRequest.Response response =
                usesHttp2() ? Http2Probe.request(connection, request, tls != null) : request.request(connection);
        if (!health.accepts(response.status())) {
            throw new IOException("it answered " + response.status() + " to " + health.path());
        }
        Optional<String> text = health.text();
        if (text.isPresent() && !response.body().toUtf8().contains(text.get())) {
            throw new IOException("its answer to " + health.path() + " has no '" + text.get() + "' in it");
        }
    }

    private void grpc(ProbeConnection connection, Address address) throws IOException {
        ProbeRequest request = GrpcHealth.request(health.grpcService(), host(address));
        GrpcHealth.check(Http2Probe.request(connection, request, tls != null));
    }

    private String host(Address address) {
        return health.host().orElse(address.toString());
    }
}
