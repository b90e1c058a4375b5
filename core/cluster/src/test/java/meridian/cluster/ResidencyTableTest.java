package meridian.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import meridian.base.NodeId;
import org.junit.jupiter.api.Test;

class ResidencyTableTest {
    private static final Residency EUROPE = Residency.in(List.of("west", "north"));
    private static final Residency WEST = Residency.in(List.of("west"));

    private final ResidencyTable table = ResidencyTable.EMPTY
            .with("topics/wide", EUROPE, List.of())
            .with("pipelines/sums", WEST, List.of("topics/sums.*"))
            .with("topics/shared", new Residency(List.of("west"), false, List.of("buckets/public-*")), List.of());

    @Test
    void a_part_has_the_residency_of_its_owner() {
        assertThat(table.of("topics/sums.rejects")).isEqualTo(WEST);
        assertThat(table.of("topics/sums")).isEqualTo(Residency.ANYWHERE);
    }

    @Test
    void an_id_of_an_unknown_kind_fails_instead_of_being_allowed_everywhere() {
        for (String id : List.of("topic/wide", "wide", "")) {
            assertThatThrownBy(() -> table.of(id)).hasMessageContaining("No component declares");
            assertThatThrownBy(() -> table.exportRefusal(id, "topics/open"))
                    .hasMessageContaining("No component declares");
        }
    }

    @Test
    void content_flows_only_into_what_is_at_least_as_restricted_or_is_listed() {
        assertThat(table.exportRefusal("topics/wide", "pipelines/sums")).isEmpty();
        assertThat(table.exportRefusal("topics/open", "topics/wide")).isEmpty();
        assertThat(table.exportRefusal("topics/shared", "buckets/public-sums")).isEmpty();

        assertThat(table.exportRefusal("pipelines/sums", "topics/wide")).isPresent();
        assertThat(table.exportRefusal("topics/wide", "topics/open")).isPresent();
        assertThat(table.exportRefusal("topics/shared", "buckets/other")).isPresent();
    }

    @Test
    void disjoint_residencies_have_no_intersection_instead_of_allowing_everything() {
        assertThat(WEST.intersect(Residency.in(List.of("us")))).isEmpty();
        assertThat(EUROPE.intersect(WEST)).contains(WEST);
        assertThat(Residency.ANYWHERE.intersect(WEST)).contains(WEST);
    }

    @Test
    void no_goal_places_a_voter_outside_even_if_no_allowed_node_is_left() {
        Site inside = new Site(new NodeId("n1"), "west", Site.NO_ZONE);
        Site outside = new Site(new NodeId("n2"), "us", Site.NO_ZONE);
        for (Survival goal : Survival.values()) {
            VoterPlacement placement = new VoterPlacement("west", goal).within(WEST);

            assertThat(placement.voters(List.of(outside, inside))).containsExactly(inside);
            assertThat(placement.voters(List.of(outside))).isEmpty();
        }
    }
}
