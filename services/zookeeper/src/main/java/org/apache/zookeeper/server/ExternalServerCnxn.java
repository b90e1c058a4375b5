package org.apache.zookeeper.server;

import java.nio.ByteBuffer;

/** Lets another package implement a {@link ServerCnxn}, some of whose abstract methods are package-private. */
public abstract class ExternalServerCnxn extends ServerCnxn {
    protected ExternalServerCnxn(ZooKeeperServer server) {
        super(server);
    }

    @Override
    public abstract int getSessionTimeout();

    @Override
    protected abstract void setSessionTimeout(int millis);

    @Override
    protected abstract void setSessionId(long id);

    @Override
    protected abstract void sendBuffer(ByteBuffer... buffers);

    @Override
    protected abstract void enableRecv();

    @Override
    protected abstract void disableRecv(boolean wait);

    /** The password that ZooKeeper expects for a session. */
    protected final byte[] passwordOf(long session) {
        return zkServer.generatePasswd(session);
    }
}
