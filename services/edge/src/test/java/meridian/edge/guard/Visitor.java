package meridian.edge.guard;

import io.netty.handler.codec.http.DefaultHttpRequest;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpVersion;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Optional;
import meridian.base.Network;
import meridian.edge.request.Client;
import meridian.edge.request.Request;
import meridian.edge.request.Slashes;
import meridian.edge.request.Target;

/** Builds the requests of one client. */
record Visitor(String address, boolean secure, long now) {
    static final Visitor CLIENT = new Visitor("192.0.2.1", false, 0);

    Visitor from(String other) {
        return new Visitor(other, secure, now);
    }

    Visitor overTls() {
        return new Visitor(address, true, now);
    }

    Visitor at(long nanos) {
        return new Visitor(address, secure, nanos);
    }

    /** @param headers names and values in turn */
    Request get(String... headers) {
        return request(HttpMethod.GET, headers);
    }

    Request request(HttpMethod method, String... headers) {
        HttpRequest message = new DefaultHttpRequest(HttpVersion.HTTP_1_1, method, "/");
        for (int i = 0; i < headers.length; i += 2) {
            message.headers().add(headers[i], headers[i + 1]);
        }
        InetAddress from = Network.parse(address).first();
        Client client = new Client(new InetSocketAddress(from, 4711), secure, Optional.empty());
        return new Request(message, Target.of(message, "example.org", Slashes.MERGE), client, "web", now);
    }
}
