package meridian.time;

import java.time.Duration;
import java.util.Optional;
import meridian.time.ntp.Reply;
import meridian.time.ptp.Announce;
import meridian.time.ptp.DelayMeasurement;
import meridian.time.ptp.MeasurementListener;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Converts PTP measurements to exchanges, which are then processed like NTP's: as if the Sync had arrived when our
 * Delay_Req left.
 *
 * @param accuracy assumed for a clock that does not announce its own
 */
record PtpSource(TrueTime time, Optional<Duration> accuracy) implements MeasurementListener {
    private static final Logger log = LoggerFactory.getLogger(PtpSource.class);

    /** NTP's precision exponent for PTP's nanoseconds. */
    private static final int PRECISION = -30;

    @Override
    public void follows(Announce master) {
        log.info("PTP is following the clock {} with grandmaster {}", master.sender(), master.grandmasterText());
        time.ptp().ifPresent(source -> time.forget(source));
    }

    @Override
    public void measured(DelayMeasurement passage) {
        Optional<Duration> bound = passage.master().bound().or(() -> accuracy);
        if (bound.isEmpty()) {
            missed("it does not announce its accuracy: set time.ptp-accuracy to what you know about it");
            return;
        }
        Exchange exchange = exchange(passage, bound.get());
        boolean kernel = passage.observed().ofKernel() && passage.left().ofKernel();
        receive(
                exchange.isPossible()
                        ? new Reply.Response(exchange, kernel)
                        : new Reply.Useless("its timestamps give a negative delay"));
    }

    private static Exchange exchange(DelayMeasurement passage, Duration bound) {
        long gap = Math.max(0, passage.left().tick() - passage.observed().tick());
        Exchange.Upstream upstream = new Exchange.Upstream(
                passage.master().steps() + 1, leap(passage.master()), 0, bound.toNanos(), PRECISION, 0);
        return new Exchange(
                passage.left().tick(),
                passage.received(),
                passage.sent() + gap - TimeInterval.drift(gap),
                passage.left().tick(),
                Math.max(passage.observed().error(), passage.left().error()),
                upstream);
    }

    private static Leap leap(Announce master) {
        if (master.leapsForward()) {
            return Leap.SECOND_INSERTED;
        }
        return master.leapsBack() ? Leap.SECOND_DELETED : Leap.NONE;
    }

    @Override
    public void missed(String reason) {
        receive(new Reply.Useless(reason));
    }

    @Override
    public void left(String reason) {
        receive(new Reply.Gone(reason));
    }

    private void receive(Reply reply) {
        time.ptp().ifPresent(source -> time.received(source, null, reply));
    }
}
