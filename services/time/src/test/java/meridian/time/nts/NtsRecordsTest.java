package meridian.time.nts;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HexFormat;
import meridian.base.Address;
import meridian.testkit.SeededRandomness;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class NtsRecordsTest {
    private static final int MILLION = 1_000_000;
    private static final Address FALLBACK = new Address("ke.example", 123);
    private static final String NTP = "800100020000";
    private static final String SIV = "80040002000f";
    private static final String COOKIE = "0005000401020304";
    private static final String END = "80000000";

    @Test
    void the_request_is_for_ntp_with_the_mandatory_algorithm() {
        assertThat(HexFormat.of().formatHex(NtsRecords.request())).isEqualTo(NTP + SIV + END);
    }

    @Test
    void a_response_provides_cookies() throws IOException {
        NtsRecords.Offer offer = read(NTP + SIV + COOKIE + COOKIE + END);
        assertThat(offer.server()).isEqualTo(FALLBACK);
        assertThat(offer.cookies()).hasSize(2).first().isEqualTo(new byte[] {1, 2, 3, 4});
    }

    @Test
    void a_response_may_name_another_server() throws IOException {
        NtsRecords.Offer offer = read(NTP + SIV + COOKIE + "800600016e" + "800700020400" + END);
        assertThat(offer.server()).isEqualTo(new Address("n", 1024));
    }

    @Test
    void surplus_cookies_are_ignored() throws IOException {
        assertThat(read(NTP + SIV + COOKIE.repeat(9) + END).cookies()).hasSize(8);
    }

    @Test
    void unknown_non_critical_records_are_ignored() throws IOException {
        assertThat(read(NTP + SIV + "1234000155" + COOKIE + END).cookies()).hasSize(1);
        assertRefused(NTP + SIV + "9234000155" + COOKIE + END, "has an unknown critical record 4660");
    }

    @Test
    void an_error_response_is_reported_with_its_reason() {
        assertRefused("800200020001" + END, "error 1");
        assertRefused("800300020005" + END, "warning 5");
        assertRefused(NTP + COOKIE + END, "AES-SIV-CMAC-256");
        assertRefused("800100028001" + SIV + COOKIE + END, "AES-SIV-CMAC-256");
        assertRefused(NTP + SIV + END, "no cookies");
        assertRefused(NTP + SIV + "00050000" + END, "a cookie of 0 bytes");
        assertRefused(NTP + SIV + "00050101" + "00".repeat(257) + END, "a cookie of 257 bytes");
        assertRefused(NTP + SIV + COOKIE + "80060001ff" + END, "redirects to an invalid port");
        assertRefused(NTP + SIV + COOKIE + "800700020000" + END, "redirects to an invalid port 0");
        assertRefused(NTP + SIV + COOKIE, "is truncated");
    }

    @Test
    void a_complete_response_is_detected() {
        byte[] whole = HexFormat.of().parseHex(NTP + SIV + COOKIE + END);
        for (int length = 0; length < whole.length; length++) {
            assertThat(NtsRecords.isWhole(ByteBuffer.wrap(whole, 0, length))).isFalse();
        }
        assertThat(NtsRecords.isWhole(ByteBuffer.wrap(whole))).isTrue();
    }

    @Test
    @Tag("long")
    void a_million_random_responses_do_not_crash_it() {
        SeededRandomness randomness = new SeededRandomness(4);
        byte[] model = HexFormat.of().parseHex(NTP + SIV + COOKIE + "800600016e" + "800700020400" + END);
        for (int i = 0; i < MILLION; i++) {
            byte[] response = Arrays.copyOf(model, randomness.nextInt(model.length + 8));
            for (int j = randomness.nextInt(5); j > 0 && response.length > 0; j--) {
                response[randomness.nextInt(response.length)] = (byte) randomness.nextInt(256);
            }
            NtsRecords.isWhole(ByteBuffer.wrap(response));
            try {
                assertThat(NtsRecords.read(ByteBuffer.wrap(response), FALLBACK).cookies())
                        .hasSizeBetween(1, 8);
            } catch (IOException e) {
                assertThat(e).hasMessageMatching("[ -~]*");
            }
        }
    }

    private static void assertRefused(String response, String why) {
        assertThatThrownBy(() -> read(response)).isInstanceOf(IOException.class).hasMessageContaining(why);
    }

    private static NtsRecords.Offer read(String hex) throws IOException {
        return NtsRecords.read(ByteBuffer.wrap(HexFormat.of().parseHex(hex)), FALLBACK);
    }
}
