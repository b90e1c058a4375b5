package meridian.spaces;

import static meridian.testkit.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import java.util.stream.Stream;
import meridian.base.Machine;
import meridian.protocol.CreateSpaceRequest;
import meridian.store.Reply;
import meridian.testcluster.TestCluster;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("node")
class ReadLeasesTest {
    @Test
    void the_setting_reaches_the_log_of_every_shard() {
        try (TestCluster cluster =
                TestCluster.inRegions("eu").with(new SpacesComponent()).start()) {
            Spaces spaces = cluster.node(0).services().use(Spaces.class);
            await(1, () -> spaces.survey().join().regions().size());
            CreateSpaceRequest request = CreateSpaceRequest.newBuilder()
                    .setName("bank")
                    .setSurvive("none")
                    .setSharded(true)
                    .addSplitKeys(ByteString.copyFromUtf8("m"))
                    .setReadLeases(true)
                    .build();

            assertThat(spaces.create(request).join()).isInstanceOf(Reply.Done.class);
            await(2L, () -> shardsWithLeases(cluster));

            assertThat(spaces.setReadLeases("bank", false).join()).isInstanceOf(Reply.Done.class);
            await(0L, () -> shardsWithLeases(cluster));
        }
    }

    /** The space itself has the number 1. */
    private static long shardsWithLeases(TestCluster cluster) {
        return Stream.of(2, 3)
                .map(shard -> cluster.dataFolder(0).resolve("spaces/" + shard + "/raft/read-leases"))
                .filter(Machine.disk()::exists)
                .count();
    }
}
