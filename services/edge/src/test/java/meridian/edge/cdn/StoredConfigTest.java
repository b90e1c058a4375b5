package meridian.edge.cdn;

import static meridian.testkit.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import meridian.testkit.FreePorts;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/** Checks what the user who writes the key of {@code edge.key} can reach. */
@Tag("node")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class StoredConfigTest {
    @AutoClose
    private final GatewayNodes nodes = new GatewayNodes("eu");

    @Test
    void it_cannot_serve_the_nodes_files() {
        nodes.configure("", "routes: [{answer: {text: before}}]");

        nodes.commands.pipe("", "kv", "put", "edge", """
                listeners: {web: {address: '127.0.0.1:0'}, next: {address: '127.0.0.1:0'}}
                routes: [{files: {folder: '%s'}}]""".formatted(nodes.cluster.dataFolder(0)));
        await(
                true,
                () -> nodes.port(0, "next") > 0 || nodes.commands.run("doctor").contains("old configuration"));

        assertThat(nodes.client(0).get("/identity.json").text()).isEqualTo("before");
    }

    @Test
    void with_access_control_the_admin_listener_needs_a_token() {
        RawClient admin = new RawClient(FreePorts.take(1));
        nodes.configure("", "routes: [{answer: {text: x}}]\nadmin: 127.0.0.1:" + admin.port());
        String host = "Host: localhost";
        nodes.commands.enableAccessControl();
        try {
            String anna = "Authorization: Bearer "
                    + nodes.commands.done("token create --user anna").strip();
            String root = "Authorization: Bearer "
                    + nodes.commands.done("token create --user root").strip();

            assertThat(List.of(
                            admin.get("/status", host),
                            admin.send("POST", "/drain", "", host),
                            admin.send("POST", "/drain", "", host, anna),
                            admin.get("/cache?url=site/", host, anna)))
                    .extracting(Message::status)
                    .containsExactly(401, 401, 403, 403);
            assertThat(List.of(
                            admin.get("/health", host),
                            admin.get("/status", host, anna),
                            admin.get("/cache?url=site/", host, root)))
                    .extracting(Message::status)
                    .containsOnly(200);
        } finally {
            nodes.commands.disableAccessControl();
        }
    }
}
