package meridian.time;

import java.net.InetAddress;
import java.time.Duration;
import java.util.Optional;
import meridian.time.ntp.ReferenceInfo;
import meridian.time.ntp.Reply;
import org.jspecify.annotations.Nullable;

/** What we know of one server, or of the clock that PTP follows. */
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
     * @param name for whoever looks at the status
     * @param isOfPool does the name stand for many servers, of which this is one?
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

    /** Of a pool it is of interest which server it was. */
    private String shown() {
        return isOfPool && answeredFrom != null ? name + " " + answeredFrom.getHostAddress() : name;
    }

    void take(@Nullable InetAddress from, Reply.Answer answer, Rate rate) {
        reach = ((reach << 1) | 1) & REACH_BITS;
        answeredFrom = from;
        kernelStamps = answer.kernelStamps();
        error = "";
        answer.earlier().ifPresent(exchange -> memory.complete(exchange, rate));
        memory.add(answer.exchange(), rate);
    }

    void miss(String reason) {
        reach = (reach << 1) & REACH_BITS;
        error = reason;
    }

    void forget() {
        answeredFrom = null;
        memory.forget();
    }

    /** In which the true time is by this server, if it answered any of the last eight questions. */
    Optional<TimeInterval> span(long tick, Rate rate) {
        return reach == 0 ? Optional.empty() : memory.span(tick, rate);
    }

    Optional<Leap> leap() {
        return memory.latest().map(latest -> latest.upstream().leap());
    }

    /** What is passed on to those who ask us. */
    Optional<ReferenceInfo> lineage() {
        return memory.latest().map(latest -> ReferenceInfo.below(latest, answeredFrom));
    }

    TimeStatus.SourceStatus status(TimeStatus.Mark mark, Duration poll, Rate rate, TrueTime.Moment moment) {
        Optional<Exchange> latest = memory.latest();
        Optional<TimeInterval> now = memory.span(moment.tick(), rate);
        return new TimeStatus.SourceStatus(
                shown(),
                mark,
                latest.map(answer -> answer.upstream().stratum()).orElse(0),
                reach,
                poll,
                latest.map(answer -> Duration.ofNanos(moment.tick() - answer.heard())),
                now.map(span -> Duration.ofNanos(span.middle() - moment.time())),
                memory.leastDelay().map(Duration::ofNanos),
                memory.jitter().map(Duration::ofNanos),
                now.map(span -> Duration.ofNanos(span.width() / 2)),
                kernelStamps,
                error);
    }
}
