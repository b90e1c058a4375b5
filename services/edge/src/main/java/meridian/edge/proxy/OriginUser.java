package meridian.edge.proxy;

import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.LastHttpContent;

/** Receiver of an origin's response. It owns and releases the messages passed to it. */
interface OriginUser {
    /** An interim response, such as {@code 100 Continue}. */
    void interim(HttpResponse head);

    void head(HttpResponse head);

    void content(HttpContent part);

    /** The response is complete, and the upstream side is free again. */
    void last(LastHttpContent part);

    /** No more data is available for now. */
    void pause();

    /** The origin is writable again. */
    void writable();

    /** The response ended prematurely. */
    void broken(String why);

    /** The origin refused the request without processing it. */
    void refused(String why);
}
