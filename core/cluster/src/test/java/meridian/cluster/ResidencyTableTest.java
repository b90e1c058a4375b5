package meridian.cluster;

import static meridian.cluster.ResourceType.BUCKET;
import static meridian.cluster.ResourceType.PIPELINE;
import static meridian.cluster.ResourceType.TOPIC;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import meridian.base.NodeId;
import org.junit.jupiter.api.Test;

class ResidencyTableTest {
    private static final Residency EUROPE = Residency.in(List.of("west", "north"));
    private static final Residency WEST = Residency.in(List.of("west"));

    private final ResidencyTable table = ResidencyTable.EMPTY
            .with(TOPIC.id("wide"), EUROPE, List.of())
            .with(PIPELINE.id("sums"), WEST, List.of(TOPIC.prefix("sums.")))
            .with(
                    TOPIC.id("shared"),
                    new Residency(List.of("west"), false, List.of(BUCKET.prefix("public-"))),
                    List.of());

    @Test
    void a_part_has_the_residency_of_its_owner() {
        assertThat(table.of(TOPIC.id("sums.rejects"))).isEqualTo(WEST);
        assertThat(table.of(TOPIC.id("sums"))).isEqualTo(Residency.ANYWHERE);
    }

    @Test
    void an_id_of_an_unknown_kind_fails_instead_of_being_allowed_everywhere() {
        for (String text : List.of("topic/wide", "wide", "")) {
            ResourceId id = ResourceId.parse(text);
            assertThatThrownBy(() -> table.of(id)).hasMessageContaining("No component declares");
            assertThatThrownBy(() -> table.exportRefusal(id, TOPIC.id("open")))
                    .hasMessageContaining("No component declares");
        }
    }

    @Test
    void content_flows_only_into_what_is_at_least_as_restricted_or_is_listed() {
        assertThat(table.exportRefusal(TOPIC.id("wide"), PIPELINE.id("sums"))).isEmpty();
        assertThat(table.exportRefusal(TOPIC.id("open"), TOPIC.id("wide"))).isEmpty();
        assertThat(table.exportRefusal(TOPIC.id("shared"), BUCKET.id("public-sums")))
                .isEmpty();

        assertThat(table.exportRefusal(PIPELINE.id("sums"), TOPIC.id("wide"))).isPresent();
        assertThat(table.exportRefusal(TOPIC.id("wide"), TOPIC.id("open"))).isPresent();
        assertThat(table.exportRefusal(TOPIC.id("shared"), BUCKET.id("other"))).isPresent();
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
