package meridian.edge.proxy;

import io.netty.channel.Channel;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.LastHttpContent;
import meridian.edge.request.Request;

/** The downstream side of an exchange, for any protocol. Confined to its connection's event loop. */
interface ClientSide {
    /** Event that closes a client connection as soon as it is idle. */
    enum Farewell {
        INSTANCE
    }

    /** Pauses or resumes reading the request. */
    void read(boolean on);

    /** Whether the gateway is waiting for the client to send. */
    boolean isReading();

    boolean isWritable();

    /** Writes an interim response (1xx). */
    void interim(Request request, HttpResponse head);

    /** Writes the headers of a response whose body follows. */
    void respond(Request request, HttpResponse head);

    /** Writes a part of the response, and takes ownership of it. */
    void write(HttpContent part);

    void flush();

    void last(Request request, LastHttpContent part);

    /** Writes a complete local reply. */
    void reply(Request request, FullHttpResponse response);

    /** Aborts an incomplete response, so that the client notices. */
    void abort();

    /** The client's dedicated channel, for protocol upgrades. */
    Channel channel();
}
