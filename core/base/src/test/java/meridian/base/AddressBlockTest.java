package meridian.base;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class AddressBlockTest {
    @Test
    void an_ipv4_address_is_one_client() {
        assertThat(AddressBlock.of("192.0.2.1")).isEqualTo(AddressBlock.of("::ffff:192.0.2.1"));
        assertThat(AddressBlock.of("192.0.2.1")).isNotEqualTo(AddressBlock.of("192.0.2.2"));
    }

    @Test
    void an_ipv6_prefix_is_one_client() {
        assertThat(AddressBlock.of("2001:db8:1:2::1")).isEqualTo(AddressBlock.of("2001:db8:1:2:ffff::9"));
        assertThat(AddressBlock.of("2001:db8:1:2::1")).isNotEqualTo(AddressBlock.of("2001:db8:1:3::1"));
    }

    @Test
    void an_invalid_address_is_not_resolved() {
        assertThat(AddressBlock.of("example.org")).isEqualTo(AddressBlock.UNKNOWN);
        assertThat(AddressBlock.of("")).isEqualTo(AddressBlock.UNKNOWN);
    }
}
