package meridian.greeting;

import java.net.http.HttpResponse;
import java.util.List;
import java.util.Optional;
import meridian.base.Bytes;
import meridian.component.Component;
import meridian.terminal.ComponentContract;
import org.junit.jupiter.api.Tag;

@Tag("long")
class GreetingContractTest extends ComponentContract {
    @Override
    protected Component<?> component() {
        return new GreetingComponent();
    }

    /** The greetings are in the system state, and so belong to the whole cluster. */
    @Override
    protected Optional<Restricted> restricted() {
        return Optional.empty();
    }

    @Override
    protected List<String> grants() {
        return List.of("readwrite authenticated --on greeting");
    }

    @Override
    protected String revocationError() {
        return "Permission denied";
    }

    @Override
    protected byte[] oversizedRequest() {
        return Bytes.utf8("PUT /large HTTP/1.1\r\nHost: localhost\r\nContent-Length: 1099511627776\r\n\r\n")
                .array();
    }

    @Override
    protected Client connect(int port, Optional<String> token) {
        GreetingClient http = new GreetingClient(port, token);
        return new Client() {
            @Override
            public void write(String key, String value) {
                HttpResponse<String> response = http.send("PUT", key, value);
                if (response.statusCode() != 200) {
                    throw new IllegalStateException(response.body());
                }
            }

            @Override
            public Optional<String> read(String key) {
                return Optional.of(http.send("GET", key, ""))
                        .filter(response -> response.statusCode() == 200)
                        .map(HttpResponse::body);
            }
        };
    }
}
