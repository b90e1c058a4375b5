package meridian.zookeeper.process;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.handler.ssl.SslHandler;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.security.MessageDigest;
import java.security.cert.Certificate;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import meridian.base.SerialTask;
import org.apache.jute.Record;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.WatchedEvent;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.data.Stat;
import org.apache.zookeeper.proto.ConnectRequest;
import org.apache.zookeeper.proto.ReplyHeader;
import org.apache.zookeeper.server.ExternalServerCnxn;
import org.apache.zookeeper.server.ServerStats;
import org.apache.zookeeper.server.ZooKeeperServer;
import org.jspecify.annotations.Nullable;

/** A client's connection as ZooKeeper sees it, and the queue of its responses. Any thread may call it. */
final class Connection extends ExternalServerCnxn {
    /**
     * The id of a request that stands in for a refused one, so that the refusal keeps its place among the responses.
     */
    static final int REFUSED_XID = Integer.MIN_VALUE;

    private static final int EVENT_XID = -1;

    /**
     * In a connect response, the password comes after the length, the protocol version, the timeout, the session id and
     * the password's length.
     */
    private static final int PASSWORD_OFFSET = 24;

    private static final long QUEUED_BYTES_MAX = Runtime.getRuntime().maxMemory() / 4;

    final Gate gate;
    final ZooKeeperServer server;
    final Queue<ReplyHeader> refusals = new ConcurrentLinkedQueue<>();

    private final Clients clients;
    private final Channel channel;
    private final RequestReader reader;
    private final Queue<Outgoing> queue = new ConcurrentLinkedQueue<>();
    private final AtomicLong queuedBytes = new AtomicLong();
    private final SerialTask writer;
    private volatile long session;
    private volatile int timeoutMillis;
    private volatile boolean throttled;

    /** @param parts none to close the connection */
    private record Outgoing(List<ByteBuffer> parts, int bytes, boolean isResponse) {}

    Connection(Clients clients, ZooKeeperServer server, Channel channel, Gate gate) {
        super(server);
        this.clients = clients;
        this.server = server;
        this.channel = channel;
        this.gate = gate;
        this.reader = new RequestReader(clients, this);
        this.writer = SerialTask.of(this::write, channel.eventLoop());
        channel.closeFuture().addListener(_ -> close(DisconnectReason.CHANNEL_DISCONNECTED));
    }

    RequestReader reader() {
        return reader;
    }

    boolean isThrottled() {
        return throttled;
    }

    void received(int bytes) {
        packetReceived(bytes);
    }

    /** ZooKeeper derives a session's password from its id alone, so any client could take over another's. Clients get a signed one. */
    boolean verifyPassword(ConnectRequest request) {
        boolean valid = MessageDigest.isEqual(request.getPasswd(), signedPassword(request.getSessionId()));
        request.setPasswd(passwordOf(request.getSessionId()));
        return valid;
    }

    private byte[] signedPassword(long id) {
        return clients.signer.sign("session " + id);
    }

    /** ZooKeeper calls this only for the response to a connect request, and with an empty buffer to close. */
    @Override
    protected void sendBuffer(ByteBuffer... buffers) {
        ByteBuffer response = buffers[0];
        if (!response.hasRemaining()) {
            sendCloseSession();
            return;
        }
        long id = response.getLong(PASSWORD_OFFSET - Integer.BYTES - Long.BYTES);
        enqueue(false, id == 0 ? response : response.put(PASSWORD_OFFSET, signedPassword(id)));
    }

    @Override
    public int sendResponse(ReplyHeader header, @Nullable Record body, String tag, String cacheKey, Stat stat, int type)
            throws IOException {
        ReplyHeader refusal = header.getXid() == REFUSED_XID ? refusals.poll() : null;
        int bytes = enqueue(
                header.getXid() != EVENT_XID,
                refusal == null
                        ? serialize(header, body, cacheKey, stat, type)
                        : serialize(
                                new ReplyHeader(refusal.getXid(), header.getZxid(), refusal.getErr()),
                                null,
                                null,
                                null,
                                -1));
        decrOutstandingAndCheckThrottle(header);
        return bytes;
    }

