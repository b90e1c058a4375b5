package meridian.time.ptp;

import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import meridian.base.Randomness;
import org.jspecify.annotations.Nullable;

/**
 * One port of an ordinary clock: hears who tells the time, follows the best, or tells it where it may and nobody better
 * does. It computes and nothing else; packets go over a {@link PtpTransport}, and time comes with every call. For one thread at a
 * time.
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

    /** What it is doing; numbered as the standard does. */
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

    /** Takes in a packet, which lies between the buffer's position and limit. What is not understood is passed over. */
    public void hear(ByteBuffer packet, InetAddress from, Stamp stamp) {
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
                subscriptions.hear(announce, from, stamp.tick());
                hear(announce, stamp.tick());
            }
            case Management management -> answer(management);
            case Signaling signaling -> hear(signaling, from, stamp.tick());
            case Message.DelayRequest request -> hear(request, from, stamp);
            case Message.Sync sync when receiver != null -> receiver.hear(sync, stamp);
            case Message.FollowUp followUp when receiver != null -> receiver.hear(followUp);
            case Message.DelayResponse response when receiver != null -> receiver.hear(response, stamp.tick());
            default -> {
                // Between other clocks.
            }
        }
    }

    private void hear(Announce announce, long now) {
        foreigners.hear(announce, now);
        if (receiver != null && receiver.master().sender().equals(announce.sender())) {
            receiver.hear(announce);
        }
        decide(now);
    }

    /** What time it is may not be known any more: the machine may have slept since it was looked at last. */
    private void hear(Message.DelayRequest request, InetAddress from, Stamp stamp) {
        decide(stamp.tick());
        boolean isForUsAlone = request.header().has(Header.TO_ONE);
        if (transmitter != null && (!isForUsAlone || settings.mayAsk(from))) {
            transmitter.hear(request, isForUsAlone ? Optional.of(from) : Optional.empty(), stamp);
        }
    }

    /** Who is not named as one that may ask hears nothing, so that nobody can have a stranger flooded. */
    private void hear(Signaling signaling, InetAddress from, long now) {
        if (!signaling.target().covers(us)) {
            return;
        }
        List<Signaling.Clause> answers = signaling.clauses().stream()
                .flatMap(clause -> answer(clause, from, now).stream())
                .toList();
        if (!answers.isEmpty()) {
            Header asked = signaling.header();
            Header header = Header.request(Header.SIGNALING, settings.domain(), us, asked.sequence());
            wire.send(new Signaling(header.toOne(), asked.source(), answers).bytes(), from);
        }
    }

    private Optional<Signaling.Clause> answer(Signaling.Clause clause, InetAddress from, long now) {
        return switch (clause.kind()) {
            case REQUEST -> settings.mayAsk(from) ? Optional.of(grant(clause, from, now)) : Optional.empty();
            case CANCEL -> {
                boolean isOfMaster = subscriptions.cancelled(clause, from, now);
                if (transmitter != null) {
                    transmitter.cancel(clause, from);
                }
                yield isOfMaster || settings.mayAsk(from) ? Optional.of(clause.acknowledged()) : Optional.empty();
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

    private void answer(Management question) {
        if (question.target().covers(us) && question.action() != Management.RESPONSE) {
            new DataSets(settings, us, ours(), Optional.ofNullable(receiver), state())
                    .answer(question)
                    .ifPresent(answer -> wire.send(answer.bytes(), PtpTransport.ALL));
        }
    }

    /** Does what is due. To be called several times a second. */
    public void live(long now) {
        decide(now);
        subscriptions.live(now, master().map(Announce::sender));
        if (receiver != null) {
            receiver.live(now);
        }
        if (transmitter != null) {
            transmitter.live(now, ours());
        }
    }

    /**
     * Who tells the time (IEEE 1588-2019, 9.3.3): the best of those that announce themselves, or we. At first we wait for
     * somebody better, so that of several clocks that start not all begin.
     */
    private void decide(long now) {
        Optional<Announce> best = foreigners.best(now);
        boolean mayTransmit = settings.transmits() && own.boundIn(Duration.ZERO).isPresent();
        boolean isBest = best.map(ours()::isBetterThan)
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
            findings.left("no better clock announces itself any more");
        }
    }

    /** Says how wrong our time will be at most until the next announcements, should some get lost. */
    private Announce ours() {
        Optional<Duration> bound =
                settings.transmits() ? own.boundIn(PtpSettings.ANNOUNCEMENTS_AWAITED) : Optional.empty();
        quality = bound.map(known -> ClockQuality.within(known, quality)).orElse(ClockQuality.RECEIVER);
        return Transmitter.announce(settings, us, quality, own.leap(), 0);
    }
}
