package meridian.main;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import java.util.Optional;
import meridian.access.Caller;
import meridian.base.Bytes;
import meridian.command.ApiCall;
import meridian.server.AdminRequest;
import meridian.server.AdminResponse;
import meridian.server.Refusal;
import meridian.testcluster.TestCluster;
import meridian.testkit.fuzz.FuzzTarget;
import org.junit.jupiter.api.Tag;

/** An input is a route such as {@code PUT spaces/a}, a line break, and the body. It is sent as the owner, and changes nothing. */
@Tag("node")
class ApiFuzzTest extends FuzzTarget {
    private TestCluster cluster;

    @Initializer
    @Override
    protected void start() {
        cluster = closing(TestCluster.inRegions("eu")
                .with(Components.ALL)
                .settings("kafka: {startup: never}\nflow: {workers-max: 0}\nfiles: {startup: never}")
                .start());
    }

    @Override
    protected void accept(byte[] input) {
        String[] lines = (Bytes.wrap(input).toUtf8() + "\n").split("\n", 2);
        String[] route = (lines[0].replaceFirst("^POST .*", "POST applications/diff") + " ").split(" ", 3);
        String[] target = (route[1] + "?").split("\\?", 3);
        if (route[0].matches("GET|PUT|POST")) {
            AdminResponse response = cluster.node(0)
                    .api()
                    .respond(
                            new AdminRequest(
                                    route[0],
                                    ApiCall.PREFIX + target[0],
                                    (route[0].equals("PUT") ? "dry-run&" : "") + target[1],
                                    Bytes.utf8(lines[1].strip()),
                                    Map.of(),
                                    "127.0.0.1",
                                    false,
                                    Optional.empty()),
                            Caller.OWNER)
                    .join();
            assertThat(response.status()).as(response.body().toUtf8()).isNotEqualTo(Refusal.Code.INTERNAL.status());
        }
    }
}
