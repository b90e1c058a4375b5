package meridian.client.internal;

import io.grpc.ClientInterceptor;
import io.grpc.Metadata;
import io.grpc.stub.MetadataUtils;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;

/** Sends the maximum staleness of one read, and receives the response's age. */
public final class Staleness {
    private static final Metadata.Key<String> AGE = Metadata.Key.of("meridian-age", Metadata.ASCII_STRING_MARSHALLER);

    private final AtomicReference<Metadata> trailers = new AtomicReference<>();

    /** For the read's request. */
    public List<ClientInterceptor> atMost(Duration maxAge) {
        return List.of(
                Headers.attach("meridian-max-age", maxAge.toMillis() + "ms"),
                MetadataUtils.newCaptureMetadataInterceptor(new AtomicReference<>(), trailers));
    }

    /** Available after the response. */
    public Optional<Duration> age() {
        return Optional.ofNullable(trailers.get())
                .map(all -> all.get(AGE))
                .map(text -> Duration.ofMillis(Long.parseLong(text.replace("ms", ""))));
    }
}
