package meridian.etcd;

import io.grpc.Metadata;
import io.grpc.Status;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import meridian.server.config.Kinds;

/** The header that allows a stale read, and the trailer that reports its age. */
public final class Staleness {
    static final Metadata.Key<String> MAX_AGE = Metadata.Key.of("meridian-max-age", Metadata.ASCII_STRING_MARSHALLER);
    public static final Metadata.Key<String> AGE = Metadata.Key.of("meridian-age", Metadata.ASCII_STRING_MARSHALLER);

    private Staleness() {}

    static Duration parse(String text) {
        try {
            return text.equals("any")
                    ? ChronoUnit.FOREVER.getDuration()
                    : Kinds.PERIOD_OR_NONE.parser().apply(text);
        } catch (IllegalArgumentException | ArithmeticException _) {
            throw EtcdErrors.because(Status.INVALID_ARGUMENT.withDescription(
                    "meridian: a maximal age is a time such as 500ms or 10s, or any"));
        }
    }

    /** Rounded up. */
    static void report(Duration age, Metadata trailers) {
        trailers.put(AGE, age.plusMillis(1).minusNanos(1).toMillis() + "ms");
    }
}
