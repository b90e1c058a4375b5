package meridian.time;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.List;
import meridian.base.NodeId;
import meridian.component.Problem;
import meridian.server.Json;
import org.junit.jupiter.api.Test;

class TimeOverviewTest {
    private static List<String> titles(String clock, boolean starting) throws IOException {
        return TimeOverview.problems(new NodeId("n1"), Json.MAPPER.readValue(clock, TimeDetails.class), starting)
                .stream()
                .map(Problem::title)
                .toList();
    }

    @Test
    void an_outvoted_clock_is_a_problem() throws IOException {
        assertThat(titles("{\"outvoted\": true, \"sources\": []}", false)).containsExactly("The clock of n1 is wrong");
    }

    @Test
    void an_unknown_bound_is_a_problem_once_the_servers_had_time_to_respond() throws IOException {
        String unknown = "{\"boundSeconds\": null, \"sources\": [{}]}";
        assertThat(titles(unknown, false)).containsExactly("The clock of n1 is not synchronised");
        assertThat(titles(unknown, true)).isEmpty();
        assertThat(titles("{\"boundSeconds\": null, \"sources\": []}", false)).isEmpty();
    }
}
