package meridian.edge.request;

import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpRequest;

/**
 * A request without its body: the input of routes, guards and balancers. Confined to one event loop.
 *
 * @param message as received; headers are edited only when it is forwarded
 * @param listener the name of the listener that received it
 * @param begun its arrival time, by the ticker
 */
public record Request(HttpRequest message, Target target, Client client, String listener, long begun) {
    public HttpMethod method() {
        return message.method();
    }

    public HttpHeaders headers() {
        return message.headers();
    }

    public String host() {
        return target.host();
    }

    public String path() {
        return target.path();
    }

    public Request with(Target other) {
        return other.equals(target) ? this : new Request(message, other, client, listener, begun);
    }
}
