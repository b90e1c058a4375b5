package meridian.edge.http;

import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpResponseEncoder;

/** Writes answers of HTTP/1.1, which have no body where only the head was asked for. */
public final class ResponseEncoder extends HttpResponseEncoder {
    private boolean isForHead;

    public void answering(HttpMethod method) {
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
