package meridian.zookeeper;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import meridian.base.Bytes;
import meridian.component.Component;
import meridian.terminal.ComponentContract;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import org.junit.jupiter.api.Tag;

@Tag("long")
class ZooKeeperContractTest extends ComponentContract {
    @Override
    protected Component<?> component() {
        return new ZooKeeperComponent();
    }

    private static <T> T unchecked(Callable<T> call) {
        try {
            return call.call();
        } catch (Exception e) {
            throw new IllegalStateException(e);
        }
    }

    @Override
    protected Client connect(int port, Optional<String> token) {
        ZooKeeper client = unchecked(() -> new ZooKeeper("127.0.0.1:" + port, Servers.SESSION_MILLIS, _ -> {}));
        token.ifPresent(secret ->
                client.addAuthInfo("digest", Bytes.utf8("anna:" + secret).array()));
        return new Client() {
            @Override
            public void write(String key, String value) {
                byte[] data = Bytes.utf8(value).array();
                unchecked(() -> client.exists("/" + key, false) == null
                        ? client.create("/" + key, data, ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT)
                        : client.setData("/" + key, data, -1));
            }

            @Override
            public Optional<String> read(String key) {
                return Optional.of(Bytes.wrap(unchecked(() -> client.getData("/" + key, false, null)))
                        .toUtf8());
            }

            @Override
            public void close() {
                unchecked(() -> client.close(1000));
            }
        };
    }

    /** Its nodes belong to the whole cluster. */
    @Override
    protected Optional<Restricted> restricted() {
        return Optional.empty();
    }

    @Override
    protected List<String> grants() {
        return List.of("readwrite / --prefix --on znode");
    }

    @Override
    protected String revocationError() {
        return "SessionExpired|ConnectionLoss|NoAuth|AuthFailed";
    }

    @Override
    protected byte[] oversizedRequest() {
        return new byte[] {0, 0x0f, -1, -1};
    }
}
