package meridian.time;

import java.util.Optional;
import meridian.time.ntp.ReferenceInfo;
import meridian.time.socket.StampClock;
import org.jspecify.annotations.Nullable;

/**
 * What is known of the time, as of one moment.
 *
 * @param state whether and how
 * @param reason why it is so, in a few words
 * @param truth where the true time is, if that is known
 * @param rate how fast it goes from there
 * @param reading of both clocks when we began to gather what is known
 * @param discipline of our own clock, once a server has told the time or most nodes agree on it
 * @param isOutvoted is the machine's clock not followed, since most nodes' clocks say another time?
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

    /** Where the true time is at a moment, if that is known. */
    Optional<TimeInterval> at(long tick) {
        return Optional.ofNullable(truth).map(span -> {
            TimeInterval aged = rate.age(span, Math.max(tick, span.tick()));
            return lineage == null ? aged : lineage.leap().over(span, aged);
        });
    }

    /** The same, but nobody knows how fast the time goes. */
    TimeEstimate withoutRate() {
        return new TimeEstimate(state, reason, truth, Rate.UNKNOWN, reading, discipline, lineage, isOutvoted);
    }

    /** The same, with nobody to confirm it any more. */
    TimeEstimate aged(String why) {
        return new TimeEstimate(Now.State.HOLDOVER, why, truth, rate, reading, discipline, lineage, isOutvoted);
    }
}
