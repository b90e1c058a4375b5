package meridian.edge.service;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.handler.codec.http.DefaultHttpRequest;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpVersion;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import meridian.base.Address;
import meridian.edge.balance.Endpoint;
import meridian.edge.request.Client;
import meridian.edge.request.Request;
import meridian.edge.request.Target;
import meridian.server.config.ConfigFile;
import meridian.testkit.SeededRandomness;
import meridian.testkit.SimulatedTicker;

/** Services on a ticker that the test moves, and requests for them. */
final class Services {
    final SimulatedTicker ticker = new SimulatedTicker();

    static ServiceConfig config(String yaml) {
        return ConfigFile.read(yaml, Path.of(""), ServiceConfig::read);
    }

    Service service(String yaml) {
        return new Service("api", config(yaml), ticker, new SeededRandomness(1));
    }

    static Request request(String... headers) {
        DefaultHttpRequest message = new DefaultHttpRequest(HttpVersion.HTTP_1_1, HttpMethod.GET, "/");
        for (int i = 0; i < headers.length; i += 2) {
            message.headers().add(headers[i], headers[i + 1]);
        }
        Client client = new Client(new InetSocketAddress("192.0.2.1", 4711), false, Optional.empty());
        return new Request(message, new Target("localhost", "/", Optional.empty()), client, "web", 0);
    }

    static Attempt attempt(Service service, Endpoint... tried) {
        return switch (service.choose(request(), List.of(tried))) {
            case Attempt attempt -> attempt;
            case Choice.None(var reply, boolean _) ->
                throw new AssertionError(reply.body().toUtf8());
        };
    }

    /** The message with which the service refuses a request. */
    static String refusal(Service service, String... headers) {
        return switch (service.choose(request(headers), List.of())) {
            case Attempt attempt -> throw new AssertionError("it was sent to " + attempt.endpoint());
            case Choice.None(var reply, boolean _) ->
                reply.status().code() + " " + reply.body().toUtf8();
        };
    }

    static Endpoint endpoint(Service service, int port) {
        return service.find(new Address("127.0.0.1", port)).orElseThrow();
    }

    /** Sends requests with a given latency to one endpoint. */
    void query(Service service, int port, int times, Duration latency, int status) {
        Endpoint wanted = endpoint(service, port);
        Endpoint[] others = service.status().endpoints().stream()
                .map(other -> service.find(other.place().address()).orElseThrow())
                .filter(other -> other != wanted)
                .toArray(Endpoint[]::new);
        for (int i = 0; i < times; i++) {
            Attempt attempt = attempt(service, others);
            assertThat(attempt.endpoint()).isSameAs(wanted);
            ticker.advance(latency);
            attempt.responded(status);
            attempt.ended(AttemptOutcome.COMPLETE);
        }
    }

    /** The endpoints that get the next requests. */
    static Set<Integer> ports(Service service) {
        Set<Integer> ports = new TreeSet<>();
        for (int i = 0; i < 50; i++) {
            Attempt attempt = attempt(service);
            ports.add(attempt.endpoint().place().address().port());
            attempt.ended(AttemptOutcome.CLIENT_LEFT);
        }
        return ports;
    }
}
