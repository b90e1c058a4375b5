package meridian.time.ntp;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import meridian.testkit.SeededRandomness;
import meridian.time.Exchange;
import meridian.time.Leap;
import meridian.time.TimeConfig;
import org.junit.jupiter.api.Test;

class NtpRequestTest {
    private static final long COOKIE = 0x0123_4567_89ab_cdefL;
    private static final long NOON = 1_767_268_800_000_000_000L;
    private static final long HELD = 1_000;
    private static final int PACKETS = 1_000_000;
    private static final NtpRequest.Stamps STAMPS = new NtpRequest.Stamps(10_000, 60_000, 7, true);

    private static final InetSocketAddress SERVER = new InetSocketAddress("192.0.2.1", TimeConfig.NTP_PORT);

    private final NtpRequest question = new NtpRequest(COOKIE);

    @Test
    void a_request_reveals_only_a_random_number() {
        NtpPacket packet = NtpPacket.read(ByteBuffer.wrap(question.packet()));
        assertThat(packet)
                .isEqualTo(new NtpPacket(Leap.NONE, 4, NtpPacket.MODE_CLIENT, 0, 0, 0, 0, 0, 0, 0, 0, 0, COOKIE));
    }

    @Test
    void a_response_yields_four_timestamps() {
        Reply reply = read(response());
        assertThat(reply).isInstanceOf(Reply.Response.class);
        Exchange exchange = ((Reply.Response) reply).exchange();
        assertThat(exchange.requested()).isEqualTo(10_000);
        assertThat(exchange.observed()).isEqualTo(60_000);
        assertThat(exchange.received()).isBetween(NOON - 1, NOON);
        assertThat(exchange.sent() - exchange.received()).isBetween(HELD - 1, HELD + 1);
        assertThat(exchange.delay()).isBetween(50_000 - HELD - 1, 50_000 - HELD + 1);
        assertThat(exchange.upstream().stratum()).isEqualTo(2);
        assertThat(((Reply.Response) reply).kernelStamps()).isTrue();
    }

    @Test
    void an_interleaved_response_refines_the_previous_sample() {
        Reply.Response first = (Reply.Response) read(response());
        NtpRequest second = new NtpRequest(COOKIE + 1, PacketAuthenticator.NONE, NtpRequest.Earlier.of(SERVER, first));
        NtpPacket requested = NtpPacket.read(ByteBuffer.wrap(second.packet()));
        assertThat(requested.origin()).isEqualTo(NtpTime.ofUnix(NOON));
        assertThat(requested.receive()).isNotEqualTo(requested.transmit());

        Response sequel = response();
        sequel.origin = requested.receive();
        sequel.receive = NtpTime.ofUnix(NOON + 1_000_000_000);
        sequel.transmit = NtpTime.ofUnix(NOON + 3 * HELD);
        Reply.Response reply = (Reply.Response) second.read(ByteBuffer.wrap(sequel.bytes()), STAMPS);
        Exchange completed = reply.earlier().orElseThrow();
        assertThat(completed.requested()).isEqualTo(first.exchange().requested());
        assertThat(completed.sent() - completed.received()).isBetween(3 * HELD - 1, 3 * HELD + 1);
        assertThat(reply.exchange().sent()).isEqualTo(reply.exchange().received());
        assertThat(reply.mark()).isEqualTo(sequel.receive);
    }

    @Test
    void a_server_without_interleaved_mode_responds_in_basic_mode() {
        NtpRequest second =
                new NtpRequest(COOKIE + 1, PacketAuthenticator.NONE, NtpRequest.Earlier.of(SERVER, read(response())));
        Response usual = response();
        usual.origin = COOKIE + 1;
        Reply.Response reply = (Reply.Response) second.read(ByteBuffer.wrap(usual.bytes()), STAMPS);
        assertThat(reply.earlier()).isEmpty();
        assertThat(reply.exchange().sent() - reply.exchange().received()).isBetween(HELD - 1, HELD + 1);
    }

    @Test
    void an_interleaved_timestamp_must_be_plausible() {
        NtpRequest second =
                new NtpRequest(COOKIE + 1, PacketAuthenticator.NONE, NtpRequest.Earlier.of(SERVER, read(response())));
        for (long wrong : new long[] {-1_000, 10_000_000_000L}) {
            Response sequel = response();
            sequel.origin = ~(COOKIE + 1);
            sequel.transmit = NtpTime.ofUnix(NOON + wrong);
            assertThat(second.read(ByteBuffer.wrap(sequel.bytes()), STAMPS)).isInstanceOf(Reply.Useless.class);
        }
    }

    @Test
    void a_first_response_cannot_be_interleaved() {
        Response sequel = response();
        sequel.origin = ~COOKIE;
        assertThat(read(sequel)).isInstanceOf(Reply.Foreign.class);
    }

    @Test
    void a_response_must_echo_the_cookie() {
        Response other = response();
        other.origin = COOKIE + 1;
        assertThat(read(other)).isInstanceOf(Reply.Foreign.class);
    }

    @Test
    void only_server_mode_responses_are_accepted() {
        for (int mode = 0; mode < 8; mode++) {
            Response response = response();
            response.mode = mode;
            Class<? extends Reply> expected =
                    mode == NtpPacket.MODE_SERVER ? Reply.Response.class : Reply.Foreign.class;
            assertThat(read(response)).as("mode %d", mode).isInstanceOf(expected);
        }
    }

    @Test
    void only_known_versions_are_accepted() {
        for (int version = 0; version < 8; version++) {
            Response response = response();
            response.version = version;
            boolean known = version == 3 || version == 4;
            assertThat(read(response))
                    .as("version %d", version)
                    .isInstanceOf(known ? Reply.Response.class : Reply.Foreign.class);
        }
    }

