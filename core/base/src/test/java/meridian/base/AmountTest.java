package meridian.base;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import org.junit.jupiter.api.Test;

class AmountTest {
    @Test
    void bytes_have_units_of_powers_of_two() {
        assertThat(Amount.bytes("17")).isEqualTo(17);
        assertThat(Amount.bytes("1.5 KiB")).isEqualTo(1536);
        assertThat(Amount.bytes("64MiB")).isEqualTo(64L << 20);
    }

    @Test
    void durations_go_from_microseconds_to_days() {
        assertThat(Amount.duration("500us")).isEqualTo(Duration.ofNanos(500_000));
        assertThat(Amount.duration("1.5s")).isEqualTo(Duration.ofMillis(1500));
        assertThat(Amount.duration("7d")).isEqualTo(Duration.ofDays(7));
    }

    @Test
    void an_unknown_unit_is_refused() {
        assertThatThrownBy(() -> Amount.bytes("3 apples")).hasMessage("no unit of bytes");
        assertThatThrownBy(() -> Amount.duration("10")).hasMessage("no unit of time");
        assertThatThrownBy(() -> Amount.duration("-1s")).hasMessage("not a number and a unit");
    }
}
