package meridian.registry;

import java.net.http.HttpResponse;
import java.util.List;
import java.util.Optional;
import meridian.base.Bytes;
import meridian.component.Component;
import meridian.terminal.ComponentContract;
import org.junit.jupiter.api.Tag;

@Tag("long")
class RegistryContractTest extends ComponentContract {
    @Override
    protected Component<?> component() {
        return new RegistryComponent();
    }

    /** Its keys belong to the whole cluster. */
    @Override
    protected Optional<Restricted> restricted() {
        return Optional.empty();
    }

    @Override
    protected List<String> grants() {
        return List.of("readwrite authenticated --on registry-key");
    }

    @Override
    protected String revocationError() {
        return "403: Permission denied";
    }

    @Override
    protected byte[] oversizedRequest() {
        return Bytes.utf8("PUT /v1/kv/a HTTP/1.1\r\nHost: localhost\r\nTransfer-Encoding: chunked\r\n\r\n7ffffff0\r\n")
                .array();
    }

    @Override
    protected boolean hasReplica(int node, String value) {
        return new Consul(cluster(), node)
                .send("GET", "kv/" + value.split(";", 2)[0] + "?stale&raw", "")
                .body()
                .equals(value);
    }

    @Override
    protected ComponentContract.Client connect(int port, Optional<String> token) {
        Consul consul = new Consul(port, token.orElse(""));
        return new ComponentContract.Client() {
            @Override
            public void write(String key, String value) {
                consul.put("kv/" + key, value);
            }

            @Override
            public Optional<String> read(String key) {
                HttpResponse<String> response = consul.send("GET", "kv/" + key + "?raw", "");
                return switch (response.statusCode()) {
                    case 200 -> Optional.of(response.body());
                    case 404 -> Optional.empty();
                    default -> throw new IllegalStateException(response.statusCode() + ": " + response.body());
                };
            }
        };
    }
}
