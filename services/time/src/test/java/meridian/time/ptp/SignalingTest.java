package meridian.time.ptp;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;

class SignalingTest {
    private static final PortIdentity TARGET = new PortIdentity(0x001122fffe334455L, 1);
    private static final Header HEADER =
            Header.request(Header.SIGNALING, 0, new PortIdentity(7, 1), 3).toOne();
    private static final Signaling.Clause REQUEST = Signaling.Clause.request(Header.ANNOUNCE, 1, 300);
    private static final String TARGET_BYTES = "001122fffe3344550001";

    @Test
    void the_wire_format_matches_the_standard() {
        assertThat(written(REQUEST)).isEqualTo("00040006" + "b0010000012c");
        assertThat(written(REQUEST.granted(60))).isEqualTo("00050008" + "b0010000003c0001");
        assertThat(written(new Signaling.Clause(Signaling.Kind.CANCEL, Header.SYNC, 0, 0)))
                .isEqualTo("00060002" + "0000");
        assertThat(written(REQUEST.acknowledged())).isEqualTo("00070002" + "b000");
    }

    private static String written(Signaling.Clause clause) {
        byte[] bytes = new Signaling(HEADER, TARGET, List.of(clause)).bytes();
        String body = HexFormat.of().formatHex(bytes, Header.BYTES, bytes.length);
        assertThat(body).startsWith(TARGET_BYTES);
        return body.substring(TARGET_BYTES.length());
    }

    @Test
    void unknown_short_or_truncated_tlvs_are_ignored() {
        assertThat(read("80000002" + "ffff" + "00040002" + "b001" + "00040006" + "b0010000012c" + "00040006" + "b001"))
                .containsExactly(REQUEST);
    }

    @Test
    void a_very_long_duration_does_not_overflow() {
        assertThat(read("00040006" + "b001ffffffff"))
                .containsExactly(Signaling.Clause.request(Header.ANNOUNCE, 1, Integer.MAX_VALUE));
    }

    private static List<Signaling.Clause> read(String clauses) {
        byte[] body = HexFormat.of().parseHex(TARGET_BYTES + clauses);
        return Signaling.read(HEADER, ByteBuffer.wrap(body)).clauses();
    }

    @Test
    void requests_are_limited_so_that_the_response_fits() {
        byte[] many = new Signaling(HEADER, TARGET, Collections.nCopies(20, REQUEST)).bytes();
        Signaling read = (Signaling) Message.read(ByteBuffer.wrap(many)).orElseThrow();
        assertThat(read.clauses()).hasSize(Signaling.CLAUSES_MAX);
    }
}
