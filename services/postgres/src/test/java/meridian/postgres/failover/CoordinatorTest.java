package meridian.postgres.failover;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import meridian.cluster.Survival;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Single decisions. The simulation checks their sequences. */
class CoordinatorTest {
    private static final Replica EU = new Replica("n1", "eu", "a");
    private static final Replica US = new Replica("n2", "us", "b");
    private static final Replica AP = new Replica("n3", "ap", "c");
    private static final Quorum ALL = new Quorum(List.of(EU, US, AP), 2);
    private static final Topology RUNNING = new Topology(5, true, EU, "", ALL, ALL, 1, null);
    private static final Topology ELECTING = RUNNING.withNextEpoch();

    private static Topology next(Topology topology, Report... reports) {
        return decide(topology, reports).topology();
    }

    private static Coordinator.Decision decide(Topology topology, Report... reports) {
        return decide(Evidence.NONE, topology, reports);
    }

    private static Coordinator.Decision decide(Evidence evidence, Topology topology, Report... reports) {
        Map<String, Report> byNode = Stream.of(reports)
                .collect(Collectors.toMap(
                        each -> Objects.requireNonNull(each.replica()).node(), each -> each));
        return new Coordinator(topology, "eu", Survival.REGION, List.of("n1", "n2", "n3"), byNode, evidence)
                .next(Set.of(Coordinator.Timeout.values()));
    }

    private static Report fenced(Replica replica, long epoch, long timeline, long lsn) {
        return new Report(replica, epoch, Report.Role.FENCED, new Position(timeline, lsn));
    }

    @Test
    void a_later_timeline_wins_over_a_longer_one() {
        assertThat(next(ELECTING, fenced(US, 6, 4, 900), fenced(AP, 6, 5, 100)).primary())
                .contains(AP);
    }

    @Test
    void a_report_of_an_earlier_epoch_does_not_count() {
        assertThat(next(ELECTING, fenced(US, 6, 5, 100), fenced(AP, 5, 5, 100))).isEqualTo(ELECTING);
    }

