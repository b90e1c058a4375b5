package meridian.time;

import java.net.InetAddress;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import meridian.base.Clock;
import meridian.base.NodeId;
import meridian.base.Ticker;
import meridian.time.ntp.NtpPacket;
import meridian.time.ntp.ReferenceInfo;
import meridian.time.ntp.Reply;
import meridian.time.socket.StampClock;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Combines server responses into the current time and its bounds. The estimate is based on the monotonic clock, which
 * stops during suspend; so the machine's clock is read too, and when their offset changes, the estimate is discarded
 * until servers respond again.
 */
public final class TrueTime {
    private static final Logger log = LoggerFactory.getLogger(TrueTime.class);

    /** No suspend is shorter, and clocks that are steered together diverge by less. */
    private static final long DISRUPTION_FROM = 1_000_000;

    private static final double PPM = 1e6;

    private final TimeConfig config;
    private final Steering steering;
    private final Ticker ticker;
    private final StampClock clocks;
    private final Sources sources;
    private final RateFit fit = new RateFit();
    private final CommonTime common;

    private final NodeClock own;

    public TrueTime(TimeConfig config, Steering steering, Clock machine, Ticker ticker) {
        this.config = config;
        this.steering = steering;
        this.ticker = ticker;
        this.clocks = new StampClock(machine, ticker);
        this.sources = new Sources(config);
        this.common = new CommonTime(config.peersApartMax());
        TimeEstimate nothing =
                TimeEstimate.none(Now.State.FREE_RUNNING, "no server has provided the time yet", clocks.read(), null);
        this.own = new NodeClock(machine, ticker, nothing);
    }

    /** One per polled server, in configuration order. */
    public List<Source> servers() {
        return sources.servers();
    }

    /** The PTP master. */
    Optional<Source> ptp() {
        return sources.ptp();
    }

    public Now now() {
        NodeClock.Sample sample = own.poll();
        TimeEstimate known = sample.known();
        long slept = sample.slept();
        if (Math.abs(slept) > DISRUPTION_FROM && isDisrupted(known)) {
            disrupt(known);
            return now();
        }
        if (known.truth() == null) {
            return Now.unknown(known.state(), sample.time());
        }
        TimeInterval span = known.at(sample.tick()).orElseThrow();
        Now now = new Now(known.state(), sample.time(), span.earliest(), span.latest() + late(sample));
        return isTooVague(now) ? Now.unknown(Now.State.FREE_RUNNING, sample.time()) : now;
    }

    /** The machine may have paused between the two readings, or been suspended too briefly to detect. */
    private static long late(NodeClock.Sample sample) {
        return Math.max(0, sample.slept() - sample.known().reading().error());
    }

    /** The machine's time until the first synchronisation, and monotonic from then on. */
    public long unixNanos() {
        return own.unixNanos();
    }

    private boolean isTooVague(Now now) {
        return now.bound().map(bound -> bound.compareTo(config.boundMax()) > 0).orElse(true);
    }

    /** Checks again more carefully: the thread may only have been descheduled between two readings. */
    private boolean isDisrupted(TimeEstimate known) {
        StampClock.Reading reading = clocks.read();
        long apart = Math.abs(reading.distance() - known.reading().distance());
        return apart - reading.error() - known.reading().error() > DISRUPTION_FROM;
    }

    private synchronized void disrupt(TimeEstimate known) {
        if (!epoch().equals(known.reading())) {
            return;
        }
        StampClock.Reading reading = clocks.read();
        double seconds = (reading.distance() - known.reading().distance()) / 1e9;
        String reason = String.format("the machine was suspended, or its clock was stepped by %+.3f s", seconds);
        log.atLevel(known.truth() == null ? Level.INFO : Level.WARN)
                .log("The time is unknown until a server or a majority of nodes provides it: {}", reason);
        sources.forget();
        common.forget();
        fit.forget();
        Now.State state = known.discipline() == null ? Now.State.FREE_RUNNING : Now.State.DISRUPTED;
        own.know(tick -> TimeEstimate.none(state, reason, reading, known.discipline()));
    }

