package meridian.zookeeper;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.aggregator.ArgumentsAccessor;
import org.junit.jupiter.params.provider.CsvSource;

class MembershipTest {
    private static Set<Integer> ids(@Nullable String digits) {
        return Objects.requireNonNull(digits)
                .chars()
                .mapToObj(digit -> digit - '0')
                .collect(Collectors.toSet());
    }

    @Test
    void the_only_voter_keeps_its_data_when_its_address_changes() {
        Ensemble moved = Ensemble.found("secret", Map.of("n1", "a:1"), Set.of("n1"), 0)
                .register("n1", "a:1", "disk")
                .register("n1", "a:2", "disk");

        Ensemble.Server server = new Ensemble.Server(1, "a:2", "disk");
        assertThat(moved.servers()).containsEntry("n1", server);
        assertThat(moved.isVoter("n1")).isTrue();
        assertThat(moved.mayStart(server)).isTrue();
    }

    @ParameterizedTest
    @CsvSource(textBlock = """
            # case, voters, servers, wanted, serving, next voters, next members
            a lost disk loses its vote,            123,  124,  124, 12,   12,   124
            it votes when it has caught up,        12,   124,  124, 124,  124,  124
            a replacement votes first,             123,  1234, 124, 1234, 1234, 1234
            then the old voter observes,           1234, 1234, 124, 1234, 124,  1234
            a dead voter is swapped in one step,   123,  1234, 124, 124,  124,  1234
            a second voter joins as no observer,   1,    1234, 123, 1,    1,    14
            one voter joins at a time,             1,    123,  123, 123,  12,   123
            """)
    void each_step_keeps_a_quorum(ArgumentsAccessor row) {
        Map<Integer, String> servers =
                ids(row.getString(2)).stream().collect(Collectors.toMap(id -> id, id -> "host:" + id));

        Membership next = new Membership(7, Map.of(), ids(row.getString(1)))
                .next(servers, ids(row.getString(3)), ids(row.getString(4)));

        assertThat(next.voters()).isEqualTo(ids(row.getString(5)));
        assertThat(next.addresses().keySet()).isEqualTo(ids(row.getString(6)));
    }
}
