package meridian.postgres.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import meridian.postgres.failover.Position;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class StandbyTest {
    /** A segment of an old timeline has outlived later ones. */
    private static final List<String> SEGMENTS =
            List.of("0000000300000000000000F9", "0000000700000000000000FF", "000000070000000100000000");

    @ParameterizedTest
    @CsvSource({
        "0/F8000000, 1/A0, true",
        "0/F90000A0, 1/A0, true",
        "0/FE0000A0, 1/A0, true",
        "0/FF000000, 1/A0, false",
        "0/FF000000, 1/1000000, false",
        "1/1000000, 1/1000000, false"
    })
    void a_standby_needs_every_segment_from_its_position_to_the_primarys(String replayed, String flushed, boolean gap) {
        assertThat(Standby.hasGap(SEGMENTS, new Position(1, Position.parseLsn(replayed)), Position.parseLsn(flushed)))
                .isEqualTo(gap);
    }

    @ParameterizedTest
    @CsvSource({"7, false", "9, true"})
    void a_segment_of_an_earlier_timeline_does_not_replace_a_missing_one(long timeline, boolean gap) {
        List<String> segments = List.of("00000007000000000000000D", "00000009000000000000000E");
        Position replayed = new Position(timeline, Position.parseLsn("0/D00FAF8"));

        assertThat(Standby.hasGap(segments, replayed, Position.parseLsn("0/E0000A0")))
                .isEqualTo(gap);
    }
}
