package meridian.zookeeper.process;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.ByteToMessageDecoder;
import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import meridian.base.Bytes;
import org.apache.jute.BinaryInputArchive;
import org.apache.jute.Record;
import org.apache.zookeeper.KeeperException.Code;
import org.apache.zookeeper.ZooDefs.OpCode;
import org.apache.zookeeper.data.Id;
import org.apache.zookeeper.proto.AuthPacket;
import org.apache.zookeeper.proto.ConnectRequest;
import org.apache.zookeeper.proto.ExistsRequest;
import org.apache.zookeeper.proto.GetSASLRequest;
import org.apache.zookeeper.proto.ReplyHeader;
import org.apache.zookeeper.proto.RequestHeader;
import org.apache.zookeeper.server.ClientCnxnLimitException;
import org.apache.zookeeper.server.RequestRecord;
import org.apache.zookeeper.server.command.CommandExecutor;
import org.apache.zookeeper.server.command.FourLetterCommands;
import org.jspecify.annotations.Nullable;

/** Reads a client's requests, and submits those that its {@link Gate} allows. Confined to the channel's event loop. */
final class RequestReader extends ByteToMessageDecoder {

    private static final int UNTRUSTED_BYTES_MAX = 4096;
    private static final int UNTRUSTED_REQUESTS_MAX = 100;
    private static final int CREDENTIALS_MAX = 32;
    private static final int PENDING_MAX = 1000;
    private static final int PENDING_BYTES_MAX = 4 << 20;

    /** These four-letter commands need no login, and name no path and no client. */
    private static final Set<String> COMMANDS = Set.of("ruok", "isro", "srvr", "conf", "mntr");

    private final Clients clients;
    private final Connection connection;
    private final WriteLimits limits;
    private final Queue<Integer> pendingSizes = new ArrayDeque<>();
    private @Nullable ChannelHandlerContext paused;
    private boolean connected;
    private boolean waiting;
    private int pendingBytes;
    private int untrustedRequests;

    RequestReader(Clients clients, Connection connection) {
        this.clients = clients;
        this.connection = connection;
        this.limits = new WriteLimits(clients, connection);
    }

    private boolean mayRead() {
        return !waiting
                && !connection.isThrottled()
                && !connection.isStale()
                && pendingSizes.size() < PENDING_MAX
                && pendingBytes < PENDING_BYTES_MAX;
    }

    void responded() {
        pendingBytes -= Objects.requireNonNullElse(pendingSizes.poll(), 0);
    }

    void resume() {
        ChannelHandlerContext context = paused;
        if (context != null && mayRead()) {
            paused = null;
            context.channel().config().setAutoRead(true);
            try {
                channelRead(context, Unpooled.EMPTY_BUFFER);
            } catch (Exception e) {
                exceptionCaught(context, e);
            }
        }
    }

