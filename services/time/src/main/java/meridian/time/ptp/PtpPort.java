package meridian.time.ptp;

import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import meridian.base.Randomness;
import org.jspecify.annotations.Nullable;

/**
 * One port of a PTP ordinary clock: it follows the best master, or becomes master if allowed and no better one exists.
 * It does no I/O: packets go over a {@link PtpTransport}, and every call passes the time. Not thread-safe.
 */
public final class PtpPort {
    private final PtpSettings settings;
    private final PortIdentity us;
    private final OwnTime own;
    private final PtpTransport wire;
    private final MeasurementListener findings;
    private final Randomness randomness;
    private final ForeignMasters foreigners = new ForeignMasters(PtpSettings.ANNOUNCEMENTS_MISSED);
    private final Subscriptions subscriptions;
    private final long startedListening;
    private ClockQuality quality = ClockQuality.RECEIVER;
    private @Nullable Receiver receiver;
    private @Nullable Transmitter transmitter;

    public PtpPort(
            PtpSettings settings,
            PortIdentity us,
            OwnTime own,
            PtpTransport wire,
            MeasurementListener findings,
            Randomness randomness,
            long now) {
        this.settings = settings;
        this.us = us;
        this.own = own;
        this.wire = wire;
        this.findings = findings;
        this.randomness = randomness;
        this.subscriptions = new Subscriptions(settings, us, wire);
        this.startedListening = now;
    }

    /** The port state, numbered as in the standard. */
    public enum State {
        LISTENING(4),
        TRANSMITTING(6),
        CALIBRATING(8),
        RECEIVING(9);

        private final int number;

        State(int number) {
            this.number = number;
        }

        int number() {
            return number;
        }
    }

    public State state() {
        if (transmitter != null) {
            return State.TRANSMITTING;
        }
        if (receiver != null) {
            return receiver.hasMeasured() ? State.RECEIVING : State.CALIBRATING;
        }
        return State.LISTENING;
    }

    /** The clock that is followed. */
    public Optional<Announce> master() {
        return Optional.ofNullable(receiver).map(Receiver::master);
    }

    public PortIdentity identity() {
        return us;
    }

    /** Handles the packet between the buffer's position and limit. Invalid ones are ignored. */
    public void onMessage(ByteBuffer packet, InetAddress from, Stamp stamp) {
        Optional<Message> message = Message.read(packet);
        if (message.isPresent()
                && message.get().header().domain() == settings.domain()
                && message.get().header().source().clock() != us.clock()) {
            take(message.get(), from, stamp);
        }
    }

    private void take(Message message, InetAddress from, Stamp stamp) {
        switch (message) {
            case Announce announce -> {
                subscriptions.receive(announce, from, stamp.tick());
                onMessage(announce, stamp.tick());
            }
            case Management management -> respond(management);
            case Signaling signaling -> onMessage(signaling, from, stamp.tick());
            case Message.DelayRequest request -> onMessage(request, from, stamp);
            case Message.Sync sync when receiver != null -> receiver.receive(sync, stamp);
            case Message.FollowUp followUp when receiver != null -> receiver.receive(followUp);
            case Message.DelayResponse response when receiver != null -> receiver.receive(response, stamp.tick());
            default -> {
                // Between other clocks.
            }
        }
    }

    private void onMessage(Announce announce, long now) {
        foreigners.receive(announce, now);
        if (receiver != null && receiver.master().sender().equals(announce.sender())) {
            receiver.receive(announce);
        }
        decide(now);
    }

    /** The time may have become unknown: the machine may have been suspended since the last check. */
    private void onMessage(Message.DelayRequest request, InetAddress from, Stamp stamp) {
        decide(stamp.tick());
        boolean isForUsAlone = request.header().has(Header.TO_ONE);
        if (transmitter != null && (!isForUsAlone || settings.mayRequest(from))) {
            transmitter.receive(request, isForUsAlone ? Optional.of(from) : Optional.empty(), stamp);
        }
    }

