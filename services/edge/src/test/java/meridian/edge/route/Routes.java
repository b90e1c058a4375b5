package meridian.edge.route;

import io.netty.handler.codec.http.DefaultHttpRequest;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpVersion;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import meridian.base.Disk;
import meridian.edge.request.Client;
import meridian.edge.request.Request;
import meridian.edge.request.Slashes;
import meridian.edge.request.Target;
import meridian.server.config.ConfigFile;
import meridian.testkit.SeededRandomness;
import meridian.testkit.SimulatedDisk;

/** Builds routes from YAML, and requests for them. */
final class Routes {
    private static final int PORT = 4711;

    private Routes() {}

    /** @param yaml a list of routes */
    static List<RouteConfig> read(String yaml) {
        return ConfigFile.read(
                "routes:\n" + yaml.indent(2),
                Path.of("/srv"),
                fields -> fields.groups("routes", RouteConfig::read, "All."));
    }

    static Router router(String yaml) {
        return router(read(yaml));
    }

    static Router router(List<RouteConfig> configs) {
        return new Router(
                configs, new SimulatedDisk(new SeededRandomness(1)), Optional.empty(), new SeededRandomness(1));
    }

    static Router router(String yaml, Disk disk) {
        return new Router(read(yaml), disk, Optional.empty(), new SeededRandomness(1));
    }

    /** The only route, which must match the request. */
    static Route route(String yaml, Request request) {
        Route route = router(yaml).find(request);
        if (route == null) {
            throw new AssertionError("no route takes " + request);
        }
        return route;
    }

    static Request get(String uri, String... headers) {
        return request(HttpMethod.GET, "example.org", uri, headers);
    }

    /** @param headers names and values in turn */
    static Request request(HttpMethod method, String host, String uri, String... headers) {
        return from("10.0.0.7", method, host, uri, headers);
    }

    static Request from(String client, HttpMethod method, String host, String uri, String... headers) {
        DefaultHttpRequest message = new DefaultHttpRequest(HttpVersion.HTTP_1_1, method, uri);
        for (int i = 0; i < headers.length; i += 2) {
            message.headers().add(headers[i], headers[i + 1]);
        }
        Client from = new Client(new InetSocketAddress(client, PORT), false, Optional.empty());
        return new Request(message, Target.of(message, host, Slashes.KEEP), from, "web", 0);
    }
}