    @Override
    protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> out)
            throws IOException, ClientCnxnLimitException {
        if (!mayRead()) {
            paused = context;
            context.channel().config().setAutoRead(false);
        } else if (in.readableBytes() >= Integer.BYTES) {
            int length = in.getInt(in.readerIndex());
            if (!connected && FourLetterCommands.isKnown(length)) {
                runCommand(context, in.readInt());
            } else if (length < 0
                    || (length > UNTRUSTED_BYTES_MAX
                            && (length > BinaryInputArchive.maxBuffer || !connection.gate.isTrusted()))) {
                throw new IOException("The request is too large");
            } else if (in.readableBytes() >= Integer.BYTES + length) {
                read(context, in.skipBytes(Integer.BYTES).readSlice(length));
            }
        }
    }

    private void read(ChannelHandlerContext context, ByteBuf packet) throws IOException, ClientCnxnLimitException {
        connection.received(Integer.BYTES + packet.readableBytes());
        clients.requests.increment();
        if (!connection.server.isRunning()
                || (!connection.gate.isTrusted() && ++untrustedRequests > UNTRUSTED_REQUESTS_MAX)) {
            throw new IOException("The server does not serve this client");
        }
        if (!connected) {
            connect(connection.protocolManager.deserializeConnectRequest(archive(ByteBufUtil.getBytes(packet))));
            return;
        }
        if (packet.readableBytes() < 2 * Integer.BYTES) {
            throw new IOException("The request has no header");
        }
        RequestHeader header = new RequestHeader(packet.readInt(), packet.readInt());
        byte[] body = ByteBufUtil.getBytes(packet);
        pendingSizes.add(body.length);
        pendingBytes += body.length;
        if (header.getType() == OpCode.auth || header.getType() == OpCode.sasl) {
            authenticate(context, header, body);
        } else {
            submit(header, body, connection.gate.check(header.getType(), body, limits));
        }
    }

    /** ZooKeeper's own archive would allocate whatever length a field announces, and read a negative one as null. */
    private static BinaryInputArchive archive(byte[] bytes) {
        return new BinaryInputArchive(new DataInputStream(new ByteArrayInputStream(bytes)), bytes.length, 0) {
            @Override
            public String readString(String tag) throws IOException {
                return Objects.requireNonNullElse(super.readString(tag), "");
            }

            @Override
            public byte[] readBuffer(String tag) throws IOException {
                return Objects.requireNonNullElse(super.readBuffer(tag), new byte[0]);
            }
        };
    }

    static <R extends Record> R parse(byte[] body, R record) throws IOException {
        record.deserialize(archive(body), "request");
        return record;
    }

    /** Each write carries all of its connection's credentials to the leader. */
    private void authenticate(ChannelHandlerContext context, RequestHeader header, byte[] body) throws IOException {
        if (body.length > UNTRUSTED_BYTES_MAX || connection.getAuthInfo().size() > CREDENTIALS_MAX) {
            throw new IOException("The connection has too many credentials");
        }
        Record request = parse(body, header.getType() == OpCode.auth ? new AuthPacket() : new GetSASLRequest());
        // ZooKeeper does not expect null in these either.
        byte[] withoutNull = RequestRecord.fromRecord(request).readBytes();
        if (request instanceof AuthPacket && !connection.gate.isTrusted()) {
            logIn(context, header, withoutNull);
        } else {
            submit(header, withoutNull, Code.OK);
        }
    }

    private void submit(RequestHeader header, byte[] body, Code decision) throws IOException {
        if (decision == Code.OK) {
            connection.server.processPacket(connection, header, RequestRecord.fromBytes(body));
        } else {
            connection.refusals.add(new ReplyHeader(header.getXid(), 0, decision.intValue()));
            connection.server.processPacket(
                    connection,
                    new RequestHeader(Connection.REFUSED_XID, OpCode.exists),
                    RequestRecord.fromRecord(new ExistsRequest("/", false)));
        }
    }

    private void connect(ConnectRequest request) throws IOException, ClientCnxnLimitException {
        connected = true;
        if (!connection.gate.admitsSession()) {
            throw new ClientCnxnLimitException();
        }
        connection.addAuthInfo(new Id("ip", connection.getHostAddress()));
        identify();
        // ZooKeeper would close the session's connection before it checks the password.
        if (request.getSessionId() != 0 && !connection.verifyPassword(request)) {
            waiting = true;
            connection.server.finishSessionInit(connection, false);
        } else {
            connection.server.processConnectRequest(connection, request);
        }
    }

    /** An ACL names a user as {@code sasl:NAME}. An admin's commands pass all ACLs. */
    private void identify() {
        if (connection.gate.isTrusted() && !connection.gate.user().isEmpty()) {
            connection.addAuthInfo(new Id("sasl", connection.gate.user()));
        }
        if (connection.gate.isInternal() && connection.gate.isUnlimited()) {
            connection.addAuthInfo(new Id("super", ""));
        }
    }

    /** ZooKeeper gets the packet too, for ACLs of the scheme {@code digest}. A failure of the node only closes the connection. */
    private void logIn(ChannelHandlerContext context, RequestHeader header, byte[] body) throws IOException {
        waiting = true;
        connection
                .gate
                .logIn(Bytes.wrap(parse(body, new AuthPacket()).getAuth()).toUtf8())
                .whenCompleteAsync(
                        (admitted, failure) -> {
                            try {
                                if (failure != null) {
                                    context.close();
                                } else if (admitted) {
                                    waiting = false;
                                    identify();
                                    submit(header, body, Code.OK);
                                } else {
                                    connection.sendResponse(
                                            new ReplyHeader(header.getXid(), 0, Code.AUTHFAILED.intValue()),
                                            null,
                                            "response");
                                    connection.sendCloseSession();
                                }
                            } catch (IOException e) {
                                exceptionCaught(context, e);
                            }
                        },
                        context.executor());
    }

    /** Responds at once, since clients close their half of the connection. */
    private void runCommand(ChannelHandlerContext context, int code) {
        waiting = true;
        String name = FourLetterCommands.getCommandString(code);
        PrintWriter output = new PrintWriter(new StringWriter() {
            @Override
            public void close() {
                // The metrics per namespace name the top-level znodes.
                String text = Stream.of(toString().split("(?<=\n)"))
                        .filter(line -> !line.contains("_per_namespace"))
                        .collect(Collectors.joining());
                context.writeAndFlush(Unpooled.copiedBuffer(text, StandardCharsets.UTF_8));
            }
        });
        if (COMMANDS.contains(name)) {
            new CommandExecutor().execute(connection, output, code, connection.server, clients);
        } else {
            connection.cleanupWriterSocket(
                    output.append(name).append(" is not executed because it is not in the whitelist.\n"));
        }
    }

    /** The superclass would read on while it is paused. */
    @Override
    public void channelReadComplete(ChannelHandlerContext context) {
        discardSomeReadBytes();
    }

    @Override
    public void channelWritabilityChanged(ChannelHandlerContext context) {
        connection.resume();
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {

        waiting = true;
        context.close();
    }
}
