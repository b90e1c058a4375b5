package meridian.time.ntp;

import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.LongSupplier;
import meridian.base.Network;
import meridian.base.Ticker;
import meridian.time.Leap;
import meridian.time.Now;
import meridian.time.TimeConfig;
import meridian.time.TrueTime;

/**
 * NTP server logic. It responds only to client requests, and never with more bytes than the request, so it cannot be
 * used for amplification.
 */
public final class NtpResponder {
    private static final int VERSION_OLDEST = 1;
    private static final int RATE =
            ByteBuffer.wrap("RATE".getBytes(StandardCharsets.US_ASCII)).getInt();

    /** About a microsecond, as a power of two of seconds. */
    private static final int PRECISION = -20;

    private final TrueTime time;
    private final Ticker ticker;
    private final List<Network> allowed;
    private final ClientRateLimit allowance;
    private final SharedKeys keys;
    private final InterleavedTimestamps sequels = new InterleavedTimestamps();

    public NtpResponder(TrueTime time, Ticker ticker, TimeConfig.Serving serving, SharedKeys keys) {
        this.time = time;
        this.ticker = ticker;
        this.allowed = serving.allowed();
        this.allowance = new ClientRateLimit(serving.responsesPerSecond());
        this.keys = keys;
    }

    /**
     * Reads the request between the buffer's position and limit, and replaces it with the response, if any.
     *
     * @param came the request's arrival on the monotonic clock
     */
    Outcome respond(ByteBuffer packet, InetAddress from, LongSupplier came) {
        Now received = time.now();
        int start = packet.position();
        if (packet.remaining() < NtpPacket.BYTES || !isAllowed(from)) {
            return Outcome.SILENCE;
        }
        NtpPacket question = NtpPacket.read(packet);
        Optional<PacketMac> seal = PacketMac.read(packet, question.version());
        if (!isQuestion(question) || (seal.isPresent() && !isProved(seal.get(), packet, start))) {
            return Outcome.SILENCE;
        }
        ClientRateLimit.Grant grant = allowance.request(from, ticker.nanos());
        if (grant == ClientRateLimit.Grant.SILENCE) {
            return Outcome.SILENCE;
        }
        NtpPacket response =
                grant == ClientRateLimit.Grant.ANSWER ? reported(question, received, came) : refused(question);
        put(response, seal, packet.position(start));
        boolean wantsSequel = grant == ClientRateLimit.Grant.ANSWER && isOfSequels(question);
        return new Outcome(grant, wantsSequel, response.receive());
    }

    /** Records a response's monotonic transmit time, for interleaved mode. */
    void left(long mark, long tick) {
        sequels.keep(mark, NtpTime.ofUnix(time.unixNanosAt(tick)));
    }

    /** A request that echoes an earlier response, with two different timestamps, may be interleaved. */
    private static boolean isOfSequels(NtpPacket question) {
        return question.origin() != 0 && question.receive() != question.transmit();
    }

    private static boolean isQuestion(NtpPacket question) {
        return question.mode() == NtpPacket.MODE_CLIENT
                && question.version() >= VERSION_OLDEST
                && question.version() <= NtpPacket.VERSION;
    }

    /** An authenticated request needs an authenticated response, and an invalid MAC counts as none. */
    private boolean isProved(PacketMac seal, ByteBuffer packet, int start) {
        byte[] header = new byte[NtpPacket.BYTES];
        packet.get(start, header);
        return keys.find(seal.keyId()).filter(key -> seal.isOf(header, key)).isPresent();
    }

    private void put(NtpPacket response, Optional<PacketMac> seal, ByteBuffer packet) {
        int start = packet.position();
        Optional<SharedKey> key = seal.flatMap(of -> keys.find(of.keyId()));
        if (seal.isPresent() && key.isPresent()) {
            packet.put(seal.get().respond(response.bytes(), key.get()));
        } else {
            response.write(packet);
        }
        packet.flip().position(start);
    }

    private boolean isAllowed(InetAddress from) {
        for (Network network : allowed) {
            if (network.contains(from)) {
                return true;
            }
        }
        return false;
    }

    private NtpPacket reported(NtpPacket question, Now received, LongSupplier came) {
        Optional<TrueTime.Provenance> provenance = time.provenance();
        return received.isBounded()
                        && provenance.filter(TrueTime.Provenance::isNearEnough).isPresent()
                ? known(question, received, provenance.get(), came)
                : unknown(question, received);
    }

    /** Root delay and dispersion together make up our bound: clients add half the delay. */
    private NtpPacket known(NtpPacket question, Now received, TrueTime.Provenance provenance, LongSupplier came) {
        long bound = Math.max(received.time() - received.earliest(), received.latest() - received.time());
        ReferenceInfo lineage = provenance.lineage();
        long rootDelay = Math.min(lineage.rootDelay(), 2 * bound);
        OptionalLong sequel = isOfSequels(question) ? sequels.take(question.origin()) : OptionalLong.empty();
        return new NtpPacket(
                lineage.leap(),
                question.version(),
                NtpPacket.MODE_SERVER,
                lineage.stratum(),
                question.poll(),
                PRECISION,
                NtpTime.nanosToShort(rootDelay),
                NtpTime.nanosToShort(bound - rootDelay / 2),
                lineage.reference(),
                NtpTime.ofUnix(provenance.updated()),
                sequel.isPresent() ? question.receive() : question.transmit(),
                NtpTime.ofUnix(isOfSequels(question) ? time.unixNanosAt(came.getAsLong()) : received.time()),
                sequel.orElseGet(() -> NtpTime.ofUnix(time.unixNanos())));
    }

    /** Tells a client that we are reachable but unsynchronised. */
    private NtpPacket unknown(NtpPacket question, Now received) {
        return timeless(question, 0, NtpTime.ofUnix(received.time()), NtpTime.ofUnix(time.unixNanos()));
    }

    /**
     * The result of a request.
     *
     * @param wantsSequel whether the precise transmit time will be requested
     * @param mark the key for looking it up
     */
    record Outcome(ClientRateLimit.Grant grant, boolean wantsSequel, long mark) {
        static final Outcome SILENCE = new Outcome(ClientRateLimit.Grant.SILENCE, false, 0);
    }

    private static NtpPacket refused(NtpPacket question) {
        return timeless(question, RATE, question.transmit(), question.transmit());
    }

    private static NtpPacket timeless(NtpPacket question, int reference, long receive, long transmit) {
        return new NtpPacket(
                Leap.UNSYNCHRONISED,
                question.version(),
                NtpPacket.MODE_SERVER,
                0,
                question.poll(),
                PRECISION,
                0,
                0,
                reference,
                0,
                question.transmit(),
                receive,
                transmit);
    }
}
