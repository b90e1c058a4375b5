package meridian.files.chunk;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import meridian.base.NodeId;
import meridian.cluster.ClusterMember;
import meridian.cluster.Site;
import meridian.component.Impact;
import meridian.component.RegionFailure;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ChunkPlacementTest {
    @ParameterizedTest
    @CsvSource({
        "eu1 eu2 eu3 us1 ap1, '', CONTINUES, NONE",
        "eu1 eu2 eu3 us1 ap1, eu, STOPS, DATA",
        "eu1 eu2 us1 ap1, eu, STOPS, RECENT_WRITES",
        "us1 us2 eu1 eu2, '', CONTINUES, RECENT_WRITES",
        "eu1 us1 us2 us3, us, CONTINUES, NONE"
    })
    void the_failure_of_eu_is_judged_by_the_worst_chunk(
            String nodes, String home, Impact.Availability availability, Impact.Loss loss) {
        List<Site> sites = Stream.of(nodes.split(" "))
                .map(name -> new Site(new NodeId(name), name.substring(0, 2), Site.NO_ZONE))
                .toList();
        List<ClusterMember> members = sites.stream()
                .map(site -> new ClusterMember(site, ClusterMember.Liveness.ALIVE, false, Optional.empty()))
                .toList();
        assertThat(new ChunkPlacement(sites, home).impactOf(new RegionFailure("eu", members, List.of(), _ -> true)))
                .returns(availability, Impact::availability)
                .returns(loss, Impact::loss);
    }
}