    @Test
    void a_new_database_does_not_begin_on_a_node_that_it_has_left() {
        assertThat(next(Topology.after(1), fenced(new Replica("n4", "eu", "d"), 2, 1, 0))
                        .primary())
                .isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"feed, n1", "other, ''"})
    void the_primary_returns_home_only_to_a_standby_that_has_its_slots(String slot, String successor) {
        Report primary = new Report(US, 5, Report.Role.PRIMARY, Position.UNKNOWN, 0, List.of("a"), List.of("feed"));
        Report home = new Report(EU, 5, Report.Role.STANDBY, Position.UNKNOWN, 0, List.of(), List.of(slot));

        assertThat(next(new Topology(5, true, US, "", ALL, ALL, 1, null), primary, home)
                        .successor())
                .isEqualTo(successor);
    }

    @Test
    void a_restarting_primary_is_awaited_until_the_failover_timeout() {
        Topology restarting = RUNNING.withSuccessor("n1").withNextEpoch();
        Map<String, Report> reports = Map.of(
                "n1", new Report(EU, 6, Report.Role.STARTING, Position.UNKNOWN),
                "n2", fenced(US, 6, 5, 200),
                "n3", fenced(AP, 6, 5, 100));
        Coordinator coordinator =
                new Coordinator(restarting, "eu", Survival.REGION, List.of("n1", "n2", "n3"), reports, Evidence.NONE);

        assertThat(coordinator.next(Set.of()).topology()).isEqualTo(restarting);
        assertThat(coordinator
                        .next(Set.of(Coordinator.Timeout.PRIMARY))
                        .topology()
                        .primary())
                .contains(US);
    }

    @Test
    void the_last_primary_does_not_decide_against_a_majority() {
        assertThat(next(ELECTING, fenced(EU, 6, 5, 100))).isEqualTo(ELECTING);
    }

    @Test
    void the_last_primary_decides_if_the_other_voters_are_lost() {
        Replica newCopy = new Replica("n2", "us", "new");
        assertThat(next(ELECTING, fenced(EU, 6, 5, 100), fenced(newCopy, 6, 5, 0), fenced(AP, 6, 0, 0))
                        .primary())
                .contains(EU);
    }

    @Test
    void a_last_primary_that_is_behind_a_standby_is_damaged_and_does_not_count() {
        assertThat(next(ELECTING, fenced(EU, 6, 5, 100), fenced(US, 6, 5, 200))).isEqualTo(ELECTING);
        assertThat(next(ELECTING, fenced(EU, 6, 5, 100), fenced(US, 6, 5, 200), fenced(AP, 6, 5, 300))
                        .primary())
                .contains(AP);
    }

    @ParameterizedTest
    @CsvSource({"n1, true", "n2, false", "n3, false"})
    void a_failover_waits_for_the_third_voter_only_if_it_depends_on_a_restarted_one(String restarted, boolean elected) {
        Evidence evidence = new Evidence(Set.of(restarted), Set.of(), Position.UNKNOWN);
        assertThat(decide(evidence, ELECTING, fenced(US, 6, 5, 100), fenced(AP, 6, 5, 100))
                        .topology()
                        .elected())
                .isEqualTo(elected);
    }

    @ParameterizedTest
    @CsvSource({"100, true", "101, false"})
    void the_winner_needs_the_position_that_the_store_has_recorded(long committed, boolean elected) {
        Evidence evidence = new Evidence(Set.of(), Set.of(), new Position(5, committed));
        assertThat(decide(evidence, ELECTING, fenced(EU, 6, 5, 100), fenced(US, 6, 5, 90), fenced(AP, 6, 5, 90))
                        .topology()
                        .elected())
                .isEqualTo(elected);
    }

    @Test
    void a_diverged_replica_proves_a_loss_only_if_the_last_primary_took_part_in_the_election() {
        Position late = new Position(5, 300);
        assertThat(next(ELECTING, fenced(EU, 6, 5, 100), fenced(US, 6, 5, 100)).isContradictedBy(late))
                .isTrue();
        assertThat(next(ELECTING, fenced(AP, 6, 5, 100), fenced(US, 6, 5, 100)).isContradictedBy(late))
                .isFalse();
    }

    @ParameterizedTest
    @CsvSource({"n1 n2, n3", "n1 n2 n3, ''", "n2, ''"})
    void a_damaged_primary_hands_over_to_an_intact_standby(String damaged, String successor) {
        Evidence evidence = new Evidence(Set.of(), Set.of(damaged.split(" ")), Position.UNKNOWN);
        Report primary = new Report(EU, 5, Report.Role.PRIMARY, Position.UNKNOWN, 0, List.of("b", "c"), List.of());
        assertThat(decide(
                                evidence,
                                RUNNING,
                                primary,
                                new Report(US, 5, Report.Role.STANDBY, Position.UNKNOWN),
                                new Report(AP, 5, Report.Role.STANDBY, Position.UNKNOWN))
                        .topology()
                        .successor())
                .isEqualTo(successor);
    }

    @Test
    void a_primary_that_a_quorum_still_follows_is_not_deposed() {
        assertThat(next(RUNNING, new Report(US, 5, Report.Role.STANDBY, Position.UNKNOWN), fenced(AP, 5, 5, 0)))
                .isEqualTo(RUNNING);
    }

    @Test
    void no_failover_begins_that_could_not_finish() {
        assertThat(next(RUNNING, fenced(US, 5, 5, 0))).isEqualTo(RUNNING);
        assertThat(decide(RUNNING, fenced(US, 5, 5, 0)).reason()).contains("too few voters respond");
    }

    @ParameterizedTest
    @CsvSource({"eu, 2", "eu us ap, 2", "eu eu us, 3", "eu eu us us ap, 3", "eu eu eu us ap, 4"})
    void no_quorum_fits_into_one_region(String regions, int size) {
        String[] all = regions.split(" ", -1);

        assertThat(Quorum.of(
                                IntStream.range(0, all.length).mapToObj(i -> new Replica("n" + i, all[i], "r" + i)),
                                Survival.REGION)
                        .size())
                .isEqualTo(size);
    }

    @Test
    void a_database_with_the_default_goal_of_a_single_node_commits_alone() {
        assertThat(Quorum.of(Stream.of(new Replica("n1", "eu", "first")), Survival.NODE)
                        .isMetBy(List.of()))
                .isTrue();
    }
}
