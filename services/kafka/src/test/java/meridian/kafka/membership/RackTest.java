package meridian.kafka.membership;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Optional;
import meridian.base.NodeId;
import meridian.cluster.ClusterMember;
import meridian.cluster.Site;
import org.junit.jupiter.api.Test;

class RackTest {
    private static final Site SELF = new Site(new NodeId("n1"), "eu", "a");

    private static String rackBeside(Site other) {
        return Rack.of(SELF, List.of(new ClusterMember(other, ClusterMember.Liveness.ALIVE, false, Optional.empty())));
    }

    @Test
    void in_one_region_a_rack_is_a_zone() {
        assertThat(rackBeside(new Site(new NodeId("n2"), "eu", "b"))).isEqualTo("eu/a");
    }

    @Test
    void in_several_regions_a_rack_is_a_region() {
        assertThat(rackBeside(new Site(new NodeId("n2"), "us", "a"))).isEqualTo("eu");
    }
}
