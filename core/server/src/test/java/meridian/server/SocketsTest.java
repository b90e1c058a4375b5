package meridian.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOption;
import io.netty.handler.logging.LoggingHandler;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import meridian.base.Address;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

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

    /** The turns of a busy event loop are long, so one connection in each turn would leave the others waiting. */
    @ParameterizedTest
    @EnumSource(names = {"AUTO", "NIO"})
    void a_burst_of_connections_is_accepted_in_one_turn_of_the_event_loop(EventLoops.Io io) throws IOException {
        int burst = 50;
        CompletableFuture<Integer> firstTurn = new CompletableFuture<>();
        ChannelHandler counter = new ChannelInboundHandlerAdapter() {
            private int accepted;

            @Override
            public void channelRead(ChannelHandlerContext context, Object connection) {
                accepted++;
                context.fireChannelRead(connection);
            }

            @Override
            public void channelReadComplete(ChannelHandlerContext context) {
                firstTurn.complete(accepted);
            }
        };
        try (Sockets sockets = Sockets.alone(1, io)) {
            Channel listener = sockets.listen(
                    sockets.serverForBursts(new LoggingHandler())
                            .handler(counter)
                            .option(ChannelOption.AUTO_READ, false),
                    new Address("127.0.0.1", 0));
            InetSocketAddress address = (InetSocketAddress) listener.localAddress();
            for (int i = 0; i < burst; i++) {
                // A closed connection stays in the listener's queue.
                new Socket(address.getAddress(), address.getPort()).close();
            }

            listener.config().setAutoRead(true);

            assertThat(firstTurn).succeedsWithin(Duration.ofSeconds(10)).isEqualTo(burst);
        }
    }
}
