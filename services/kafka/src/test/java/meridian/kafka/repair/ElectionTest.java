package meridian.kafka.repair;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import meridian.kafka.repair.Election.Leaderless;
import meridian.kafka.repair.Election.Log;
import meridian.kafka.repair.Election.Obstacle;
import org.junit.jupiter.api.Test;

class ElectionTest {
    private static final PartitionId ID = new PartitionId("orders", "id", 0);
    private static final int COMMITTED = 10;

    private static Leaderless eligible(Integer... brokers) {
        return new Leaderless(ID, 1, List.of(1, 2, 3), List.of(brokers));
    }

    private static Log intact(int broker, long end) {
        return new Log(ID, broker, 0, 4, 0, end, false);
    }

    private static Log damaged(int broker, long end) {
        return new Log(ID, broker, 0, 4, 0, end, true);
    }

    private static List<Integer> inSync(Log... logs) {
        return Election.ofLongest(eligible(1, 2), List.of(logs)).inSync().stream()
                .map(Log::broker)
                .toList();
    }

    private static Obstacle obstacle(Leaderless partition, Log... logs) {
        return Election.obstacle(partition, List.of(logs), Set.of());
    }

    @Test
    void the_longest_log_leads_and_equal_ones_are_in_sync() {
        assertThat(inSync(intact(1, 8), intact(3, 17), intact(2, 17))).containsExactly(2, 3);
    }

    @Test
    void a_later_leader_epoch_counts_more_than_uncommitted_messages() {
        assertThat(inSync(intact(1, 30), new Log(ID, 2, 0, 5, 0, 20, false))).containsExactly(2);
    }

    @Test
    void a_log_whose_messages_have_all_expired_is_longer_than_one_that_lags() {
        assertThat(inSync(intact(1, 90), new Log(ID, 2, 0, -1, 100, 100, false)))
                .containsExactly(2);
    }

    @Test
    void among_equal_logs_an_intact_one_leads() {
        assertThat(inSync(damaged(1, 9), intact(2, 9))).containsExactly(2, 1);
    }

    @Test
    void a_replica_that_was_not_eligible_is_awaited_only_while_it_is_starting() {
        List<Log> logs = List.of(intact(1, 9), intact(2, 9));
        assertThat(Election.obstacle(eligible(1, 2), logs, Set.of(1, 2, 3))).isEqualTo(Obstacle.MISSING_REPLICA);
        assertThat(Election.obstacle(eligible(1, 2), logs, Set.of(1, 2))).isEqualTo(Obstacle.NONE);
    }

    @Test
    void no_replica_is_trusted_alone() {
        assertThat(obstacle(eligible(1), intact(1, 9))).isEqualTo(Obstacle.MISSING_REPLICA);
        assertThat(obstacle(eligible(1), intact(1, 9), intact(2, 9))).isEqualTo(Obstacle.NONE);
    }

    @Test
    void if_the_only_eligible_replica_is_damaged_all_others_are_needed() {
        assertThat(obstacle(eligible(1), damaged(1, 2), intact(3, 5))).isEqualTo(Obstacle.MISSING_REPLICA);
        assertThat(obstacle(eligible(1), damaged(1, 2), intact(2, 9), intact(3, 5)))
                .isEqualTo(Obstacle.NONE);
    }

    @Test
    void if_both_eligible_replicas_are_damaged_the_partition_stays_offline() {
        assertThat(obstacle(eligible(1, 2), damaged(1, 2), damaged(2, 3), intact(3, 5)))
                .isEqualTo(Obstacle.NO_INTACT_REPLICA);
    }

    private enum Fate {
        INTACT,
        DAMAGED,
        REVERTED,
        DOWN
    }

    /** Brokers 1 and 2 had all committed messages, and broker 3 lagged. */
    @Test
    void no_election_loses_messages_unless_a_reverted_replica_meets_a_second_loss() {
        for (Fate first : Fate.values()) {
            for (Fate second : Fate.values()) {
                for (Fate third : Fate.values()) {
                    List<Fate> fates = List.of(first, second, third);
                    List<Log> logs = logs(fates);
                    long losses = fates.stream()
                            .filter(fate -> fate == Fate.DAMAGED || fate == Fate.REVERTED)
                            .count();
                    boolean elects = Election.obstacle(eligible(1, 2), logs, Set.of()) == Obstacle.NONE;
                    if (elects && (losses < 2 || !fates.contains(Fate.REVERTED))) {
                        assertThat(Election.ofLongest(eligible(1, 2), logs).inSync())
                                .as("%s", fates)
                                .allMatch(log -> log.end() == COMMITTED);
                    }
                    if (losses < 2 && first != Fate.DOWN && second != Fate.DOWN) {
                        assertThat(elects).as("%s", fates).isTrue();
                    }
                }
            }
        }
    }

    private static List<Log> logs(List<Fate> fates) {
        List<Log> logs = new ArrayList<>();
        for (int broker = 1; broker <= fates.size(); broker++) {
            switch (fates.get(broker - 1)) {
                case INTACT -> logs.add(intact(broker, broker == 3 ? COMMITTED / 2 : COMMITTED));
                case DAMAGED -> logs.add(damaged(broker, broker));
                case REVERTED -> logs.add(intact(broker, broker));
                case DOWN -> {}
            }
        }
        return logs;
    }
}
