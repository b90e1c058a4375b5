package meridian.edge.service;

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
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import meridian.base.Address;
import meridian.base.Ticker;
import org.jspecify.annotations.Nullable;

/**
 * A blocking connection for one health check: a plain socket, with the gateway's own codecs. One deadline covers all of
 * it.
 */
final class ProbeConnection implements AutoCloseable {
    private static final int CHUNK = 8_192;

    private final Socket socket = new Socket();
    private final EmbeddedChannel codec = new EmbeddedChannel();
    private final Ticker ticker;
    private final long deadline;
    private @Nullable Throwable error;

    ProbeConnection(Address address, Duration timeout, Ticker ticker) throws IOException {
        this.ticker = ticker;
        this.deadline = ticker.nanos() + timeout.toNanos();
        try {
            socket.connect(new InetSocketAddress(address.host(), address.port()), millisLeft());
            socket.setTcpNoDelay(true);
        } catch (IOException e) {
            close();
            throw e;
        }
    }

    /** @param peer the name that the certificate must match */
    void secure(SslContext context, Address peer) {
        SslHandler tls = context.newHandler(codec.alloc(), peer.host(), peer.port());
        codec.pipeline().addLast(tls);
    }

    void speak(ChannelHandler... handlers) {
        codec.pipeline().addLast(handlers).addLast(new ErrorHandler());
    }

    EmbeddedChannel codec() {
        return codec;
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
