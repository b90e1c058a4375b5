package meridian.time;

import java.util.Optional;
import meridian.time.ntp.ReferenceInfo;
import meridian.time.socket.StampClock;
import org.jspecify.annotations.Nullable;

/**
 * The time estimate as of one moment.
 *
 * @param state the synchronisation state
 * @param reason a short explanation of the state
 * @param truth the interval of the true time, if known
 * @param rate its frequency bounds
 * @param reading of both clocks at the estimate's epoch
 * @param discipline of our clock, once a server or a majority of nodes has provided the time
 * @param isOutvoted whether the machine's clock is ignored because most nodes disagree with it
 */
record TimeEstimate(
        Now.State state,
        String reason,
        @Nullable TimeInterval truth,
        Rate rate,
        StampClock.Reading reading,
        @Nullable ClockDiscipline discipline,
        @Nullable ReferenceInfo lineage,
        boolean isOutvoted) {

    static TimeEstimate none(
            Now.State state, String reason, StampClock.Reading reading, @Nullable ClockDiscipline discipline) {
        return new TimeEstimate(state, reason, null, Rate.UNKNOWN, reading, discipline, null, false);
    }

    static TimeEstimate common(
            Now.State state,
            String reason,
            StampClock.Reading reading,
            @Nullable ClockDiscipline discipline,
            boolean isOutvoted) {
        return new TimeEstimate(state, reason, null, Rate.UNKNOWN, reading, discipline, null, isOutvoted);
    }

    /** The interval of the true time at a moment, if known. */
    Optional<TimeInterval> at(long tick) {
        return Optional.ofNullable(truth).map(span -> {
            TimeInterval aged = rate.age(span, Math.max(tick, span.tick()));
            return lineage == null ? aged : lineage.leap().over(span, aged);
        });
    }

    /** A copy without the frequency estimate. */
    TimeEstimate withoutRate() {
        return new TimeEstimate(state, reason, truth, Rate.UNKNOWN, reading, discipline, lineage, isOutvoted);
    }

    /** A copy that no source confirms any more. */
    TimeEstimate aged(String why) {
        return new TimeEstimate(Now.State.HOLDOVER, why, truth, rate, reading, discipline, lineage, isOutvoted);
    }
}