    /** The reading at which the estimate began; a different one means that it was reset. */
    public StampClock.Reading epoch() {
        return own.knowledge().reading();
    }

    /** Checks that the estimate is still valid. Call it about every second. */
    public synchronized void watch() {
        now();
        // A suspend too short to reset the estimate would be mistaken for a slow clock.
        if (!steering.isAbsent() || !clocks.read().isOfOneClock(epoch())) {
            sources.forgetRate();
            TimeEstimate known = own.knowledge();
            own.know(_ -> known.withoutRate());
        }
    }

    /** Records the result of a request. */
    public synchronized void received(Source source, @Nullable InetAddress from, Reply reply) {
        watch();
        if (reply instanceof Reply.Response response
                && isOfThisEpoch(response.exchange().requested())) {
            sources.take(source, from, response);
            sources.agreed(ticker.nanos()).ifPresentOrElse(this::accept, this::holdOver);
            return;
        }
        source.miss(
                reply instanceof Reply.Response
                        ? "the request was sent before the machine slept or its clock was set"
                        : reply.errorMessage());
        if (reply.isLast()) {
            source.forget();
        }
        if (sources.agreed(ticker.nanos()).isEmpty()) {
            holdOver();
        }
    }

    /** Whether it is a falseticker. */
    public synchronized boolean isOutvoted(Source source) {
        return sources.isOutvoted(source, ticker.nanos());
    }

    /** Discards its samples, since it is now a different server. */
    public synchronized void forget(Source source) {
        source.forget();
    }

    private boolean isOfThisEpoch(long requested) {
        return requested - own.knowledge().reading().tick() > 0;
    }

    /** Sets the other nodes, and re-evaluates their clocks. */
    synchronized void met(Set<NodeId> peers) {
        common.met(peers);
        follow();
    }

    public synchronized void received(PeerClock clock) {
        now();
        if (isOfThisEpoch(clock.requested())) {
            common.received(clock);
            follow();
        }
    }

    /** Follows the majority of nodes while no server provides the time. */
    private void follow() {
        if (own.knowledge().truth() == null) {
            StampClock.Reading reading = clocks.read();
            common.agreed(reading).ifPresentOrElse(agreement -> follow(agreement, reading), () -> goAlone(reading));
        }
    }

    private void follow(CommonTime.Agreement agreement, StampClock.Reading reading) {
        TimeEstimate known = own.knowledge();
        TimeInterval span = agreement.span();
        String reason = agreement.text(reading);
        if (agreement.withUs() == known.isOutvoted()) {
            log.warn("Following the time of the majority of nodes: {}", reason);
        }
        long target = agreement.withUs() ? Math.clamp(reading.wall(), span.earliest(), span.latest()) : span.middle();
        own.know(tick -> TimeEstimate.common(
                Now.State.COMMON, reason, known.reading(), steered(known, span, target, 0, tick), !agreement.withUs()));
    }

    /** The discipline from a moment on, towards a slightly earlier estimate. */
    private static ClockDiscipline steered(
            TimeEstimate known, TimeInterval truth, long target, double rate, long tick) {
        TimeInterval later = truth.at(Math.max(tick, truth.tick()));
        long moved = target + later.tick() - truth.tick();
        ClockDiscipline discipline = known.discipline();
        return discipline == null ? ClockDiscipline.from(later.tick(), moved) : discipline.steered(later, moved, rate);
    }

    /** Without a majority, follows the machine's clock if that agreed with the last majority. */
    private void goAlone(StampClock.Reading reading) {
        TimeEstimate known = own.knowledge();
        ClockDiscipline discipline = known.discipline();
        if (discipline == null || known.state() == Now.State.DISRUPTED) {
            return;
        }
        String reason = "no server provides the time, and too few nodes can be reached or agree";
        TimeInterval local = common.local(reading);
        own.know(tick -> TimeEstimate.common(
                Now.State.FREE_RUNNING,
                reason,
                known.reading(),
                known.isOutvoted() ? discipline : steered(known, local, reading.wall(), 0, tick),
                known.isOutvoted()));
    }

