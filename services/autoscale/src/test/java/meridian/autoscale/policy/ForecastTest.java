package meridian.autoscale.policy;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongToDoubleFunction;
import org.junit.jupiter.api.Test;

class ForecastTest {
    private static final Forecast.Settings SETTINGS = new Forecast.Settings(Duration.ofMinutes(10), 0.2);
    private static final long HOUR = 3_600_000;

    private final Forecast forecast = new Forecast(List.of());
    private final Map<Long, Forecast.Day> saved = new HashMap<>();

    /** Until 8:55 of the day after. Returns that time. */
    private long record(int days, LongToDoubleFunction byHour) {
        long end = (days * 24L + 9) * HOUR - HOUR / 12;
        for (long millis = 0; millis <= end; millis += HOUR / 12) {
            forecast.record(millis, byHour.applyAsDouble(millis / HOUR)).ifPresent(day -> saved.put(day.number(), day));
        }
        return end;
    }

    private static double officeHours(long hour) {
        return hour % 24 >= 9 && hour % 24 < 17 ? 8 : 1;
    }

    @Test
    void it_predicts_nothing_before_a_back_test() {
        assertThat(forecast.size(SETTINGS, record(1, ForecastTest::officeHours)))
                .isZero();
    }

    @Test
    void it_predicts_a_daily_rise_ahead_of_time_and_from_its_saved_history() {
        long now = record(2, ForecastTest::officeHours);
        Forecast successor = new Forecast(saved.values());
        successor.record(now, 1);

        assertThat(forecast.size(SETTINGS, now)).isEqualTo(8);
        assertThat(successor.size(SETTINGS, now)).isEqualTo(8);
    }

    @Test
    void it_learns_a_weekend() {
        long saturday = record(12, hour -> hour / 24 % 7 < 5 ? officeHours(hour) : 1);

        assertThat(forecast.size(SETTINGS, saturday)).isEqualTo(1);
        assertThat(forecast.describe(SETTINGS)).startsWith("in use: the weekly pattern");
    }

    @Test
    void it_is_not_used_after_the_pattern_has_ended() {
        assertThat(forecast.size(SETTINGS, record(4, hour -> hour < 72 ? officeHours(hour) : 1)))
                .isZero();
        assertThat(forecast.describe(SETTINGS)).startsWith("not used: the daily pattern");
    }
}
