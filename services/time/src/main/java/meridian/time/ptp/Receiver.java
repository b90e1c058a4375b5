package meridian.time.ptp;

import java.net.InetAddress;
import java.time.Duration;
import java.util.Optional;
import meridian.base.Randomness;
import org.jspecify.annotations.Nullable;

/**
 * The receiver side of a port: takes the master's Syncs, and occasionally sends a Delay_Req right after one, so that
 * hardly any time passes between the two.
 */
final class Receiver {
    private static final long NANOS_PER_SECOND = Duration.ofSeconds(1).toNanos();

    /** Timeout for a measurement. */
    private static final long TIMEOUT = 4 * NANOS_PER_SECOND;

    /** The maximum Delay_Req interval, in log2 seconds: more than the default profile allows. */
    private static final int DELAY_INTERVAL_MOST = 5;

    private static final int DELAY_INTERVAL_LEAST = -7;
    private static final int SEQUENCES = 0x10000;

    private final PtpSettings settings;
    private final boolean isAskedAlone;
    private final InetAddress address;
    private final PortIdentity us;
    private final OwnTime own;
    private final PtpTransport wire;
    private final MeasurementListener findings;
    private final Randomness randomness;
    private Announce master;
    private @Nullable ReceivedSync sync;
    private Message.@Nullable FollowUp early;
    private @Nullable Request request;
    private int sequence;
    private int delayInterval = PtpSettings.LOG_DELAY_INTERVAL;
    private long requestDue;
    private long missedDue;
    private boolean hasMeasured;
    private long offset;
    private long delay;

    /** @param alone the master's address, for unicast */
    Receiver(
            PtpSettings settings,
            PortIdentity us,
            Announce master,
            Optional<InetAddress> alone,
            OwnTime own,
            PtpTransport wire,
            MeasurementListener findings,
            Randomness randomness,
            long now) {
        this.settings = settings;
        this.isAskedAlone = alone.isPresent();
        this.address = alone.orElse(PtpTransport.ALL);
        this.us = us;
        this.master = master;
        this.own = own;
        this.wire = wire;
        this.findings = findings;
        this.randomness = randomness;
        this.requestDue = now;
        this.missedDue = now + TIMEOUT;
        findings.follows(master);
    }

    Announce master() {
        return master;
    }

    boolean hasMeasured() {
        return hasMeasured;
    }

    /** Our clock's last measured offset from the master, in nanoseconds. */
    long offset() {
        return offset;
    }

    long delay() {
        return delay;
    }

    /** An updated Announce of the same master. */
    void receive(Announce news) {
        master = news;
    }

    void receive(Message.Sync message, Stamp received) {
        if (!message.header().source().equals(master.sender())) {
            return;
        }
        sync = new ReceivedSync(message, received);
        if (!message.header().has(Header.TWO_STEPS)) {
            timed(message.origin() + message.header().correctionNanos());
        } else if (early != null && isAbout(early.header(), message)) {
            followed(early);
        }
    }

    /** A Follow_Up may overtake its Sync, since they use different ports. */
    void receive(Message.FollowUp message) {
        if (!message.header().source().equals(master.sender())) {
            return;
        }
        if (sync != null && sync.origin().isEmpty() && isAbout(message.header(), sync.message())) {
            followed(message);
        } else {
            early = message;
        }
    }

    /** Multicast and unicast have separate sequence numbers. */
    private static boolean isAbout(Header followUp, Message.Sync message) {
        return followUp.sequence() == message.header().sequence()
                && followUp.has(Header.TO_ONE) == message.header().has(Header.TO_ONE);
    }

    private void followed(Message.FollowUp message) {
        early = null;
        ReceivedSync received = sync;
        if (received != null) {
            timed(message.origin()
                    + message.header().correctionNanos()
                    + received.message().header().correctionNanos());
        }
    }

    private void timed(long origin) {
        ReceivedSync received = sync;
        if (received == null) {
            return;
        }
        ReceivedSync timed = new ReceivedSync(received.message(), received.stamp(), Optional.of(origin));
        sync = timed;
        if (timed.stamp().tick() - requestDue >= 0) {
            request(timed);
        }
    }

    private void request(ReceivedSync after) {
        sequence = (sequence + 1) % SEQUENCES;
        double pause = 2 * randomness.nextDouble() * Math.scalb(1.0, delayInterval);
        requestDue = after.stamp().tick() + (long) (pause * NANOS_PER_SECOND);
        Header header = Header.request(Header.DELAY_REQUEST, settings.domain(), us, sequence);
        Message question = new Message.DelayRequest(isAskedAlone ? header.toOne() : header);
        Stamp left = wire.sendStamped(question.bytes(), address);
        request = new Request(sequence, left, after);
    }

    void receive(Message.DelayResponse message, long now) {
        Request requested = request;
        if (requested == null || !responses(message, requested)) {
            return;
        }
        delayInterval = Math.clamp(message.header().interval(delayInterval), DELAY_INTERVAL_LEAST, DELAY_INTERVAL_MOST);
        request = null;
        measured(requested, message.received() - message.header().correctionNanos());
        missedDue = now + TIMEOUT + (long) Math.scalb(2.0 * NANOS_PER_SECOND, delayInterval);
    }

    private boolean responses(Message.DelayResponse message, Request requested) {
        return message.requester().equals(us)
                && message.header().source().equals(master.sender())
                && message.header().sequence() == requested.sequence();
    }

    private void measured(Request requested, long received) {
        long ahead = master.aheadOfUtc(settings.utcOffset()).toNanos();
        ReceivedSync observed = requested.after();
        DelayMeasurement passage = new DelayMeasurement(
                observed.origin().orElseThrow() - ahead, observed.stamp(), requested.left(), received - ahead, master);
        hasMeasured = true;
        delay = Math.max(0, passage.delay() / 2);
        offset = own.at(passage.observed().tick()) - passage.sent() - delay;
        findings.measured(passage);
    }

    void live(long now) {
        if (now - missedDue >= 0) {
            missedDue = now + TIMEOUT;
            findings.missed(
                    sync == null
                            ? "the announced master sends no Sync messages"
                            : "the announced master does not respond to delay requests");
        }
    }

    /** @param origin when it left, once that is known */
    private record ReceivedSync(Message.Sync message, Stamp stamp, Optional<Long> origin) {
        ReceivedSync(Message.Sync message, Stamp stamp) {
            this(message, stamp, Optional.empty());
        }
    }

    private record Request(int sequence, Stamp left, ReceivedSync after) {}
}
