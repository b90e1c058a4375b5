package meridian.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.Channel;
import io.netty.channel.ChannelInboundHandlerAdapter;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class SocketsTest {
    @Test
    void a_connection_that_begins_during_the_shutdown_is_closed_too() {
        try (Sockets sockets = Sockets.alone()) {
            sockets.closeAll();
            Channel late = sockets.client(sockets.loops().next())
                    .handler(new ChannelInboundHandlerAdapter())
                    .register()
                    .channel();

            assertThat(late.closeFuture()).succeedsWithin(Duration.ofSeconds(10));
        }
    }
}
