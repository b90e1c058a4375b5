package org.apache.zookeeper.server.quorum;

import java.io.IOException;
import java.net.Socket;
import javax.net.ssl.SSLContext;
import javax.security.sasl.SaslException;
import org.apache.zookeeper.common.QuorumX509Util;
import org.apache.zookeeper.common.SSLContextAndOptions;
import org.apache.zookeeper.common.X509Exception;
import org.apache.zookeeper.common.ZKConfig;
import org.apache.zookeeper.server.persistence.FileTxnSnapLog;
import org.apache.zookeeper.server.quorum.auth.QuorumAuthLearner;
import org.apache.zookeeper.server.quorum.auth.QuorumAuthServer;

/** A {@link QuorumPeer} whose connections are secured by another package. The hooks for that are package-private. */
public final class ExternalQuorumPeer extends QuorumPeer {
    private final Connections connections;

    public interface Connections extends QuorumAuthServer, QuorumAuthLearner {
        /** Returns the TLS context for the next connection. */
        SSLContext sslContext();

        /** Executes a write to the leader, now or later. */
        void send(Socket leader, Write write) throws IOException;
    }

    public interface Write {
        void run() throws IOException;
    }

    public ExternalQuorumPeer(Connections connections, String configFile) throws SaslException {
        setConfigFileName(configFile);
        this.connections = connections;
    }

    @Override
    public void initialize() {
        authServer = connections;
        authLearner = connections;
    }

    /** Then a handshake does not block the listener of the election port. */
    @Override
    boolean isQuorumSaslAuthEnabled() {
        return true;
    }

    @Override
    QuorumX509Util createX509Util() {
        return new QuorumX509Util() {
            @Override
            public SSLContextAndOptions getDefaultSSLContextAndOptions() throws X509Exception.SSLContextException {
                return createSSLContextAndOptions(new ZKConfig());
            }

            @Override
            protected SSLContext loadSuppliedSSLContext(ZKConfig config) {
                return connections.sslContext();
            }
        };
    }

    @Override
    protected Follower makeFollower(FileTxnSnapLog log) throws IOException {
        return new Follower(this, new FollowerZooKeeperServer(log, this, getZkDb())) {
            @Override
            void writePacketNow(QuorumPacket packet, boolean flush) throws IOException {
                connections.send(sock, () -> super.writePacketNow(packet, flush));
            }
        };
    }

    @Override
    protected Observer makeObserver(FileTxnSnapLog log) throws IOException {
        return new Observer(this, new ObserverZooKeeperServer(log, this, getZkDb())) {
            @Override
            void writePacketNow(QuorumPacket packet, boolean flush) throws IOException {
                connections.send(sock, () -> super.writePacketNow(packet, flush));
            }
        };
    }
}
