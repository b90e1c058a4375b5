package meridian.flow;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import meridian.base.NodeId;
import meridian.cluster.ClusterMember;
import meridian.cluster.Site;
import meridian.component.Impact;
import meridian.component.RegionFailure;
import meridian.component.ResourceImpact;
import meridian.pipeline.PipelineFile;
import org.junit.jupiter.api.Test;

/** The pipeline runs in eu, which fails. Each node has the name of its region. */
class PipelineImpactTest {
    @Test
    void a_pipeline_needs_a_worker_in_another_region() {
        assertThat(impact("spread", 1)).isEqualTo(Impact.NONE);
        assertThat(impact("spread", 0)).isEqualTo(Impact.stops("the other regions have too few workers"));
    }

    @Test
    void a_pipeline_stops_with_its_source() {
        assertThat(impact("single", 1)).isEqualTo(Impact.stops("depends on topic single"));
    }

    @Test
    void a_source_that_was_not_checked_is_not_safe() {
        assertThat(impact("other", 1).availability()).isEqualTo(Impact.Availability.UNKNOWN);
    }

    private static Impact impact(String topic, int workersInUs) {
        List<ClusterMember> members = Stream.of("eu", "us")
                .map(name -> new ClusterMember(
                        new Site(new NodeId(name), name, ""), ClusterMember.Liveness.ALIVE, false, Optional.empty()))
                .toList();
        List<ResourceImpact> resources = Stream.of(
                        "space default", "bucket meridian-system", "topic spread", "topic single")
                .map(name -> new ResourceImpact(
                        name, _ -> true, _ -> Impact.stops("").when(name.endsWith("single"))))
                .toList();
        String file = """
            name: copy
            sources: {names: {topic: %s, columns: {who: string}}}
            sinks: {saved: {from: names, keys: {prefix: a/}, key: who}}
            """.formatted(topic);
        return new PipelineImpact(1, Map.of(new NodeId("eu"), 4, new NodeId("us"), workersInUs))
                .of(PipelineFile.parse(file).pipeline(), "eu", new RegionFailure("eu", members, resources, _ -> true));
    }
}
