package meridian.edge.proxy;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.LastHttpContent;
import meridian.edge.request.Request;

/** The downstream side of an exchange whose request is complete from the start, and comes over no connection. */
abstract class InternalClient implements ClientSide {
    /** @param isLocal whether it is the gateway's own response */
    abstract void head(HttpResponse head, boolean isLocal);

    /** The caller keeps ownership. */
    abstract void content(ByteBuf data);

    abstract void end(HttpHeaders trailers);

    @Override
    public final void respond(Request request, HttpResponse head) {
        head(head, false);
    }

    @Override
    public final void write(HttpContent part) {
        content(part.content());
        part.release();
    }

    @Override
    public final void last(Request request, LastHttpContent part) {
        write(part);
        end(part.trailingHeaders());
    }

    @Override
    public final void reply(Request request, FullHttpResponse response) {
        head(response, true);
        last(request, response);
    }

    @Override
    public final void interim(Request request, HttpResponse head) {}

    @Override
    public final void read(boolean on) {}

    @Override
    public final boolean isReading() {
        return false;
    }

    @Override
    public final Channel channel() {
        throw new IllegalStateException("an internal request has no connection to upgrade");
    }
}
