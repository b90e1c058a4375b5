package meridian.server.probe;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslHandler;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import meridian.base.Address;
import meridian.base.Ticker;
import meridian.server.PrivateNetwork;
import meridian.server.Tasks;
import org.jspecify.annotations.Nullable;

/**
 * A blocking connection for one health check: a plain socket, with Netty's codecs. One deadline covers all of
 * it.
 */
public final class ProbeConnection implements AutoCloseable {
    private static final int CHUNK = 8_192;

    private static final int CONNECT_ATTEMPTS_MAX = 8;
    private static final int CONNECT_STAGGER_MILLIS = 100;

    private final Socket socket;
    private final EmbeddedChannel codec = new EmbeddedChannel();
    private final Ticker ticker;
    private final long deadline;
    private @Nullable Throwable error;

    public ProbeConnection(Address address, PrivateNetwork network, Duration timeout, Ticker ticker)
            throws IOException {
        this.ticker = ticker;
        this.deadline = ticker.nanos() + timeout.toNanos();
        this.socket = connect(resolve(address, network, PrivateNetwork.Protocol.TCP, timeout));
    }

    /** Returns the address to connect to. */
    public static InetSocketAddress resolve(
            Address address, PrivateNetwork network, PrivateNetwork.Protocol protocol, Duration timeout)
            throws IOException {
        if (!PrivateNetwork.covers(address.host())) {
            return new InetSocketAddress(InetAddress.getByName(address.host()), address.port());
        }
        try {
            return network.open(address, protocol).get(timeout.toNanos(), TimeUnit.NANOSECONDS);
        } catch (ExecutionException e) {
            throw e.getCause() instanceof IOException cause ? cause : new IOException(Tasks.messageOf(e), e);
        } catch (TimeoutException _) {
            throw new SocketTimeoutException("it took too long");
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("it was interrupted", e);
        }
    }

    /** TCP repeats a lost SYN only after a second, often the whole timeout. So staggered attempts race, as in RFC 8305. */
    private Socket connect(InetSocketAddress target) throws IOException {
        List<SocketChannel> attempts = new ArrayList<>();
        try {
            SocketChannel winner = race(target, attempts);
            winner.configureBlocking(true);
            winner.socket().setTcpNoDelay(true);
            attempts.remove(winner);
            return winner.socket();
        } finally {
            for (SocketChannel attempt : attempts) {
                attempt.close();
            }
        }
    }

    private SocketChannel race(InetSocketAddress target, List<SocketChannel> attempts) throws IOException {
        try (Selector selector = Selector.open()) {
            while (!Thread.currentThread().isInterrupted()) {
                if (attempts.size() < CONNECT_ATTEMPTS_MAX) {
                    attempts.add(SocketChannel.open());
                    attempts.getLast().configureBlocking(false).register(selector, SelectionKey.OP_CONNECT);
                    attempts.getLast().connect(target);
                }
                selector.select(Math.min(millisLeft(), CONNECT_STAGGER_MILLIS));
                for (SocketChannel attempt : attempts) {
                    if (attempt.finishConnect()) {
                        return attempt;
                    }
                }
            }
            throw new IOException("it was interrupted");
        }
    }

    /** @param peer the name that the certificate must match */
    public void secure(SslContext context, Address peer) {
        SslHandler tls = context.newHandler(codec.alloc(), peer.host(), peer.port());
        codec.pipeline().addLast(tls);
    }

    void addCodec(ChannelHandler... handlers) {
        codec.pipeline().addLast(handlers).addLast(new ErrorHandler());
    }

    void send(Object message) throws IOException {
        codec.writeOutbound(message);
        flush();
    }

    /** The next message; the caller releases it. */
    Object receive() throws IOException {
        InputStream in = socket.getInputStream();
        byte[] chunk = new byte[CHUNK];
        while (true) {
            flush();
            Object message = codec.readInbound();
            if (message != null) {
                return message;
            }
            socket.setSoTimeout(millisLeft());
            int length = in.read(chunk);
            if (length < 0) {
                return last();
            }
            codec.writeInbound(Unpooled.copiedBuffer(chunk, 0, length));
        }
    }

    /** EOF may end a message. */
    private Object last() throws IOException {
        codec.finish();
        Object message = codec.readInbound();
        if (message == null) {
            throw new IOException("it closed the connection without a response");
        }
        return message;
    }

    /** Records the first error. The channel would log all others with stack traces. */
    private final class ErrorHandler extends ChannelInboundHandlerAdapter {
        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
            Tasks.report(cause);
            error = error == null ? cause : error;
        }
    }

    private void flush() throws IOException {
        codec.runPendingTasks();
        if (error != null) {
            throw new IOException(error.getMessage(), error);
        }
        codec.checkException();
        for (@Nullable ByteBuf bytes = codec.readOutbound(); bytes != null; bytes = codec.readOutbound()) {
            try {
                bytes.readBytes(socket.getOutputStream(), bytes.readableBytes());
            } finally {
                bytes.release();
            }
        }
    }

    private int millisLeft() throws SocketTimeoutException {
        long millis = TimeUnit.NANOSECONDS.toMillis(deadline - ticker.nanos());
        if (millis <= 0) {
            throw new SocketTimeoutException("it took too long");
        }
        return Math.toIntExact(millis);
    }

    @Override
    public void close() {
        codec.close();
        codec.releaseInbound();
        codec.releaseOutbound();
        try {
            socket.close();
        } catch (IOException _) {
            // It is no longer needed.
        }
    }
}
