package meridian.postgres.proxy;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOption;
import io.netty.channel.ChannelPipeline;
import io.netty.handler.codec.ByteToMessageDecoder;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import meridian.base.Bytes;
import meridian.postgres.server.Messages;
import meridian.server.Listener;
import meridian.server.Tasks;

/** Reads a client's messages up to its password, and then replaces itself with the relay to a server. */
final class Handshake extends ByteToMessageDecoder {
    static final int CANCEL_REQUEST = 80_877_102;

    private static final int SSL_REQUEST = 80_877_103;
    private static final int GSS_REQUEST = 80_877_104;
    private static final int BYTES_MAX = 4096;
    private static final int NEGOTIATIONS_MAX = 2;
    private static final long TIMEOUT_SECONDS = 30;

    private final Acceptor acceptor;
    private final Port port;
    private final Listener.Client client;
    private State state = State.STARTUP;
    private boolean encrypted;
    private int negotiations;
    private int version;
    private Map<String, String> parameters = Map.of();
    private Future<?> timeout = CompletableFuture.completedFuture(true);

    private enum State {
        STARTUP,
        PASSWORD,
        WAITING
    }

    /** Decides about the clients of a port. */
    interface Acceptor {
        boolean needsPassword(Hello hello);

        /** Authenticates and authorizes a client, and connects it. It blocks. */
        Relay connect(Hello hello, Optional<String> password);

        /** Connects a request to cancel a query. It blocks. */
        Relay cancel(Channel client, byte[] key);
    }

    /** @param tls the listener that encrypts its connections; empty for a port without TLS */
    record Port(Backends.Purpose purpose, Optional<Listener> tls) {
        void serve(Listener.Client client, Acceptor acceptor) {
            client.channel().pipeline().addLast(new Handshake(acceptor, this, client));
        }
    }

    /** A startup message. */
    record Hello(Listener.Client client, Backends.Purpose purpose, int version, Map<String, String> parameters) {
        String user() {
            return parameters.getOrDefault("user", "");
        }

        String database() {
            return Optional.ofNullable(parameters.get("database"))
                    .filter(name -> !name.isEmpty())
                    .orElse(user());
        }

        InetAddress address() {
            return ((InetSocketAddress) client.channel().remoteAddress()).getAddress();
        }
    }

    /**
     * @param first the message that the server gets in place of those that were read here
     * @param filtered whether the later messages pass a {@link ReplicationFilter}
     */
    record Relay(ChannelHandler handler, Bytes first, boolean filtered) {}

    private Handshake(Acceptor acceptor, Port port, Listener.Client client) {
        this.acceptor = acceptor;
        this.port = port;
        this.client = client;
    }

    @Override
    public void handlerAdded(ChannelHandlerContext context) {
        context.channel().config().setOption(ChannelOption.SO_KEEPALIVE, true);
        timeout = context.executor().schedule(() -> context.close(), TIMEOUT_SECONDS, TimeUnit.SECONDS);
    }

    @Override
    protected void handlerRemoved0(ChannelHandlerContext context) {
        timeout.cancel(false);
    }

    @Override
    protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> out) {
        int typeBytes = state == State.PASSWORD ? 1 : 0;
        SqlState.PROTOCOL_VIOLATION.unless(in.readableBytes() <= BYTES_MAX, "invalid length of startup packet");
        if (state == State.WAITING || in.readableBytes() < typeBytes + Integer.BYTES) {
            return;
        }
        int length = in.getInt(in.readerIndex() + typeBytes);
        SqlState.PROTOCOL_VIOLATION.unless(
                length >= (state == State.PASSWORD ? Integer.BYTES + 1 : 2 * Integer.BYTES) && length <= BYTES_MAX,
                "invalid length of startup packet");
        if (in.readableBytes() < typeBytes + length) {
            return;
        }
        ByteBuf body = in.skipBytes(typeBytes + Integer.BYTES).readSlice(length - Integer.BYTES);
        if (state == State.PASSWORD) {
            logIn(Optional.of(strings(body)[0]));
        } else {
            startup(body.readInt(), body, in.isReadable());
        }
    }

    private void startup(int code, ByteBuf body, boolean more) {
        if (code == SSL_REQUEST || code == GSS_REQUEST) {
            // An attacker may have put plaintext after it.
            SqlState.PROTOCOL_VIOLATION.unless(
                    !more && !encrypted && ++negotiations <= NEGOTIATIONS_MAX, "unexpected encryption request");
            negotiate(code == SSL_REQUEST && port.tls().isPresent());
        } else if (code == CANCEL_REQUEST) {
            byte[] key = ByteBufUtil.getBytes(body);
            relay(() -> acceptor.cancel(client.channel(), key));
        } else {
            SqlState.PROTOCOL_VIOLATION.unless(code >> 16 == 3, "unsupported frontend protocol");
            SqlState.INVALID_AUTHORIZATION.unless(
                    encrypted || port.tls().isEmpty(), "this port requires TLS: connect with sslmode=verify-full");
            version = code;
            parameters = parameters(strings(body));
            if (acceptor.needsPassword(hello())) {
                state = State.PASSWORD;
                client.channel().writeAndFlush(Unpooled.wrappedBuffer(Messages.passwordRequest()));
            } else {
                logIn(Optional.empty());
            }
        }
    }

    private void negotiate(boolean tls) {
        client.channel().writeAndFlush(Unpooled.wrappedBuffer(new byte[] {(byte) (tls ? 'S' : 'N')}));
        if (tls) {
            client.channel().pipeline().remove(this);
            port.tls().orElseThrow().startTls(client, secured -> {
                Handshake next = new Handshake(acceptor, port, secured);
                next.encrypted = true;
                secured.channel().pipeline().addLast(next);
            });
        }
    }

    private static String[] strings(ByteBuf body) {
        return body.toString(StandardCharsets.UTF_8).split("\0", -1);
    }

    private static Map<String, String> parameters(String[] strings) {
        Map<String, String> all = new LinkedHashMap<>();
        for (int i = 0; i + 1 < strings.length && !strings[i].isEmpty(); i += 2) {
            all.put(strings[i], strings[i + 1]);
        }
        return all;
    }

    private Hello hello() {
        return new Hello(client, port.purpose(), version, parameters);
    }

    private void logIn(Optional<String> password) {
        relay(() -> acceptor.connect(hello(), password));
    }

    private void relay(Supplier<Relay> connect) {
        state = State.WAITING;
        ChannelPipeline pipeline = client.channel().pipeline();
        Tasks.supply(connect::get)
                .whenCompleteAsync(
                        (relay, failure) -> {
                            if (failure != null) {
                                fail(failure);
                            } else if (pipeline.context(this) != null) {
                                pipeline.addLast(relay.handler);
                                pipeline.context(this)
                                        .fireChannelRead(Unpooled.wrappedBuffer(relay.first.array()))
                                        .fireChannelReadComplete();
                                if (relay.filtered) {
                                    pipeline.addAfter(pipeline.context(this).name(), null, new ReplicationFilter());
                                }
                                pipeline.remove(this);
                            }
                        },
                        client.channel().eventLoop());
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        Tasks.report(cause);
        state = State.WAITING;
        fail(cause);
    }

    private void fail(Throwable wrapper) {
        if (wrapper.getCause() instanceof SqlState.Raised error) {
            refuse(client.channel(), error.state, String.valueOf(error.getMessage()));
        } else {
            client.channel().close();
        }
    }

    static void refuse(Channel channel, SqlState error, String message) {
        channel.writeAndFlush(Unpooled.wrappedBuffer(Messages.fatal(error.code, message)));
        channel.close();
    }
}
