package meridian.time;

import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import meridian.server.Json;
import org.jspecify.annotations.Nullable;

/** The details in the status of the time component, as {@code meridian time} and the console show them. Unknown values are null. */
public record TimeDetails(
        String state,
        String reason,
        String time,
        @Nullable Double boundSeconds,
        boolean outvoted,
        double ratePpm,
        List<Source> sources,
        List<Peer> peers,
        @Nullable Ptp ptp,
        @Nullable Served served) {
    private static final double NANOS_PER_SECOND = 1e9;
    private static final double MILLIS_PER_SECOND = 1e3;

    public record Source(
            String server,
            String mark,
            int stratum,
            int reach,
            @Nullable Double pollSeconds,
            @Nullable Double sinceAnswerSeconds,
            @Nullable Double offsetSeconds,
            @Nullable Double delaySeconds,
            @Nullable Double jitterSeconds,
            @Nullable Double boundSeconds,
            boolean kernelStamps,
            String error) {}

    public record Peer(
            String node,
            @Nullable Double offsetSeconds,
            @Nullable Double boundSeconds,
            boolean agrees) {}

    public record Ptp(
            @JsonProperty("interface") String card,
            String state,
            String port,
            @Nullable String master,
            @Nullable String grandmaster,
            int steps) {}

    public record Served(String listen, long answered, long refused, long dropped) {}

    static TimeDetails of(TimeStatus status) {
        Now now = status.now();
        return new TimeDetails(
                word(now.state()),
                status.reason(),
                Instant.ofEpochSecond(0, now.time()).toString(),
                seconds(now.bound()),
                status.outvoted(),
                status.ratePpm(),
                status.sources().stream().map(TimeDetails::of).toList(),
                status.peers().stream().map(TimeDetails::of).toList(),
                status.ptp().map(TimeDetails::of).orElse(null),
                status.served().map(TimeDetails::of).orElse(null));
    }

    /** The points for the console's chart: time, offset, and the bound if known, in seconds. */
    static ObjectNode of(List<TimePoint> history) {
        ObjectNode page = Json.object();
        ArrayNode points = page.putArray("points");
        for (TimePoint point : history) {
            ArrayNode row = points.addArray()
                    .add(point.unixMillis() / MILLIS_PER_SECOND)
                    .add(point.offset() / NANOS_PER_SECOND);
            point.bound().ifPresent(bound -> row.add(bound / NANOS_PER_SECOND));
        }
        return page;
    }

    private static Source of(TimeStatus.SourceStatus source) {
        return new Source(
                source.server(),
                word(source.mark()),
                source.stratum(),
                source.reach(),
                seconds(Optional.of(source.poll())),
                seconds(source.sinceResponse()),
                seconds(source.offset()),
                seconds(source.delay()),
                seconds(source.jitter()),
                seconds(source.bound()),
                source.kernelStamps(),
                source.error());
    }

    private static Peer of(TimeStatus.PeerStatus peer) {
        return new Peer(peer.node().name(), seconds(peer.offset()), seconds(peer.bound()), peer.agrees());
    }

    private static Ptp of(TimeStatus.PtpStatus ptp) {
        return new Ptp(
                ptp.card(),
                ptp.state(),
                ptp.identity(),
                ptp.master().orElse(null),
                ptp.grandmaster().orElse(null),
                ptp.steps());
    }

    private static Served of(TimeStatus.ServerCounts served) {
        return new Served(served.listen().toString(), served.responded(), served.refused(), served.dropped());
    }

    private static String word(Enum<?> value) {
        return value.name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    private static @Nullable Double seconds(Optional<Duration> duration) {
        return duration.map(time -> time.toNanos() / NANOS_PER_SECOND).orElse(null);
    }
}
