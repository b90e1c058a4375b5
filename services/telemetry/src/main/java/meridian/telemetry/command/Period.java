package meridian.telemetry.command;

import java.time.DateTimeException;
import java.time.Duration;
import java.time.OffsetDateTime;
import java.util.Collections;
import java.util.List;
import meridian.base.Amount;
import meridian.base.Machine;
import meridian.command.ApiCall;
import meridian.command.ClusterConnection;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Option;

/** The options that select a time and a region. */
public final class Period {
    private static final Duration TIMEOUT_MIN = Duration.ofMinutes(2);

    @Option(
            names = "--since",
            paramLabel = "TIME",
            converter = Time.class,
            description =
                    "A duration such as 15m, or a time such as 2027-01-31T12:00Z (default: an hour before the end).")
    @Nullable
    Long from;

    @Option(
            names = "--until",
            paramLabel = "TIME",
            converter = Time.class,
            description = "The end, in the same form (default: now).")
    @Nullable
    Long to;

    @Option(names = "--region", paramLabel = "REGION", description = "Only from this region.")
    @Nullable
    String region;

    static final class Time implements CommandLine.ITypeConverter<Long> {
        @Override
        public Long convert(String text) {
            try {
                return text.contains("T")
                        ? OffsetDateTime.parse(text).toInstant().toEpochMilli()
                        : Machine.clock().unixMillis() - Amount.duration(text).toMillis();
            } catch (IllegalArgumentException | DateTimeException _) {
                throw new CommandLine.TypeConversionException(
                        "expected a duration such as 15m, or a time such as 2027-01-31T12:00Z");
            }
        }
    }

    /** A search may have to start the worker and to fetch files, which takes longer than other calls. */
    static <Q, R> R search(ClusterConnection cluster, ApiCall<Q, R> call, Q search) {
        return call.send(cluster.api(), search, Collections.max(List.of(TIMEOUT_MIN, cluster.timeout())));
    }
}
