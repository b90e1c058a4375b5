package meridian.edge.proxy;

import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpRequest;
import meridian.edge.http.RequestRules;
import meridian.edge.request.Client;
import meridian.edge.request.Reply;
import meridian.edge.request.Request;
import meridian.edge.request.Target;

/**
 * The client of a connection.
 *
 * @param listener the name of the listener that accepted it
 */
record Sender(Client client, String listener, LoopContext loop, ClientMemory.Account memory) {
    /** Parses a request as far as possible. */
    Exchange exchange(ClientSide side, HttpRequest head) {
        ConfigSnapshot snapshot = loop.snapshot();
        Reply problem = RequestRules.refuse(head);
        Target target = Target.NONE;
        if (problem == null) {
            try {
                target = Target.of(
                        head,
                        head.headers().get(HttpHeaderNames.HOST, ""),
                        snapshot.http().slashes());
                if (!snapshot.http().pathParameters() && target.original().indexOf(';') >= 0) {
                    throw new IllegalArgumentException("the path has parameters, which are not allowed");
                }
            } catch (IllegalArgumentException e) {
                problem = RequestRules.bad(String.valueOf(e.getMessage()));
            }
        }
        Client origin = snapshot.forwarded().sender(client, head.headers());
        Request request =
                new Request(head, target, origin, listener, loop.deadlines().now());
        return new Exchange(side, this, snapshot, request, problem);
    }
}
