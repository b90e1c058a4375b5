package meridian.time.ntp;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import meridian.base.Network;
import meridian.testkit.SeededRandomness;
import meridian.testkit.SimulatedClock;
import meridian.testkit.SimulatedTicker;
import meridian.time.Exchange;
import meridian.time.Leap;
import meridian.time.Now;
import meridian.time.Steering;
import meridian.time.TimeConfig;
import meridian.time.TrueTime;
import meridian.time.World;
import org.junit.jupiter.api.Test;

class NtpResponderTest {
    private static final InetAddress CLIENT = address("10.0.0.7");
    private static final int PER_SECOND = 3;
    private static final long ROOT_DELAY = 2_000_000;
    private static final SharedKey KEY = SharedKey.parse("7 AES128 HEX:000102030405060708090a0b0c0d0e0f");
    private static final SharedKeys KEYS = SharedKeys.parse("7 AES128 HEX:000102030405060708090a0b0c0d0e0f");
    private static final int PACKETS = 1_000_000;

    private final SimulatedTicker ticker = new SimulatedTicker();
    private final SimulatedClock clock = new SimulatedClock(ticker);
    private final TimeConfig.Serving serving =
            new TimeConfig.Serving(Optional.empty(), List.of(Network.parse("10.0.0.0/8")), PER_SECOND);
    private final TrueTime time = new TrueTime(World.askingOne(), Steering.NONE, clock, ticker);
    private final NtpResponder answerer = new NtpResponder(time, ticker, serving, KEYS);

    @Test
    void a_synchronised_server_sends_its_time_and_error_bound() {
        learn();
        ticker.advance(Duration.ofMinutes(10));
        NtpPacket response = answerTo(question()).orElseThrow();
        Now now = time.now();
        long bound = now.bound().orElseThrow().toNanos();
        assertThat(response.leap()).isEqualTo(Leap.NONE);
        assertThat(response.mode()).isEqualTo(NtpPacket.MODE_SERVER);
        assertThat(response.stratum()).isEqualTo(4);
        assertThat(response.origin()).isEqualTo(question().transmit());
        assertThat(response.reference()).as("the server's address").isEqualTo(0xc000_0201);
        assertThat(NtpTime.toUnix(response.transmit())).isBetween(now.time() - 1, now.time());
        long reported =
                NtpTime.shortToNanos(response.rootDelay()) / 2 + NtpTime.shortToNanos(response.rootDispersion());
        assertThat(reported).isBetween(bound, bound + 100_000);
        assertThat(NtpTime.toUnix(response.referenceTime()))
                .isBetween(
                        now.time() - Duration.ofMinutes(11).toNanos(),
                        now.time() - Duration.ofMinutes(9).toNanos());
    }

    @Test
    void an_unsynchronised_server_reports_it() {
        NtpPacket response = answerTo(question()).orElseThrow();
        assertThat(response.leap()).isEqualTo(Leap.UNSYNCHRONISED);
        assertThat(response.stratum()).isZero();
        learn();
        assertThat(answerTo(question()).orElseThrow().stratum()).isEqualTo(4);
        ticker.advance(Duration.ofDays(3));
        assertThat(answerTo(question()).orElseThrow().leap()).as("too long ago").isEqualTo(Leap.UNSYNCHRONISED);
    }

    @Test
    void responses_are_accepted_by_the_client() {
        learn();
        NtpRequest question = new NtpRequest(77);
        ByteBuffer packet = ByteBuffer.wrap(question.packet());
        assertThat(answerer.respond(packet, CLIENT, ticker::nanos).grant()).isEqualTo(ClientRateLimit.Grant.ANSWER);
        Reply reply = question.read(packet, new NtpRequest.Stamps(0, 1_000_000, 0, false));
        assertThat(reply).isInstanceOf(Reply.Response.class);
    }

