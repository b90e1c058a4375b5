package meridian.time.ntp;

import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.Optional;
import meridian.time.Exchange;
import meridian.time.Leap;

/**
 * One NTP request, and the validation of its response.
 *
 * @param cookie a random number instead of our time, which the response must echo: it prevents off-path spoofing, and
 *     hides our clock from the server
 * @param proof authenticates request and response
 * @param earlier the server's last response, whose precise transmit timestamp it may now send (interleaved mode, RFC
 *     9769)
 */
public record NtpRequest(long cookie, PacketAuthenticator proof, Optional<Earlier> earlier) {
    /** Beyond this error a server is unusable (MAXDISP in RFC 5905). */
    private static final long DISTANCE_MAX = 16_000_000_000L;

    private static final int VERSION_OLDEST = 3;

    public NtpRequest(long cookie) {
        this(cookie, PacketAuthenticator.NONE);
    }

    public NtpRequest(long cookie, PacketAuthenticator proof) {
        this(cookie, proof, Optional.empty());
    }

    public byte[] packet() {
        long origin = earlier.map(Earlier::mark).orElse(0L);
        long receive = earlier.isPresent() ? cookieOfSequel() : 0;
        return proof.prove(new NtpPacket(
                        Leap.NONE,
                        NtpPacket.VERSION,
                        NtpPacket.MODE_CLIENT,
                        0,
                        0,
                        0,
                        0,
                        0,
                        0,
                        0,
                        origin,
                        receive,
                        cookie)
                .bytes());
    }

    /** The value that an interleaved response echoes. As hard to guess as the cookie, and never equal to it. */
    private long cookieOfSequel() {
        return ~cookie;
    }

    /** Parses the response between the buffer's position and limit. */
    public Reply read(ByteBuffer packet, Stamps stamps) {
        if (packet.remaining() < NtpPacket.BYTES) {
            return new Reply.Foreign("only " + packet.remaining() + " bytes");
        }
        byte[] whole = new byte[packet.remaining()];
        packet.get(packet.position(), whole);
        NtpPacket response = NtpPacket.read(packet);
        return foreign(response)
                .or(() -> proof.defect(whole).map(Reply.Foreign::new))
                .or(() -> useless(response))
                .orElseGet(() -> reported(response, stamps));
    }

    private Reply reported(NtpPacket response, Stamps stamps) {
        Optional<Exchange> completed =
                earlier.filter(_ -> isSequel(response)).map(known -> known.completed(response.transmit()));
        // An interleaved response lacks its own transmit time, which is not before its receive time.
        long transmit = completed.isPresent() ? response.receive() : response.transmit();
        Exchange exchange = exchange(response, transmit, stamps);
        if (exchange.sent() < exchange.received()
                || completed.filter(known -> known.sent() < known.received()).isPresent()) {
            return new Reply.Useless("its transmit timestamp is before its receive timestamp");
        }
        return exchange.isPossible() && completed.map(Exchange::isPossible).orElse(true)
                ? new Reply.Response(exchange, completed, response.receive(), stamps.ofKernel())
                : new Reply.Useless("its processing time exceeds the round trip");
    }

    private boolean isSequel(NtpPacket response) {
        return earlier.isPresent() && response.origin() == cookieOfSequel();
    }

    private Optional<Reply> foreign(NtpPacket response) {
        if (response.origin() != cookie && !isSequel(response)) {
            return Optional.of(new Reply.Foreign("it echoes another request"));
        }
        if (response.mode() != NtpPacket.MODE_SERVER) {
            return Optional.of(new Reply.Foreign("mode " + response.mode() + " is not a server's"));
        }
        if (response.version() < VERSION_OLDEST || response.version() > NtpPacket.VERSION) {
            return Optional.of(new Reply.Foreign("version " + response.version() + " of NTP is not known"));
        }
        return Optional.empty();
    }

    private static Optional<Reply> useless(NtpPacket response) {
        if (response.stratum() == 0 && response.reference() != 0) {
            return Optional.of(new Reply.Kiss(NtpPacket.letters(response.reference())));
        }
        if (response.leap() == Leap.UNSYNCHRONISED
                || response.stratum() == 0
                || response.stratum() > NtpPacket.STRATUM_MAX) {
            return Optional.of(new Reply.Useless("it is not synchronised"));
        }
        if (response.transmit() == 0 || response.receive() == 0) {
            return Optional.of(new Reply.Useless("its receive timestamp is missing"));
        }
        Exchange.Upstream upstream = upstream(response);
        if (upstream.distance() >= DISTANCE_MAX) {
            return Optional.of(new Reply.Useless("it may be wrong by " + upstream.distance() / 1_000_000 + " ms"));
        }
        return Optional.empty();
    }

    private static Exchange exchange(NtpPacket response, long transmit, Stamps stamps) {
        return new Exchange(
                stamps.sent(),
                NtpTime.toUnix(response.receive()),
                NtpTime.toUnix(transmit),
                stamps.received(),
                stamps.error(),
                upstream(response));
    }

    private static Exchange.Upstream upstream(NtpPacket response) {
        return new Exchange.Upstream(
                response.stratum(),
                response.leap(),
                NtpTime.shortToNanos(response.rootDelay()),
                NtpTime.shortToNanos(response.rootDispersion()),
                response.precision(),
                response.reference());
    }

    /**
     * When the request left and the response arrived, on our monotonic clock.
     *
     * @param error how much later it may have left, or earlier arrived
     * @param ofKernel whether these are kernel timestamps
     */
    public record Stamps(long sent, long received, long error, boolean ofKernel) {}

    /**
     * A previous response.
     *
     * @param server its sender
     * @param mark its raw receive timestamp, by which the server finds it again
     */
    public record Earlier(InetSocketAddress server, long mark, Exchange exchange) {
        /** The response that the next request may refer to. */
        public static Optional<Earlier> of(InetSocketAddress server, Reply reply) {
            return reply instanceof Reply.Response response
                    ? Optional.of(new Earlier(server, response.mark(), response.exchange()))
                    : Optional.empty();
        }

        Exchange completed(long transmit) {
            return exchange.sentAt(NtpTime.toUnix(transmit));
        }
    }
}
