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
import meridian.time.ntp.ReferenceInfo;
import meridian.time.ntp.NtpPacket;
import meridian.time.ntp.Reply;
import meridian.time.socket.StampClock;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Takes in what servers answer, and tells what time it is. All that is known goes by the monotonic clock, which does not
 * count while a machine sleeps; so the machine's own clock is read along, and when the distance of the two changes,
 * nothing is known any more until servers have answered again.
 */
public final class TrueTime {
    private static final Logger log = LoggerFactory.getLogger(TrueTime.class);

    /** No machine sleeps for less, and clocks that are steered together do not part by as much. */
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
                TimeEstimate.none(Now.State.FREE_RUNNING, "no server has told the time yet", clocks.read(), null);
        this.own = new NodeClock(machine, ticker, nothing);
    }

    /** One of each server that is asked, in the order of the configuration. */
    public List<Source> servers() {
        return sources.servers();
    }

    /** The clock that PTP follows. */
    Optional<Source> ptp() {
        return sources.ptp();
    }

    public Now now() {
        NodeClock.Look look = own.poll();
        TimeEstimate known = look.known();
        long slept = look.slept();
        if (Math.abs(slept) > DISRUPTION_FROM && isDisrupted(known)) {
            disrupt(known);
            return now();
        }
        if (known.truth() == null) {
            return Now.unknown(known.state(), look.time());
        }
        TimeInterval span = known.at(look.tick()).orElseThrow();
        Now now = new Now(known.state(), look.time(), span.earliest(), span.latest() + late(look));
        return isTooVague(now) ? Now.unknown(Now.State.FREE_RUNNING, look.time()) : now;
    }

    /** The machine may have been still between the two readings, or have slept for less than is noticed. */
    private static long late(NodeClock.Look look) {
        return Math.max(0, look.slept() - look.known().reading().error());
    }

    /** What our clock shows: the machine's time until somebody has told a better one, and from then on never less. */
    public long unixNanos() {
        return own.unixNanos();
    }

    private boolean isTooVague(Now now) {
        return now.bound().map(bound -> bound.compareTo(config.boundMax()) > 0).orElse(true);
    }

    /** Looks again, with care: the thread may only have waited for a processor between two readings. */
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
        String reason = String.format("the machine slept, or its clock was set: it moved by %+.3f s", seconds);
        log.atLevel(known.truth() == null ? Level.INFO : Level.WARN)
                .log("What time it is, is not known until a server or most nodes tell: {}", reason);
        sources.forget();
        common.forget();
        fit.forget();
        Now.State state = known.discipline() == null ? Now.State.FREE_RUNNING : Now.State.DISRUPTED;
        own.know(tick -> TimeEstimate.none(state, reason, reading, known.discipline()));
    }

    /** What all that is known began with: another one means that everything was forgotten. */
    public StampClock.Reading epoch() {
        return own.knowledge().reading();
    }

    /** Sees whether what is known still holds. To be called every second or so. */
    public synchronized void watch() {
        now();
        // A sleep that is too short to forget everything for would be taken for a clock that runs slow.
        if (!steering.isAbsent() || !clocks.read().isOfOneClock(epoch())) {
            sources.forgetRate();
            TimeEstimate known = own.knowledge();
            own.know(_ -> known.withoutRate());
        }
    }

    /** Takes in what became of a question. */
    public synchronized void heard(Source source, @Nullable InetAddress from, Reply reply) {
        watch();
        if (reply instanceof Reply.Answer answer
                && isOfThisEpoch(answer.exchange().asked())) {
            sources.take(source, from, answer);
            sources.agreed(ticker.nanos()).ifPresentOrElse(this::believe, this::holdOver);
            return;
        }
        source.miss(
                reply instanceof Reply.Answer
                        ? "it was asked before the machine slept or its clock was set"
                        : reply.complaint());
        if (reply.isLast()) {
            source.forget();
        }
        if (sources.agreed(ticker.nanos()).isEmpty()) {
            holdOver();
        }
    }

    /** Does what it says contradict what most others do? */
    public synchronized boolean isOutvoted(Source source) {
        return sources.isOutvoted(source, ticker.nanos());
    }

    /** What it said counts no more, since it is another one now. */
    public synchronized void forget(Source source) {
        source.forget();
    }

    private boolean isOfThisEpoch(long asked) {
        return asked - own.knowledge().reading().tick() > 0;
    }

    /** Says which other nodes there are, and goes by what is known of their clocks. */
    synchronized void met(Set<NodeId> peers) {
        common.met(peers);
        follow();
    }

    public synchronized void heard(PeerClock clock) {
        now();
        if (isOfThisEpoch(clock.asked())) {
            common.heard(clock);
            follow();
        }
    }

    /** Goes with most of the nodes, as long as no server tells the time. */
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
            log.warn("The time is that of most nodes: {}", reason);
        }
        long target = agreement.withUs() ? Math.clamp(reading.wall(), span.earliest(), span.latest()) : span.middle();
        own.know(tick -> TimeEstimate.common(
                Now.State.COMMON, reason, known.reading(), steered(known, span, target, 0, tick), !agreement.withUs()));
    }

    /** The course from a moment on, towards what was found to be the time a little before. */
    private static ClockDiscipline steered(TimeEstimate known, TimeInterval truth, long target, double rate, long tick) {
        TimeInterval later = truth.at(Math.max(tick, truth.tick()));
        long moved = target + later.tick() - truth.tick();
        ClockDiscipline discipline = known.discipline();
        return discipline == null ? ClockDiscipline.from(later.tick(), moved) : discipline.steered(later, moved, rate);
    }

    /** Without most of the nodes a machine's clock is followed that was right when they were there. */
    private void goAlone(StampClock.Reading reading) {
        TimeEstimate known = own.knowledge();
        ClockDiscipline discipline = known.discipline();
        if (discipline == null || known.state() == Now.State.DISRUPTED) {
            return;
        }
        String reason = "no server tells the time, and too few nodes can be reached or agree";
        TimeInterval ours = common.ours(reading);
        own.know(tick -> TimeEstimate.common(
                Now.State.FREE_RUNNING,
                reason,
                known.reading(),
                known.isOutvoted() ? discipline : steered(known, ours, reading.wall(), 0, tick),
                known.isOutvoted()));
    }

    /** By how much our clock may be wrong after a while if only servers are believed; nothing when they do not agree. */
    synchronized Optional<Duration> boundByServers(Duration later) {
        now();
        NodeClock.Look look = own.poll();
        long tick = look.tick() + later.toNanos();
        long time = look.time() + later.toNanos();
        return sources.byServers(tick)
                .map(span -> new Now(Now.State.SYNCHRONISED, time, span.earliest(), span.latest() + late(look)))
                .filter(now -> !isTooVague(now))
                .flatMap(Now::bound);
    }

    /** What our clock showed, or will show if nothing is heard, at a moment of the monotonic one. */
    public long unixNanosAt(long tick) {
        NodeClock.Look look = own.poll();
        ClockDiscipline discipline = look.known().discipline();
        return discipline == null ? look.time() + tick - look.tick() : discipline.at(tick);
    }

    private void believe(TimeInterval truth) {
        TimeEstimate known = own.knowledge();
        fit.add(truth);
        long target = fit.likeliest();
        if (known.state() != Now.State.SYNCHRONISED) {
            log.info("The time is known to {} µs", truth.width() / 2_000);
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
                log.warn("The time is known less well from now on: {}", reason);
            }
            own.know(tick -> known.aged(reason));
        } else if (known.state() != Now.State.COMMON) {
            own.know(tick -> TimeEstimate.none(known.state(), reason, known.reading(), known.discipline()));
        }
    }

    /** Where our time comes from, once it is known. */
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

    /** What the monotonic clock and ours show together. */
    record Moment(long tick, long time) {}

    /** @param updated when, on our clock, servers last agreed */
    public record Provenance(ReferenceInfo lineage, long updated) {
        /** NTP counts no more than so many servers one behind the other. */
        public boolean isNearEnough() {
            return lineage.stratum() <= NtpPacket.STRATUM_MAX;
        }
    }
}
