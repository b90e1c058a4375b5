package meridian.edge.http;

import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpResponseEncoder;

/** HTTP/1.1 response encoder. Responses to HEAD have no body. */
public final class ResponseEncoder extends HttpResponseEncoder {
    private boolean isForHead;

    public void responding(HttpMethod method) {
        isForHead = HttpMethod.HEAD.equals(method);
    }

    public boolean isWithoutBody(HttpResponse head) {
        return isContentAlwaysEmpty(head);
    }

    @Override
    protected boolean isContentAlwaysEmpty(HttpResponse message) {
        return isForHead || super.isContentAlwaysEmpty(message);
    }
}