    @Test
    void an_interleaved_request_gets_the_previous_transmit_time() {
        learn();
        NtpPacket first = answerTo(questionAbout(5)).orElseThrow();
        assertThat(first.origin()).as("it knows of no such answer").isEqualTo(99);
        ticker.advance(Duration.ofMillis(3));
        answerer.left(first.receive(), ticker.nanos());
        long left = time.unixNanos();
        ticker.advance(Duration.ofSeconds(8));
        NtpPacket second = answerTo(questionAbout(first.receive())).orElseThrow();
        assertThat(second.origin()).isEqualTo(98);
        assertThat(NtpTime.toUnix(second.transmit())).isBetween(left - 1, left);
        assertThat(NtpTime.toUnix(second.receive())).isBetween(time.unixNanos() - 1, time.unixNanos());
        assertThat(answerTo(questionAbout(first.receive())).orElseThrow().origin())
                .as("it is told once")
                .isEqualTo(99);
    }

    @Test
    void a_possibly_interleaved_request_is_marked() {
        learn();
        ByteBuffer plain = ByteBuffer.wrap(question().bytes());
        assertThat(answerer.respond(plain, CLIENT, ticker::nanos).wantsSequel()).isFalse();
        ByteBuffer packet = ByteBuffer.wrap(questionAbout(5).bytes());
        NtpResponder.Outcome outcome = answerer.respond(packet, CLIENT, () -> ticker.nanos() - 1_000);
        assertThat(outcome.wantsSequel()).isTrue();
        assertThat(outcome.mark()).isEqualTo(NtpTime.ofUnix(time.unixNanosAt(ticker.nanos() - 1_000)));
        assertThat(NtpPacket.read(packet).receive()).isEqualTo(outcome.mark());
    }

    @Test
    void stored_transmit_times_are_bounded() {
        InterleavedTimestamps sequels = new InterleavedTimestamps();
        for (long mark = 0; mark <= InterleavedTimestamps.RESPONSES_MAX; mark++) {
            sequels.keep(mark, mark + 1);
        }
        assertThat(sequels.take(0)).isEmpty();
        assertThat(sequels.take(1)).hasValue(2);
        assertThat(sequels.take(1)).isEmpty();
    }

    /** An interleaved request. */
    private static NtpPacket questionAbout(long mark) {
        return new NtpPacket(Leap.NONE, NtpPacket.VERSION, NtpPacket.MODE_CLIENT, 0, 6, 0, 0, 0, 0, 0, mark, 98, 99);
    }

    @Test
    void an_authenticated_request_gets_an_authenticated_response() {
        learn();
        NtpRequest question = new NtpRequest(77, new PacketAuthenticator.ByKey(KEY));
        ByteBuffer packet = roomy(question.packet());
        assertThat(answerer.respond(packet, CLIENT, ticker::nanos).grant()).isEqualTo(ClientRateLimit.Grant.ANSWER);
        assertThat(packet.remaining()).isEqualTo(question.packet().length);
        assertThat(question.read(packet, new NtpRequest.Stamps(0, 1_000_000, 0, false)))
                .isInstanceOf(Reply.Response.class);
    }

    @Test
    void an_invalid_mac_gets_no_response() {
        learn();
        byte[] wrong = new NtpRequest(77, new PacketAuthenticator.ByKey(KEY)).packet();
        wrong[wrong.length - 1]++;
        assertThat(answerer.respond(roomy(wrong), CLIENT, ticker::nanos).grant())
                .isEqualTo(ClientRateLimit.Grant.SILENCE);
        SharedKey unknown = SharedKey.parse("8 SHA1 letters");
        byte[] outsider = new NtpRequest(77, new PacketAuthenticator.ByKey(unknown)).packet();
        assertThat(answerer.respond(roomy(outsider), CLIENT, ticker::nanos).grant())
                .isEqualTo(ClientRateLimit.Grant.SILENCE);
    }

    private static ByteBuffer roomy(byte[] packet) {
        return ByteBuffer.allocate(128).put(packet).flip();
    }

    @Test
    void only_client_requests_get_a_response() {
        for (int mode = 0; mode < 8; mode++) {
            assertThat(answerTo(question(NtpPacket.VERSION, mode)).isPresent())
                    .as("mode %d", mode)
                    .isEqualTo(mode == NtpPacket.MODE_CLIENT);
        }
    }