    @Test
    void an_unsynchronised_server_is_recognised() {
        Response lost = response();
        lost.leap = Leap.UNSYNCHRONISED;
        assertThat(read(lost).errorMessage()).isEqualTo("it is not synchronised");
        Response far = response();
        far.stratum = 16;
        assertThat(read(far).errorMessage()).isEqualTo("it is not synchronised");
        Response nowhere = response();
        nowhere.stratum = 0;
        nowhere.reference = 0;
        assertThat(read(nowhere).errorMessage()).isEqualTo("it is not synchronised");
    }

    @Test
    void a_kiss_of_death_is_understood() {
        assertThat(read(kiss("RATE"))).isEqualTo(new Reply.Kiss("RATE"));
        assertThat(new Reply.Kiss("RATE").slower()).isTrue();
        assertThat(read(kiss("DENY")).errorMessage()).isEqualTo("it denies us access (DENY)");
        assertThat(read(kiss("RSTR")).errorMessage()).isEqualTo("it denies us access (RSTR)");
        assertThat(read(kiss("INIT")).errorMessage()).isEqualTo("it has no answer for us (INIT)");
        assertThat(read(kiss("\n\u001b[A")))
                .as("what a outsider sends is not written out")
                .isEqualTo(new Reply.Kiss("A"));
    }

    @Test
    void impossible_timestamps_are_not_used() {
        Response timeless = response();
        timeless.transmit = 0;
        assertThat(read(timeless).errorMessage()).isEqualTo("its receive timestamp is missing");
        Response early = response();
        early.transmit = early.receive - (1L << 32);
        assertThat(read(early).errorMessage()).isEqualTo("its transmit timestamp is before its receive timestamp");
        Response slow = response();
        slow.transmit = slow.receive + (1L << 32);
        assertThat(read(slow).errorMessage()).isEqualTo("its processing time exceeds the round trip");
    }

    @Test
    void a_server_with_a_large_root_distance_is_not_used() {
        Response vague = response();
        vague.dispersion = NtpTime.nanosToShort(15_999_000_000L);
        assertThat(read(vague)).isInstanceOf(Reply.Response.class);
        vague.delay = NtpTime.nanosToShort(10_000_000);
        assertThat(read(vague).errorMessage()).startsWith("it may be wrong by 16004 ms");
    }

    @Test
    void a_truncated_packet_is_ignored() {
        byte[] whole = response().bytes();
        for (int length = 0; length < whole.length; length++) {
            assertThat(question.read(ByteBuffer.wrap(whole, 0, length), STAMPS)).isInstanceOf(Reply.Foreign.class);
        }
        assertThat(question.read(ByteBuffer.wrap(Arrays.copyOf(whole, 200)), STAMPS))
                .as("what is behind the header does not matter")
                .isInstanceOf(Reply.Response.class);
    }

    @Test
    void random_packets_neither_crash_the_parser_nor_pass_as_a_response() {
        SeededRandomness randomness = new SeededRandomness(5);
        byte[] good = response().bytes();
        int responses = 0;
        for (int i = 0; i < PACKETS; i++) {
            byte[] packet = randomness.chance(0.2) ? random(randomness) : damaged(good, randomness);
            Reply reply = question.read(ByteBuffer.wrap(packet), STAMPS);
            if (reply instanceof Reply.Response response) {
                responses++;
                assertThat(NtpPacket.read(ByteBuffer.wrap(packet)).origin()).isEqualTo(COOKIE);
                assertThat(response.exchange().span().width()).isNotNegative();
            }
            assertThat(reply.errorMessage()).isNotNull();
        }
        assertThat(responses).as("some damage does not matter").isBetween(1_000, PACKETS - 1_000);
    }

    private static byte[] random(SeededRandomness randomness) {
        byte[] packet = new byte[randomness.nextInt(100)];
        for (int i = 0; i < packet.length; i++) {
            packet[i] = (byte) randomness.nextLong();
        }
        return packet;
    }

    private static byte[] damaged(byte[] good, SeededRandomness randomness) {
        byte[] packet = randomness.chance(0.1) ? Arrays.copyOf(good, randomness.nextInt(100)) : good.clone();
        for (int i = randomness.nextInt(4); i >= 0 && packet.length > 0; i--) {
            packet[randomness.nextInt(packet.length)] = (byte) randomness.nextLong();
        }
        return packet;
    }

    private Reply read(Response response) {
        return question.read(ByteBuffer.wrap(response.bytes()), STAMPS);
    }

    private static Response kiss(String code) {
        Response kiss = response();
        kiss.stratum = 0;
        kiss.leap = Leap.UNSYNCHRONISED;
        kiss.reference =
                ByteBuffer.wrap(code.getBytes(StandardCharsets.ISO_8859_1)).getInt();
        return kiss;
    }

    private static Response response() {
        return new Response();
    }

    /** A valid response, which each test modifies. */
    private static final class Response {
        private Leap leap = Leap.NONE;
        private int version = NtpPacket.VERSION;
        private int mode = NtpPacket.MODE_SERVER;
        private int stratum = 2;
        private int delay;
        private int dispersion;
        private int reference = 0x0a00_0001;
        private long origin = COOKIE;
        private long receive = NtpTime.ofUnix(NOON);
        private long transmit = NtpTime.ofUnix(NOON + HELD);

        byte[] bytes() {
            return new NtpPacket(
                            leap,
                            version,
                            mode,
                            stratum,
                            6,
                            -20,
                            delay,
                            dispersion,
                            reference,
                            receive,
                            origin,
                            receive,
                            transmit)
                    .bytes();
        }
    }
}