    @Override
    public void process(WatchedEvent event, @Nullable List<ACL> acl) {
        try {
            server.checkACL(this, acl, ZooDefs.Perms.READ, getAuthInfo(), event.getPath(), null);
            if (gate.mayRead(event.getPath())) {
                sendResponse(new ReplyHeader(EVENT_XID, event.getZxid(), 0), event.getWrapper(), "notification");
            }
        } catch (KeeperException.NoAuthException _) {
            // The ACL hides the znode from this client.
        } catch (IOException _) {
            close(DisconnectReason.IO_EXCEPTION);
        }
    }

    private int enqueue(boolean isResponse, ByteBuffer... parts) {
        int bytes = 0;
        for (ByteBuffer part : parts) {
            bytes += part.remaining();
        }
        if (queuedBytes.addAndGet(bytes) > QUEUED_BYTES_MAX) {
            channel.close();
        } else if (channel.isOpen()) {
            queue.add(new Outgoing(List.of(parts), bytes, isResponse));
            writer.signal();
        }
        return bytes;
    }

    /** Writes and reads what it can now. */
    void resume() {
        writer.signal();
    }

    private void write() {
        while (channel.isWritable() && !queue.isEmpty()) {
            Outgoing next = queue.remove();
            queuedBytes.addAndGet(-next.bytes);
            ByteBuf packet = channel.alloc().ioBuffer(next.bytes);
            next.parts.forEach(packet::writeBytes);
            channel.write(
                    packet,
                    next.parts.isEmpty()
                            ? channel.newPromise().addListener(ChannelFutureListener.CLOSE)
                            : channel.voidPromise());
            packetSent();
            if (next.isResponse) {
                reader.responded();
            }
        }
        channel.flush();
        reader.resume();
    }

    /** The session ends too, or the client could keep its locks by reconnecting. */
    void closeIfRevoked() {
        if (gate.isRevoked() && !gate.user().isEmpty() && !isStale()) {
            server.closeSession(session);
        }
        if (gate.isRevoked() || gate.isOverdue() || !server.isRunning()) {
            close(DisconnectReason.AUTH_PROVIDER_NOT_FOUND);
        }
    }

    @Override
    public void close(DisconnectReason reason) {
        if (!isStale()) {
            setStale();
            clients.unregisterConnection(this);
            clients.removeCnxnFromSessionMap(this);
            server.getZKDatabase().removeCnxn(this);
            sendCloseSession();
            channel.eventLoop().schedule(() -> channel.close(), 1, TimeUnit.SECONDS);
        }
    }

    @Override
    public void sendCloseSession() {
        enqueue(false);
    }

    @Override
    protected void enableRecv() {
        if (throttled) {
            throttled = false;
            resume();
        }
    }

    @Override
    protected void disableRecv(boolean wait) {
        throttled = true;
    }

    @Override
    public long getSessionId() {
        return session;
    }

    @Override
    protected void setSessionId(long id) {
        session = id;
        clients.addSession(id, this);
    }

    @Override
    public int getSessionTimeout() {
        return timeoutMillis;
    }

    @Override
    protected void setSessionTimeout(int millis) {
        timeoutMillis = millis;
    }

    @Override
    protected ServerStats serverStats() {
        return server.serverStats();
    }

    @Override
    public InetSocketAddress getRemoteSocketAddress() {
        return (InetSocketAddress) channel.remoteAddress();
    }

    @Override
    public int getInterestOps() {
        return throttled ? 0 : SelectionKey.OP_READ;
    }

    @Override
    public boolean isSecure() {
        return channel.pipeline().get(SslHandler.class) != null;
    }

    @Override
    public Certificate[] getClientCertificateChain() {
        return new Certificate[0];
    }

    @Override
    public void setClientCertificateChain(Certificate[] chain) {}
}
