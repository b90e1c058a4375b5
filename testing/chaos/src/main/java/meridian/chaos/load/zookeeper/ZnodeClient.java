package meridian.chaos.load.zookeeper;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import meridian.base.Bytes;
import meridian.chaos.base.Folders;
import meridian.chaos.load.Endpoint;
import meridian.chaos.load.KeyValueClient;
import meridian.chaos.load.Reply;
import meridian.testkit.KeyValueModel.Input;
import meridian.testkit.KeyValueModel.Output;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.client.ZKClientConfig;
import org.apache.zookeeper.data.Stat;

/** A key is a znode, which is empty while the key is absent. Each operation begins with a write, since reads alone may be stale. */
final class ZnodeClient implements KeyValueClient {
    private static final int SESSION_MILLIS = 60_000;

    private final Endpoint node;
    private ZooKeeper client;

    ZnodeClient(Endpoint node) {
        this.node = node;
        this.client = connect(List.of(node));
    }

    static ZooKeeper connect(List<Endpoint> nodes) {
        ZKClientConfig config = new ZKClientConfig();
        config.setProperty(ZKClientConfig.ENABLE_CLIENT_SASL_KEY, "false");
        config.setProperty(ZKClientConfig.ZOOKEEPER_REQUEST_TIMEOUT, "5000");
        nodes.getFirst().certificates().ifPresent(folder -> {
            Path identity = folder.resolve("client-root.pem");
            if (!Files.exists(identity)) {
                Folders.write(
                        identity,
                        Folders.read(folder.resolve("client-root.key"))
                                + Folders.read(folder.resolve("client-root.crt")));
            }
            Map.of(
                            "client.secure",
                            "true",
                            "clientCnxnSocket",
                            "org.apache.zookeeper.ClientCnxnSocketNetty",
                            "ssl.keyStore.location",
                            identity.toString(),
                            "ssl.trustStore.location",
                            nodes.getFirst().authority().orElseThrow().toString(),
                            "ssl.trustStore.type",
                            "PEM")
                    .forEach((name, value) -> config.setProperty("zookeeper." + name, value));
        });
        try {
            return new ZooKeeper(
                    nodes.stream()
                            .map(each -> each.port("zookeeper").toString())
                            .collect(Collectors.joining(",")),
                    SESSION_MILLIS,
                    _ -> {},
                    config);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private synchronized ZooKeeper session() {
        client = client.getState().isAlive() ? client : connect(List.of(node));
        return client;
    }

    @Override
    public Reply<Output> request(Input request, Duration timeout) {
        ZooKeeper zk = session();
        String path = "/" + request.key().toUtf8().replace('/', '-');
        boolean writing = false;
        try {
            createIfAbsent(zk, path);
            Stat stat = new Stat();
            Bytes found = Bytes.wrap(zk.getData(path, false, stat));
            Optional<Bytes> next = next(request, found);
            if (next.isEmpty()) {
                return new Reply.Responded<>(
                        request instanceof Input.Get
                                ? new Output.Value(Optional.of(found).filter(value -> !value.isEmpty()))
                                : new Output.Changed(false),
                        stat.getMzxid());
            }
            writing = true;
            return new Reply.Responded<>(
                    new Output.Changed(true),
                    zk.setData(path, next.get().array(), stat.getVersion()).getMzxid());
        } catch (KeeperException | InterruptedException e) {
            return writing && !(e instanceof KeeperException.BadVersionException)
                    ? new Reply.Unknown<>(e.toString())
                    : new Reply.Never<>(e.toString());
        }
    }

    private static Optional<Bytes> next(Input request, Bytes found) {
        return switch (request) {
            case Input.Get _ -> Optional.empty();
            case Input.Put put -> Optional.of(put.value());
            case Input.Delete _ -> Optional.of(Bytes.EMPTY).filter(_ -> !found.isEmpty());
            case Input.PutIfAbsent put -> Optional.of(put.value()).filter(_ -> found.isEmpty());
            case Input.CompareAndSet swap -> Optional.of(swap.value()).filter(_ -> found.equals(swap.expected()));
        };
    }

    private static void createIfAbsent(ZooKeeper zk, String path) throws KeeperException, InterruptedException {
        try {
            zk.create(path, new byte[0], ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
        } catch (KeeperException.NodeExistsException _) {
            // A failed write is committed by a quorum too.
        }
    }

    @Override
    public void retryNow() {}

    static void close(ZooKeeper session) {
        try {
            session.close();
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    @Override
    public synchronized void close() {
        close(client);
    }
}
