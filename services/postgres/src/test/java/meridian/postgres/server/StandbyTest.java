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
        assertThat(Standby.hasGap(SEGMENTS, Position.parseLsn(replayed), Position.parseLsn(flushed)))
                .isEqualTo(gap);
    }
}
