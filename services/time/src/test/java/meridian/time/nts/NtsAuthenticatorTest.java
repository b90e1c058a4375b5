package meridian.time.nts;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import meridian.testkit.SeededRandomness;
import meridian.time.ScriptedServer;
import meridian.time.TimeConfig;
import meridian.time.ntp.NtpPacket;
import meridian.time.ntp.NtpRequest;
import meridian.time.ntp.Reply;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class NtsAuthenticatorTest {
    private static final int MILLION = 1_000_000;
    private static final int UNIQUE = 0x0104;
    private static final int COOKIE = 0x0204;
    private static final int PLACEHOLDER = 0x0304;
    private static final int AUTHENTICATOR = 0x0404;
    private static final int COOKIE_BYTES = 100;
    private static final byte[] NONCE = new byte[16];
    private static final NtpRequest.Stamps STAMPS = new NtpRequest.Stamps(10_000, 60_000, 7, true);

    private final AesSiv local = new AesSiv(filled(AesSiv.KEY_BYTES, 1));
    private final AesSiv remote = new AesSiv(filled(AesSiv.KEY_BYTES, 2));
    private final byte[] unique = filled(NtsAuthenticator.UNIQUE_BYTES, 3);
    private final NtsGrant grant = grant(8);

    private NtsGrant grant(int cookies) {
        List<byte[]> some = new ArrayList<>();
        for (int i = 0; i < cookies; i++) {
            some.add(filled(COOKIE_BYTES, 10 + i));
        }
        return new NtsGrant(TimeConfig.Server.parse("127.0.0.1").address(), local, remote, some);
    }

    private static byte[] filled(int length, int value) {
        byte[] bytes = new byte[length];
        Arrays.fill(bytes, (byte) value);
        return bytes;
    }

    private NtpRequest question(NtsGrant from) {
        return new NtpRequest(77, new NtsAuthenticator(from, from.take().orElseThrow(), unique, NONCE));
    }

    @Test
    void a_request_uses_a_cookie_and_is_authenticated_with_our_key() {
        byte[] packet = question(grant).packet();
        assertThat(types(packet)).containsExactly(UNIQUE, COOKIE, AUTHENTICATOR);
        int authenticator = packet.length - 40;
        byte[] sealed = Arrays.copyOfRange(packet, packet.length - 16, packet.length);
        assertThat(local.open(sealed, List.of(Arrays.copyOf(packet, authenticator), NONCE)))
                .isPresent();
        assertThat(grant.missing()).isEqualTo(1);
    }

    @Test
    void a_request_has_placeholders_for_the_missing_cookies() {
        assertThat(types(question(grant(5)).packet()))
                .filteredOn(type -> type == PLACEHOLDER)
                .hasSize(3);
        byte[] last = question(grant(1)).packet();
        assertThat(types(last)).filteredOn(type -> type == PLACEHOLDER).hasSize(7);
        assertThat(last.length).isLessThan(1_200);
    }

    private static List<Integer> types(byte[] packet) {
        List<Integer> types = new ArrayList<>();
        ByteBuffer rest = ByteBuffer.wrap(packet).position(NtpPacket.BYTES);
        while (rest.hasRemaining()) {
            types.add(Short.toUnsignedInt(rest.getShort()));
            int length = Short.toUnsignedInt(rest.getShort()) - Integer.BYTES;
            rest.position(rest.position() + length);
        }
        return types;
    }

    @Test
    void an_authenticated_response_brings_new_cookies() {
        Reply reply = read(question(grant), respond(unique, remote, 2));
        assertThat(reply).isInstanceOf(Reply.Response.class);
        assertThat(grant.missing()).isZero();
    }

    @Test
    void every_bit_flip_in_a_response_is_detected() {
        NtpRequest question = question(grant);
        byte[] response = respond(unique, remote, 1);
        for (int bit = 0; bit < response.length * Byte.SIZE; bit++) {
            byte[] other = response.clone();
            other[bit / Byte.SIZE] ^= (byte) (1 << bit % Byte.SIZE);
            assertThat(read(question, other)).as("bit %d", bit).isInstanceOf(Reply.Foreign.class);
        }
        assertThat(grant.missing()).isEqualTo(1);
    }

    @Test
    void a_response_to_another_request_or_with_another_key_is_refused() {
        NtpRequest question = question(grant);
        assertThat(read(question, respond(filled(NtsAuthenticator.UNIQUE_BYTES, 4), remote, 1)))
                .isInstanceOf(Reply.Foreign.class);
        assertThat(read(question, respond(unique, local, 1))).isInstanceOf(Reply.Foreign.class);
        byte[] bare = Arrays.copyOf(respond(unique, remote, 1), NtpPacket.BYTES);
        assertThat(read(question, bare).errorMessage()).endsWith("it is not authenticated");
    }

    @Test
    @Tag("long")
    void a_million_random_packets_do_not_crash_it() {
        SeededRandomness randomness = new SeededRandomness(3);
        NtpRequest question = question(grant);
        byte[] response = respond(unique, remote, 2);
        for (int i = 0; i < MILLION; i++) {
            byte[] packet = Arrays.copyOf(response, NtpPacket.BYTES + randomness.nextInt(response.length));
            for (int j = randomness.nextInt(4); j >= 0; j--) {
                int at = randomness.chance(0.5)
                        ? NtpPacket.BYTES + randomness.nextInt(packet.length - NtpPacket.BYTES + 1) - 1
                        : randomness.nextInt(packet.length);
                packet[at] = (byte) randomness.nextInt(256);
            }
            if (!(read(question, packet) instanceof Reply.Foreign)) {
                int proved = NtpPacket.BYTES + Integer.BYTES + NtsAuthenticator.UNIQUE_BYTES;
                assertThat(Arrays.copyOf(packet, proved)).isEqualTo(Arrays.copyOf(response, proved));
            }
            assertThat(grant.missing()).isBetween(0, 1);
        }
    }

    private static Reply read(NtpRequest question, byte[] packet) {
        return question.read(ByteBuffer.wrap(packet), STAMPS);
    }

    private static byte[] respond(byte[] unique, AesSiv key, int cookies) {
        ByteBuffer hidden = ByteBuffer.allocate(1_000);
        for (int i = 0; i < cookies; i++) {
            NtsAuthenticator.put(hidden, COOKIE, filled(COOKIE_BYTES, 50 + i));
        }
        ByteBuffer packet = ByteBuffer.allocate(2_000)
                .put(ScriptedServer.respond(NtpPacket.read(ByteBuffer.wrap(new NtpRequest(77).packet())), 0)
                        .bytes());
        NtsAuthenticator.put(packet, UNIQUE, unique);
        byte[] open = Arrays.copyOf(packet.array(), packet.position());
        byte[] sealed = key.seal(Arrays.copyOf(hidden.array(), hidden.position()), List.of(open, NONCE));
        NtsAuthenticator.put(packet, AUTHENTICATOR, NtsAuthenticator.authenticator(NONCE, sealed));
        return Arrays.copyOf(packet.array(), packet.position());
    }
}
