package meridian.run.local;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import meridian.base.Bytes;
import meridian.base.Machine;
import meridian.base.NodeId;
import org.junit.jupiter.api.Test;

class LocalStreamTest {
    @Test
    void a_silent_connection_of_another_program_does_not_keep_the_runner_out() throws IOException {
        LocalStream stream = new LocalStream("shop", new NodeId("n1"), Machine.randomness());
        LocalStream.Entrance entrance = stream.listen();
        try (Socket _ = new Socket(InetAddress.getLoopbackAddress(), entrance.port());
                Socket runner = new Socket(InetAddress.getLoopbackAddress(), entrance.port())) {
            runner.getOutputStream()
                    .write(Bytes.utf8(entrance.key() + "\nhello").array());

            stream.accept(false);

            assertThat(stream.read(0).bytes().toUtf8()).isEqualTo("hello");
        } finally {
            stream.close();
        }
    }
}
