package meridian.time.ntp;

import static org.assertj.core.api.Assertions.assertThat;

import meridian.base.Network;
import meridian.time.Exchange;
import meridian.time.Leap;
import org.junit.jupiter.api.Test;

class ReferenceInfoTest {
    private static final Exchange RESPONSE = new Exchange(
            0, 5_000, 6_000, 4_000, 0, new Exchange.Upstream(2, Leap.SECOND_INSERTED, 700, 0, -30, 0x0102_0304));

    @Test
    void stratum_and_root_delay_add_to_the_servers() {
        ReferenceInfo lineage =
                ReferenceInfo.below(RESPONSE, Network.parse("192.0.2.1").first());
        assertThat(lineage).isEqualTo(new ReferenceInfo(3, Leap.SECOND_INSERTED, 3_700, 0xc000_0201));
    }

    @Test
    void an_ipv6_address_is_hashed_to_a_reference_id() {
        int one =
                ReferenceInfo.below(RESPONSE, Network.parse("fd00::1").first()).reference();
        int other =
                ReferenceInfo.below(RESPONSE, Network.parse("fd00::2").first()).reference();
        assertThat(one).isNotZero().isNotEqualTo(other);
    }

    @Test
    void the_reference_id_is_readable() {
        assertThat(RESPONSE.upstream().referenceText()).isEqualTo("1.2.3.4");
        assertThat(new Exchange.Upstream(1, Leap.NONE, 0, 0, 0, 0x4750_5300).referenceText())
                .isEqualTo("GPS");
    }
}
