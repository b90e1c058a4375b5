package meridian.zookeeper.process;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.util.Map;
import java.util.Set;
import meridian.component.RemoteAccess;
import meridian.server.PipeRpc;
import meridian.testkit.FreePorts;
import meridian.testkit.fuzz.FuzzTarget;
import meridian.testkit.fuzz.Loopback;
import meridian.zookeeper.Membership;
import meridian.zookeeper.ServerApi;
import meridian.zookeeper.process.patch.BoundedDatabase;
import meridian.zookeeper.process.patch.SyncedSnapshots;
import org.apache.zookeeper.ZooDefs.OpCode;
import org.apache.zookeeper.server.ZKDatabase;
import org.apache.zookeeper.server.ZooKeeperServer;
import org.apache.zookeeper.server.persistence.FileTxnSnapLog;
import org.junit.jupiter.api.Tag;

/**
 * An input is what a client sends. If it begins with {@code |}, it is the requests of a new session: each follows a {@code |}, and
 * has neither its length nor its number.
 */
@Tag("node")
class ZooKeeperFuzzTest extends FuzzTarget {
    /** Zeros ask for a new session with the shortest timeout. */
    private static final int CONNECT_REQUEST_BYTES = 29;

    private int port;

    @Override
    protected void start() throws IOException, InterruptedException {
        System.setProperty("zookeeper.extendedTypesEnabled", "true");
        port = FreePorts.take(1);
        Membership none = new Membership(0, Map.of(), Set.of());
        var launch = new ServerApi.Launch("n1", 1, "secret", "", "", none, "127.0.0.1:" + port, 1000, null, null);
        FileTxnSnapLog log = new SyncedSnapshots(temporaryFolder().toFile());
        ZKDatabase database = new BoundedDatabase(log);
        closing(database::close);
        ZooKeeperServer server = new ZooKeeperServer(log, 1000, -1, -1, -1, database, "");
        RemoteAccess access = new RemoteAccess(new PipeRpc(OutputStream.nullOutputStream()), () -> {});
        Clients clients = new Clients(launch, access, database);
        clients.setZooKeeperServer(server);
        server.startdata();
        server.startup();
        closing(server::shutdown);
        closing(clients::close);
        clients.listen();
    }

    @Override
    protected void accept(byte[] input) throws IOException {
        String[] requests = new String(input, ISO_8859_1).split("\\|", 10);
        if (!requests[0].isEmpty()) {
            Loopback.send(port, input);
            return;
        }
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        DataOutputStream session = new DataOutputStream(bytes);
        session.writeInt(CONNECT_REQUEST_BYTES);
        session.write(new byte[CONNECT_REQUEST_BYTES]);
        for (int number = 1; number < requests.length; number++) {
            session.writeInt(Integer.BYTES + requests[number].length());
            session.writeInt(number);
            session.writeBytes(requests[number]);
        }
        session.writeInt(2 * Integer.BYTES);
        session.writeInt(requests.length);
        session.writeInt(OpCode.closeSession);
        Loopback.sendAndWait(port, bytes.toByteArray());
    }

    /** These log what a malformed request causes in ZooKeeper's own code, and respond with an error code. */
    @Override
    protected boolean logsInvalidInput(String logger) {
        return logger.endsWith(".PrepRequestProcessor") || logger.endsWith(".FinalRequestProcessor");
    }
}
