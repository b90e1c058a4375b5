package meridian.time.socket;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assumptions.assumeThat;

import java.lang.foreign.Arena;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.util.Optional;
import meridian.base.Address;
import meridian.base.Machine;
import meridian.time.ScriptedServer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class KernelResponseSocketTest {
    /** While one is queued, the kernel keeps waking the thread that waits for a request. */
    @Test
    void late_timestamps_are_drained_before_it_waits() throws Exception {
        Optional<Kernel> kernel = Kernel.load();
        assumeThat(kernel).as("the kernel stamps packets").isPresent();
        Address port = ScriptedServer.unusedAddress();
        InetSocketAddress listen = new InetSocketAddress(port.host(), port.port());
        int descriptor = KernelMessage.stampingSocketOnRequest(kernel.get(), Kernel.AF_INET);
        try (Arena arena = Arena.ofConfined();
                DatagramSocket asker = new DatagramSocket(0, InetAddress.getLoopbackAddress())) {
            kernel.get().bind(descriptor, KernelMessage.name(listen, arena));
            KernelResponseSocket socket = new KernelResponseSocket(
                    kernel.get(), descriptor, new StampClock(Machine.clock(), Machine.ticker()));
            KernelMessage response = new KernelMessage(kernel.get(), descriptor, arena);
            ByteBuffer packet = ByteBuffer.allocateDirect(1);
            asker.send(new DatagramPacket(new byte[1], 1, listen));
            while (response.receiveFrom(packet.clear()) == null) {
                Thread.onSpinWait();
            }
            response.reply(packet.flip(), true);
            assertThat(socket.receive(packet.clear())).isNull();
            assertThat(response.sentStamp()).isEmpty();
            socket.close();
            assertThatThrownBy(() -> socket.receive(packet.clear())).isInstanceOf(ClosedChannelException.class);
        }
    }
}
