package meridian.net;

import static meridian.server.Refusal.Code.BUSY;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.HexFormat;
import meridian.base.NodeId;
import meridian.net.TransportException.Delivery;
import meridian.server.Refusal;
import org.junit.jupiter.api.Test;

/** Error responses between nodes of different versions. */
class FailureTest {
    /** Version 1.0 writes this for a handler that has failed with "no room", and reads no further. */
    private static final byte[] OLD = HexFormat.of().parseHex("02076e6f20726f6f6d00");

    private static void assertHandlerFailed(byte[] response) {
        Call call = new Call(1, new NodeId("b"), Service.named("test", Service.Lane.URGENT), 0);
        call.fail(Failure.decode(response));
        assertThat(call.future().exceptionNow())
                .isInstanceOfSatisfying(
                        TransportException.class,
                        failure -> assertThat(failure.delivery()).isEqualTo(Delivery.FAILED))
                .hasMessageEndingWith("no room");
    }

    @Test
    void an_old_node_can_read_the_message_of_a_refusal() {
        assertThat(Failure.ofHandler(new Refusal(BUSY, "no room")).encode()).startsWith(OLD);
    }

    @Test
    void the_error_of_an_old_node_is_a_failure_of_its_handler() {
        assertHandlerFailed(OLD);
    }

    @Test
    void an_unknown_code_of_a_newer_node_is_ignored() {
        assertHandlerFailed(new Failure(Delivery.FAILED, "no room", false, "OUT_OF_ROOM").encode());
    }
}