    @Test
    void the_response_has_the_version_of_the_request() {
        for (int version = 0; version < 8; version++) {
            ticker.advance(Duration.ofSeconds(1));
            Optional<NtpPacket> response = answerTo(question(version, NtpPacket.MODE_CLIENT));
            assertThat(response.isPresent()).as("version %d", version).isEqualTo(version >= 1 && version <= 4);
            int expected = version;
            response.ifPresent(packet -> assertThat(packet.version()).isEqualTo(expected));
        }
    }

    @Test
    void clients_that_are_not_allowed_get_no_response() {
        ByteBuffer packet = ByteBuffer.wrap(question().bytes());
        assertThat(answerer.respond(packet, address("11.0.0.7"), ticker::nanos).grant())
                .isEqualTo(ClientRateLimit.Grant.SILENCE);
    }

    @Test
    void a_rate_limited_client_gets_one_kiss_per_second() {
        for (int i = 0; i < PER_SECOND; i++) {
            assertThat(answerTo(question()).orElseThrow().reference()).isZero();
        }
        NtpPacket refusal = answerTo(question()).orElseThrow();
        assertThat(NtpPacket.letters(refusal.reference())).isEqualTo("RATE");
        assertThat(refusal.stratum()).isZero();
        assertThat(refusal.origin()).isEqualTo(question().transmit());
        assertThat(answerTo(question())).isEmpty();
        ticker.advance(Duration.ofSeconds(1));
        assertThat(answerTo(question()).orElseThrow().reference())
                .as("there is time again")
                .isZero();
    }

    @Test
    void no_packet_breaks_it_and_no_response_is_longer_than_its_request() {
        learn();
        SeededRandomness randomness = new SeededRandomness(6);
        byte[] good = question().bytes();
        int responses = 0;
        for (int i = 0; i < PACKETS; i++) {
            ByteBuffer packet = ByteBuffer.wrap(damaged(good, randomness));
            int length = packet.remaining();
            ticker.advance(Duration.ofMillis(1));
            if (answerer.respond(packet, address(randomness), ticker::nanos).grant() != ClientRateLimit.Grant.SILENCE) {
                responses++;
                assertThat(packet.remaining())
                        .isGreaterThanOrEqualTo(NtpPacket.BYTES)
                        .isLessThanOrEqualTo(length);
            }
        }
        assertThat(responses).isBetween(PACKETS / 100, PACKETS - PACKETS / 100);
    }

    private static byte[] damaged(byte[] good, SeededRandomness randomness) {
        byte[] packet = Arrays.copyOf(good, randomness.chance(0.5) ? good.length : randomness.nextInt(100));
        for (int i = randomness.nextInt(4); i > 0 && packet.length > 0; i--) {
            packet[randomness.nextInt(packet.length)] = (byte) randomness.nextLong();
        }
        return packet;
    }

    private static InetAddress address(SeededRandomness randomness) {
        return address("10.0." + randomness.nextInt(256) + "." + randomness.nextInt(256));
    }

    private static InetAddress address(String text) {
        return Network.parse(text).first();
    }

    private void learn() {
        ticker.advance(Duration.ofMillis(1));
        long now = clock.unixNanos();
        Exchange.Upstream upstream = new Exchange.Upstream(3, Leap.NONE, ROOT_DELAY, 1_000_000, -20, 1);
        Exchange exchange =
                new Exchange(ticker.nanos() - 500_000, now - 250_000, now - 250_000, ticker.nanos(), 0, upstream);
        time.received(time.servers().getFirst(), address("192.0.2.1"), new Reply.Response(exchange, false));
    }

    private static NtpPacket question() {
        return question(NtpPacket.VERSION, NtpPacket.MODE_CLIENT);
    }

    private static NtpPacket question(int version, int mode) {
        return new NtpPacket(Leap.NONE, version, mode, 0, 6, 0, 0, 0, 0, 0, 0, 0, 99);
    }

    private Optional<NtpPacket> answerTo(NtpPacket question) {
        ByteBuffer packet = ByteBuffer.wrap(question.bytes());
        ClientRateLimit.Grant grant =
                answerer.respond(packet, CLIENT, ticker::nanos).grant();
        return grant == ClientRateLimit.Grant.SILENCE ? Optional.empty() : Optional.of(NtpPacket.read(packet));
    }
}