    /** Our error bound after a period, from NTP servers only; empty if they do not agree. */
    synchronized Optional<Duration> boundByServers(Duration later) {
        now();
        NodeClock.Sample sample = own.poll();
        long tick = sample.tick() + later.toNanos();
        long time = sample.time() + later.toNanos();
        return sources.byServers(tick)
                .map(span -> new Now(Now.State.SYNCHRONISED, time, span.earliest(), span.latest() + late(sample)))
                .filter(now -> !isTooVague(now))
                .flatMap(Now::bound);
    }

    /** Our clock's reading at a monotonic time, extrapolated if necessary. */
    public long unixNanosAt(long tick) {
        NodeClock.Sample sample = own.poll();
        ClockDiscipline discipline = sample.known().discipline();
        return discipline == null ? sample.time() + tick - sample.tick() : discipline.at(tick);
    }

    private void accept(TimeInterval truth) {
        TimeEstimate known = own.knowledge();
        fit.add(truth);
        long target = fit.bestEstimate();
        if (known.state() != Now.State.SYNCHRONISED) {
            log.info("Time synchronised to within {} µs", truth.width() / 2_000);
        }
        String reason = sources.agreement(truth);
        Rate measured = sources.measure(truth);
        ReferenceInfo lineage = sources.lineage(truth).orElseThrow();
        own.know(tick -> new TimeEstimate(
                Now.State.SYNCHRONISED,
                reason,
                truth,
                measured,
                known.reading(),
                steered(known, truth, target, fit.rate(), tick),
                lineage,
                false));
    }

    private void holdOver() {
        TimeEstimate known = own.knowledge();
        String reason = sources.disagreement(ticker.nanos());
        if (known.truth() != null) {
            if (known.state() == Now.State.SYNCHRONISED) {
                log.warn("Time synchronisation degraded: {}", reason);
            }
            own.know(tick -> known.aged(reason));
        } else if (known.state() != Now.State.COMMON) {
            own.know(tick -> TimeEstimate.none(known.state(), reason, known.reading(), known.discipline()));
        }
    }

    /** Our time's reference, once synchronised. */
    public Optional<Provenance> provenance() {
        TimeEstimate known = own.knowledge();
        return known.truth() == null || known.lineage() == null || known.discipline() == null
                ? Optional.empty()
                : Optional.of(new Provenance(
                        known.lineage(), known.discipline().at(known.truth().tick())));
    }

    synchronized TimeStatus status(
            List<Duration> polls, Optional<TimeStatus.PtpStatus> link, Optional<TimeStatus.ServerCounts> served) {
        Now now = now();
        TimeEstimate known = own.knowledge();
        Moment moment = new Moment(ticker.nanos(), now.time());
        Optional<TimeInterval> truth = known.at(moment.tick());
        List<TimeStatus.SourceStatus> all = sources.status(polls, truth, moment);
        boolean vague = known.truth() != null && !now.isBounded();
        String reason =
                vague ? known.reason() + ", and the time may be wrong by more than time.bound-max" : known.reason();
        return new TimeStatus(now, reason, known.isOutvoted(), fit.rate() * PPM, all, peers(moment), link, served);
    }

    private List<TimeStatus.PeerStatus> peers(Moment moment) {
        Optional<CommonTime.Agreement> agreement = common.agreed(clocks.read());
        return common.peers().stream()
                .sorted(Comparator.comparing(NodeId::name))
                .map(peer -> common.status(peer, agreement, moment))
                .toList();
    }

    /** A simultaneous reading of the monotonic clock and ours. */
    record Moment(long tick, long time) {}

    /** @param updated when, on our clock, servers last agreed */
    public record Provenance(ReferenceInfo lineage, long updated) {
        /** Whether it is within NTP's maximum stratum. */
        public boolean isNearEnough() {
            return lineage.stratum() <= NtpPacket.STRATUM_MAX;
        }
    }
}
