package meridian.cache;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Optional;
import meridian.base.Bytes;
import meridian.cache.cli.RespClient;
import meridian.component.Component;
import meridian.terminal.ComponentContract;

class CacheContractTest extends ComponentContract {
    @Override
    protected Component<?> component() {
        return new CacheComponent();
    }

    @Override
    protected Optional<Restricted> restricted() {
        return Optional.of(new Restricted("applications/shop", "", "cache: {persistence: always}"));
    }

    @Override
    protected List<String> grants() {
        return List.of("readwrite key --prefix --on cache", "readwrite authenticated --on cache");
    }

    @Override
    protected String revocationError() {
        return "NOAUTH|unauthenticated|NOPERM|connection was closed|Connection reset|Broken pipe";
    }

    @Override
    protected byte[] oversizedRequest() {
        return Bytes.utf8("*2\r\n$4\r\nAUTH\r\n$536870912\r\n").array();
    }

    @Override
    protected boolean hasReplica(int node, String value) {
        return status(node).details().path("keys").asInt() == writtenKeys();
    }

    @Override
    protected ComponentContract.Client connect(int port, Optional<String> token) {
        RespClient redis = new RespClient(port);
        token.ifPresent(
                secret -> assertThat(redis.request("auth", "anna", secret)).isEqualTo("+OK"));
        return new ComponentContract.Client() {
            @Override
            public void write(String key, String value) {
                Object reply = redis.request("set", key, value);
                if (!reply.equals("+OK")) {
                    throw new IllegalStateException(reply.toString());
                }
            }

            @Override
            public Optional<String> read(String key) {
                return Optional.of(redis.request("get", key).toString())
                        .filter(reply -> reply.startsWith("$"))
                        .map(reply -> reply.substring(1));
            }

            @Override
            public void close() {
                redis.close();
            }
        };
    }

    @Override
    protected boolean isBackedUp() {
        return false;
    }
}
