package meridian.deploy;

import static meridian.testkit.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import meridian.base.Bytes;
import meridian.run.InstanceStatus;
import meridian.terminal.Terminal;
import meridian.testkit.FreePorts;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The private network of an application, on two nodes. */
@Tag("node")
class PrivateNetworkTest {
    private static final String FRONT = "front: {" + AppCluster.PEER + ", route: /, regions: [eu]}";

    @BeforeAll
    static void requireTools() {
        AppCluster.requireIsolation();
    }

    @Test
    void services_reach_each_other_by_name_and_by_address_and_the_gateway_publishes_their_ports() throws IOException {
        try (AppCluster app = new AppCluster("", "", "eu", "us")) {
            // The second node listens on the next port.
            int published = FreePorts.take(2);
            String output = app.deploy(
                    "",
                    "services:",
                    "  " + FRONT,
                    "  api: {%s, port: 80, env: {ECHO: '7'}, publish: ['%d:7', '%<d:7/udp'], regions: [us], instances: {min: 2}}"
                            .formatted(AppCluster.PEER, published));
            List<InstanceStatus> instances = app.instances("api");

            Set<String> responses = new HashSet<>();
            await(
                    "both instances have responded",
                    () -> {
                        responses.add(app.get("/get?url=http://api/identity"));
                        return responses;
                    },
                    seen -> seen.stream()
                                    .filter(each -> each.startsWith("ok ok shop.api-"))
                                    .count()
                            == 2);
            for (InstanceStatus each : instances) {
                assertThat(app.get("/get?url=http://" + each.address() + "/identity"))
                        .isEqualTo("ok ok " + each.id() + " "
                                + String.valueOf(each.address()).replace(':', ' '));
            }
            assertThat(app.get("/echo?host=api&port=7&bytes=20000000")).isEqualTo("ok equal");
            assertThat(app.get("/connect?host=api&port=8")).isEqualTo("ECONNREFUSED");

            assertThat(output).contains("tcp://127.0.0.1:" + published, "udp://127.0.0.1:" + published);
            try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), published)) {
                socket.getOutputStream().write(Bytes.utf8("hello").array());
                socket.shutdownOutput();
                assertThat(socket.getInputStream()).hasContent("hello");
            }
            assertThat(exchange(published, "datagram")).isEqualTo("datagram");
        }
    }

    static String exchange(int port, String text) throws IOException {
        try (DatagramSocket socket = new DatagramSocket()) {
            socket.setSoTimeout(20_000);
            socket.send(new DatagramPacket(
                    Bytes.utf8(text).array(), text.length(), InetAddress.getLoopbackAddress(), port));
            DatagramPacket response = new DatagramPacket(new byte[100], 100);
            socket.receive(response);
            return Bytes.wrap(response.getData()).toUtf8().substring(0, response.getLength());
        }
    }

    @Test
    @Tag("long")
    void a_service_that_listens_elsewhere_is_told_so() {
        try (AppCluster app = new AppCluster("", "", "eu")) {
            String keys = "services: {web: {" + AppCluster.PEER + ", start-timeout: 3s, %s}}";

            assertThat(app.failToDeploy("", keys.formatted("env: {BIND: 127.0.0.1}")))
                    .contains("it listens only on the loopback address");
            assertThat(app.failToDeploy("", keys.formatted("port: 80, env: {PORT: '3000'}")))
                    .contains("it does not listen on port 80, but on 3000");
        }
    }

    @Test
    @Tag("long")
    void only_root_can_open_a_port_of_the_machine() throws IOException {
        try (AppCluster app = new AppCluster("", "", "eu");
                ServerSocket database = new ServerSocket(0)) {
            String connect = "/connect?host=127.0.0.1&port=" + database.getLocalPort();
            String opened = "services: {web: {" + AppCluster.PEER + ", route: /, node-ports: ["
                    + database.getLocalPort() + "]}}";
            app.enableAccessControl();
            app.deploy("", "services: {web: {" + AppCluster.PEER + ", route: /}}");
            assertThat(app.get(connect)).isEqualTo("ECONNREFUSED");

            Terminal deployer = new Terminal(app.cluster.components());
            deployer.set(
                    "MERIDIAN_TOKEN",
                    app.commands.done(app.asRoot("app token shop")).strip());
            deployer.execute(app.cluster.home(), "apply", app.file(opened).toString());
            assertThat(deployer.err()).contains("node-ports of web requires the root role");

            app.deploy("", opened);
            assertThat(app.get(connect)).isEqualTo("ok");
        }
    }
}
