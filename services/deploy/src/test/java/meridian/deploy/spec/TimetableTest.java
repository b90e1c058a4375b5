package meridian.deploy.spec;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import java.time.ZoneId;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class TimetableTest {
    private static List<String> times(String schedule, String from) {
        Timetable times = Timetable.parse(schedule, ZoneId.of("Europe/Berlin"));
        return LongStream.iterate(Instant.parse(from).toEpochMilli(), times::next)
                .skip(1)
                .limit(3)
                .mapToObj(each -> Instant.ofEpochMilli(each).toString())
                .toList();
    }

    @Test
    void a_daily_time_that_the_zone_skips_occurs_an_hour_later() {
        assertThat(times("30 2 * * *", "2027-03-27T00:00:00Z"))
                .containsExactly("2027-03-27T01:30:00Z", "2027-03-28T01:30:00Z", "2027-03-29T00:30:00Z");
    }

    @Test
    void a_daily_time_that_the_zone_repeats_occurs_once() {
        assertThat(times("30 2 * * *", "2027-10-30T00:00:00Z"))
                .containsExactly("2027-10-30T00:30:00Z", "2027-10-31T00:30:00Z", "2027-11-01T01:30:00Z");
    }

    @Test
    void an_hourly_job_also_runs_in_the_repeated_hour() {
        assertThat(times("30 * * * *", "2027-10-31T00:00:00Z"))
                .containsExactly("2027-10-31T00:30:00Z", "2027-10-31T01:30:00Z", "2027-10-31T02:30:00Z");
    }

    @Test
    void an_interval_does_not_depend_on_when_it_is_asked() {
        assertThat(times("@every 10s", "2027-01-01T00:00:03.500Z"))
                .containsExactly("2027-01-01T00:00:10Z", "2027-01-01T00:00:20Z", "2027-01-01T00:00:30Z");
    }
}