    /** Senders that are not allowed get no response, to prevent reflection attacks. */
    private void onMessage(Signaling signaling, InetAddress from, long now) {
        if (!signaling.target().covers(us)) {
            return;
        }
        List<Signaling.Clause> responses = signaling.clauses().stream()
                .flatMap(clause -> respond(clause, from, now).stream())
                .toList();
        if (!responses.isEmpty()) {
            Header requested = signaling.header();
            Header header = Header.request(Header.SIGNALING, settings.domain(), us, requested.sequence());
            wire.send(new Signaling(header.toOne(), requested.source(), responses).bytes(), from);
        }
    }

    private Optional<Signaling.Clause> respond(Signaling.Clause clause, InetAddress from, long now) {
        return switch (clause.kind()) {
            case REQUEST -> settings.mayRequest(from) ? Optional.of(grant(clause, from, now)) : Optional.empty();
            case CANCEL -> {
                boolean isOfMaster = subscriptions.cancelled(clause, from, now);
                if (transmitter != null) {
                    transmitter.cancel(clause, from);
                }
                yield isOfMaster || settings.mayRequest(from) ? Optional.of(clause.acknowledged()) : Optional.empty();
            }
            case GRANT -> {
                subscriptions.granted(clause, from, now);
                yield Optional.empty();
            }
            case ACKNOWLEDGE -> Optional.empty();
        };
    }

    private Signaling.Clause grant(Signaling.Clause wanted, InetAddress from, long now) {
        return transmitter == null ? wanted.granted(0) : transmitter.grant(wanted, from, now);
    }

    private void respond(Management question) {
        if (question.target().covers(us) && question.action() != Management.RESPONSE) {
            new DataSets(settings, us, local(), Optional.ofNullable(receiver), state())
                    .respond(question)
                    .ifPresent(response -> wire.send(response.bytes(), PtpTransport.ALL));
        }
    }

    /** Runs the timers. Call it several times a second. */
    public void live(long now) {
        decide(now);
        subscriptions.live(now, master().map(Announce::sender));
        if (receiver != null) {
            receiver.live(now);
        }
        if (transmitter != null) {
            transmitter.live(now, local());
        }
    }

    /**
     * The state decision (IEEE 1588-2019, 9.3.3): the best announced clock or this one becomes master. It listens
     * first, so that clocks that start together do not all become master.
     */
    private void decide(long now) {
        Optional<Announce> best = foreigners.best(now);
        boolean mayTransmit = settings.transmits() && own.boundIn(Duration.ZERO).isPresent();
        boolean isBest = best.map(local()::isBetterThan)
                .orElse(now - startedListening >= PtpSettings.ANNOUNCEMENTS_AWAITED.toNanos());
        if (mayTransmit && isBest) {
            transmit(now);
        } else if (best.isPresent()) {
            receive(best.get(), now);
        } else {
            listen();
        }
    }

    private void transmit(long now) {
        leave();
        if (transmitter == null) {
            transmitter = new Transmitter(settings, us, quality, own, wire, now);
        }
    }

    private void receive(Announce best, long now) {
        transmitter = null;
        if (receiver == null || !receiver.master().sender().equals(best.sender())) {
            receiver = new Receiver(
                    settings, us, best, subscriptions.address(best.sender()), own, wire, findings, randomness, now);
        }
    }

    private void listen() {
        transmitter = null;
        leave();
    }

    private void leave() {
        if (receiver != null) {
            receiver = null;
            findings.left("no better master is announced");
        }
    }

    /** Announces an error bound that holds until the next announcements, even if some are lost. */
    private Announce local() {
        Optional<Duration> bound =
                settings.transmits() ? own.boundIn(PtpSettings.ANNOUNCEMENTS_AWAITED) : Optional.empty();
        quality = bound.map(known -> ClockQuality.within(known, quality)).orElse(ClockQuality.RECEIVER);
        return Transmitter.announce(settings, us, quality, own.leap(), 0);
    }
}
