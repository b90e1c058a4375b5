package meridian.deploy.command;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class LogFollowerTest {
    private final List<String> log = new ArrayList<>();
    private final LogFollower follower = new LogFollower(since -> log.stream()
            .sorted()
            .filter(line -> Instant.parse(line.split(" ", 2)[0]).toEpochMilli() >= since)
            .toArray(String[]::new));

    private String write(int second, String text) {
        log.add("2027-01-01T00:00:%02d.000Z %s".formatted(second, text));
        return log.getLast();
    }

    @Test
    void each_line_is_returned_once_even_if_it_is_late_or_equal_to_another() {
        List<String> first = List.of(write(1, "a"), write(20, "b"));
        assertThat(follower.next()).isEqualTo(first);
        assertThat(follower.next()).isEmpty();

        List<String> second = List.of(write(18, "late"), write(20, "b"));
        assertThat(follower.next()).isEqualTo(second);
        assertThat(follower.next()).isEmpty();
    }
}
