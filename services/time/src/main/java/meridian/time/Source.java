package meridian.time;

import java.net.InetAddress;
import java.time.Duration;
import java.util.Optional;
import meridian.time.ntp.ReferenceInfo;
import meridian.time.ntp.Reply;
import org.jspecify.annotations.Nullable;

/** State of one time source: an NTP server, or the PTP master. */
public final class Source {
    private static final int REACH_BITS = 0xff;

    private final String name;
    private final boolean isOfPool;
    private final SourceMemory memory = new SourceMemory();
    private @Nullable InetAddress answeredFrom;
    private int reach;
    private boolean kernelStamps;
    private String error;

    /**
     * @param name for the status
     * @param isOfPool whether the name is a pool, of which this is one server
     * @param error why it cannot be used yet
     */
    Source(String name, boolean isOfPool, String error) {
        this.name = name;
        this.isOfPool = isOfPool;
        this.error = error;
    }

    public String name() {
        return name;
    }

    /** For a pool, includes the actual server. */
    private String shown() {
        return isOfPool && answeredFrom != null ? name + " " + answeredFrom.getHostAddress() : name;
    }

    void take(@Nullable InetAddress from, Reply.Response response, Rate rate) {
        reach = ((reach << 1) | 1) & REACH_BITS;
        answeredFrom = from;
        kernelStamps = response.kernelStamps();
        error = "";
        response.earlier().ifPresent(exchange -> memory.complete(exchange, rate));
        memory.add(response.exchange(), rate);
    }

    void miss(String reason) {
        reach = (reach << 1) & REACH_BITS;
        error = reason;
    }

    void forget() {
        answeredFrom = null;
        memory.forget();
    }

    /** This server's interval of the true time, if it responded to any of the last eight requests. */
    Optional<TimeInterval> span(long tick, Rate rate) {
        return reach == 0 ? Optional.empty() : memory.span(tick, rate);
    }

    Optional<Leap> leap() {
        return memory.latest().map(latest -> latest.upstream().leap());
    }

    /** The reference data passed on to our clients. */
    Optional<ReferenceInfo> lineage() {
        return memory.latest().map(latest -> ReferenceInfo.below(latest, answeredFrom));
    }

    TimeStatus.SourceStatus status(TimeStatus.Mark mark, Duration poll, Rate rate, TrueTime.Moment moment) {
        Optional<Exchange> latest = memory.latest();
        Optional<TimeInterval> now = memory.span(moment.tick(), rate);
        return new TimeStatus.SourceStatus(
                shown(),
                mark,
                latest.map(response -> response.upstream().stratum()).orElse(0),
                reach,
                poll,
                latest.map(response -> Duration.ofNanos(moment.tick() - response.observed())),
                now.map(span -> Duration.ofNanos(span.middle() - moment.time())),
                memory.leastDelay().map(Duration::ofNanos),
                memory.jitter().map(Duration::ofNanos),
                now.map(span -> Duration.ofNanos(span.width() / 2)),
                kernelStamps,
                error);
    }
}
