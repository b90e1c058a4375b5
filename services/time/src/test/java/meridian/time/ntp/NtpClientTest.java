package meridian.time.ntp;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.InstanceOfAssertFactories.type;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import meridian.base.Address;
import meridian.base.Machine;
import meridian.time.ScriptedServer;
import meridian.time.TimeInterval;
import meridian.time.socket.Kernel;
import meridian.time.socket.TimeSocket;
import meridian.time.socket.TimeSockets;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class NtpClientTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    /** The kernel starts timestamping shortly after it is enabled. */
    private static final int UNTIL_STAMPED = 1_000;

    private final List<TimeSockets> opened = new ArrayList<>();

    @AfterEach
    void close() {
        opened.forEach(TimeSockets::close);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void a_response_yields_a_sample(boolean withKernel) throws Exception {
        try (ScriptedServer server = ScriptedServer.telling(0)) {
            long before = Machine.ticker().nanos();
            Reply reply = client(withKernel, TIMEOUT).request(server.socketAddress());
            long after = Machine.ticker().nanos();
            assertThat(reply).isInstanceOf(Reply.Response.class);
            Reply.Response response = (Reply.Response) reply;
            assertThat(response.exchange().requested()).isBetween(before, after);
            assertThat(response.exchange().observed())
                    .isBetween(response.exchange().requested(), after);
            long wall = Machine.clock().unixNanos();
            TimeInterval span = response.exchange().span().at(Machine.ticker().nanos());
            assertThat(span.widened(TIMEOUT.toNanos()).contains(wall)).isTrue();
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void kernel_timestamps_are_used_if_enabled(boolean withKernel) throws Exception {
        NtpClient client = client(withKernel, TIMEOUT);
        try (ScriptedServer server = ScriptedServer.telling(0)) {
            boolean stamped = Stream.generate(() -> client.request(server.socketAddress()))
                    .limit(UNTIL_STAMPED)
                    .anyMatch(reply -> reply instanceof Reply.Response response && response.kernelStamps());
            assertThat(stamped).isEqualTo(withKernel);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void spoofed_packets_are_ignored(boolean withKernel) throws Exception {
        try (ScriptedServer server = new ScriptedServer(question -> Stream.of(
                new byte[0],
                new byte[NtpPacket.BYTES],
                new byte[2 * TimeSocket.PACKET_MAX],
                ScriptedServer.respond(otherThan(question), 3_600).bytes(),
                ScriptedServer.respond(question, 0).bytes()))) {
            Reply reply = client(withKernel, TIMEOUT).request(server.socketAddress());
            assertThat(reply)
                    .asInstanceOf(type(Reply.Response.class))
                    .satisfies(response -> assertThat(response.exchange().sent())
                            .isLessThan(Machine.clock().unixNanos()
                                    + Duration.ofMinutes(1).toNanos()));
        }
    }

    private static NtpPacket otherThan(NtpPacket question) {
        return NtpPacket.read(ByteBuffer.wrap(new NtpRequest(question.transmit() + 1).packet()));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void unrelated_packets_are_not_a_response(boolean withKernel) throws Exception {
        try (ScriptedServer server = new ScriptedServer(question -> Stream.of(new byte[NtpPacket.BYTES]))) {
            Reply reply = client(withKernel, Duration.ofMillis(200)).request(server.socketAddress());
            assertThat(reply.errorMessage())
                    .isEqualTo("the packet was not a response to our request: it echoes another request");
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void a_timeout_is_reported(boolean withKernel) throws Exception {
        try (ScriptedServer server = new ScriptedServer(question -> Stream.empty())) {
            Reply reply = client(withKernel, Duration.ofMillis(50)).request(server.socketAddress());
            assertThat(reply.errorMessage()).isEqualTo("no answer");
            assertThat(server.questions).hasSize(1);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void a_closed_port_is_reported_at_once(boolean withKernel) throws Exception {
        Address unreachable = ScriptedServer.unusedAddress();
        Reply reply =
                client(withKernel, TIMEOUT).request(new InetSocketAddress(unreachable.host(), unreachable.port()));
        assertThat(reply).isEqualTo(new Reply.Unreachable("the port is unreachable"));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void an_unresolvable_name_is_reported(boolean withKernel) throws Exception {
        Reply reply = client(withKernel, TIMEOUT).request(InetSocketAddress.createUnresolved("nowhere.invalid", 123));
        assertThat(reply.errorMessage()).isEqualTo("no address is known for nowhere.invalid");
    }

    private NtpClient client(boolean withKernel, Duration timeout) {
        Optional<Kernel> kernel = withKernel ? Kernel.load() : Optional.empty();
        assumeTrue(kernel.isPresent() == withKernel, "there is no Linux to stamp packets");
        TimeSockets sockets = new TimeSockets(kernel, Machine.clock(), Machine.ticker());
        opened.add(sockets);
        return new NtpClient(sockets, Machine.ticker(), Machine.randomness(), timeout);
    }
}
