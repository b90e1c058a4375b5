package meridian.postgres.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The primary's timeline 5 has left timeline 3 within segment 7, and that has left timeline 2 within segment 4. */
class DivergedWalTest {
    private static final Map<Long, Long> ENDS = Timelines.ends("2\t0/4000100\tno target\n\n3\t0/7000100\tno target\n");

    private static List<String> segments(String pairs) {
        return Stream.of(pairs.split(" "))
                .filter(pair -> !pair.isEmpty())
                .map(pair -> "0000000" + pair.charAt(0) + "000000000000000" + pair.charAt(2))
                .toList();
    }

    @ParameterizedTest
    @CsvSource({"2/4 3/4 3/6 3/7 3/8, 3/7 3/8", "2/4 3/5, ''", "3/6 3/7 4/7 4/8, 3/7 4/7 4/8", "3/7 5/7 5/8, ''"})
    void the_segments_from_the_fork_on_are_kept(String own, String kept) {
        assertThat(DivergedWal.select(segments(own), 5, ENDS)).isEqualTo(segments(kept));
    }
}
