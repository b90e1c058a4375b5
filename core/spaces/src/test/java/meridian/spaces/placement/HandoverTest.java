package meridian.spaces.placement;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import meridian.base.NodeId;
import meridian.cluster.Site;
import meridian.cluster.Survival;
import meridian.paxos.Proposer;
import meridian.spaces.GroupStatus;
import meridian.spaces.catalogue.Replication;
import meridian.spaces.catalogue.Space;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The member n1 is to leave. The voters are written as their names, with a question mark if they do not respond. */
class HandoverTest {
    @ParameterizedTest
    @CsvSource({"n1 n2 n3?, n2 n3", "n1 n2? n3?, n2 n3 n4"})
    void it_is_refused_if_the_space_would_lose_its_majority(String voters, String staying) {
        assertThatThrownBy(handover(voters, staying)::requirePossible).hasMessageContaining("no majority without n1");
    }

    @ParameterizedTest
    @CsvSource({
        "n1 n2 n3?, n2 n3 n4, is adding a voter",
        "n1 n2 n3, n2 n3 n4, is adding a voter",
        "n2 n3 n9?, n2 n3, is removing a former member",
        "'', n2 n3, is not open on all nodes yet",
        "n2 n3 n4, n2 n3 n4, ''",
        "n1? n2 n3, n2 n3, ''"
    })
    void it_waits_until_the_space_can_do_without_the_member(String voters, String staying, String pending) {
        Handover handover = handover(voters, staying);

        handover.requirePossible();
        assertThat(handover.pending().orElse("")).isEqualTo(pending);
    }

    @Test
    void it_keeps_waiting_if_another_voter_fails_meanwhile() {
        assertThat(handover("n1 n2 n3?", "n2 n3").pending()).contains("still needs the vote of n1");
    }

    private static Handover handover(String voters, String staying) {
        NodeId leaving = new NodeId("n1");
        List<Site> sites = Stream.of(staying.split(" "))
                .map(node -> new Site(new NodeId(node), "eu", node))
                .toList();
        List<GroupStatus.Replica> replicas = Stream.of(voters.split(" "))
                .filter(voter -> !voter.isEmpty())
                .map(voter -> new GroupStatus.Replica(
                        voter.replace("?", ""), "", true, !voter.endsWith("?"), Proposer.Counts.NONE))
                .toList();

        return new Handover(
                leaving,
                Stream.concat(Stream.of(leaving), sites.stream().map(Site::node))
                        .toList(),
                sites,
                new Space(
                        1, "orders", "eu", Survival.ZONE, 0, 0, 0, List.of(), Optional.empty(), Replication.EVERYWHERE),
                GroupStatus.of("", "", replicas, List.of()));
    }
}
