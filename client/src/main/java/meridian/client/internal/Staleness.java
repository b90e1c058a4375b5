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

    /** Returns the interceptors that send a read's maximum age, and capture its actual age. */
    public List<ClientInterceptor> atMost(Duration maxAge) {
        return List.of(
                Headers.attach("meridian-max-age", maxAge.toMillis() + "ms"),
                MetadataUtils.newCaptureMetadataInterceptor(new AtomicReference<>(), trailers));
    }

    /** Returns the age of the data, which is available after the response. */
    public Optional<Duration> age() {
        return Optional.ofNullable(trailers.get())
                .map(all -> all.get(AGE))
                .map(text -> Duration.ofMillis(Long.parseLong(text.replace("ms", ""))));
    }
}
