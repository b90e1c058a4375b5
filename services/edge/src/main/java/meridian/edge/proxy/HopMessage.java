package meridian.edge.proxy;

import io.netty.handler.codec.http.DefaultHttpRequest;
import io.netty.handler.codec.http.DefaultHttpResponse;
import io.netty.handler.codec.http.EmptyHttpHeaders;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpVersion;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import meridian.base.ByteReader;
import meridian.base.ByteWriter;
import meridian.base.Bytes;
import meridian.edge.cache.Audience;
import meridian.edge.cache.CacheKey;
import meridian.edge.cache.CacheRequest;
import meridian.edge.http.HeaderCodec;
import meridian.edge.request.Client;
import meridian.edge.request.Request;
import meridian.edge.request.Target;
import org.jspecify.annotations.Nullable;

/**
 * A request from one gateway to another, over the connection between their nodes. The first opens an HTTP exchange, and
 * further ones read its response; each gets a {@link Chunk}.
 */
sealed interface HopMessage {
    /**
     * @param window the bytes of the body that the sender accepts at once
     * @param route its fingerprint
     * @param request with the headers for the origin
     * @param lookup null unless the response may come from the cache
     * @param purges how many the sender has begun to apply
     */
    record Open(
            long id,
            int window,
            String route,
            String service,
            Request request,
            Bytes body,
            @Nullable CacheRequest lookup,
            long purges)
            implements HopMessage {}

    record Read(long id, int window) implements HopMessage {}

    record Cancel(long id) implements HopMessage {}

    record Invalidate(String url) implements HopMessage {}

    /** What follows a chunk. */
    enum Next {
        MORE,
        END,
        ABORT,
        /** The request was not handled: the gateway does not run, or lacks the route. */
        REFUSED
    }

    /** A part of the response. It may be empty, to show that the exchange is alive. */
    record Chunk(@Nullable HttpResponse head, Bytes data, Next next, HttpHeaders trailers) {
        static Chunk of(Next next) {
            return new Chunk(null, Bytes.EMPTY, next, EmptyHttpHeaders.INSTANCE);
        }

        byte[] encode() {
            ByteWriter out = new ByteWriter(data.length() + 512).bool(head != null);
            if (head != null) {
                HeaderCodec.write(out.varint(head.status().code()), head.headers());
            }
            return HeaderCodec.write(out.bytes(data).text(next.name()), trailers)
                    .toArray();
        }

        static Chunk decode(byte[] bytes) {
            ByteReader in = new ByteReader(bytes);
            HttpResponse head = in.bool()
                    ? new DefaultHttpResponse(
                            HttpVersion.HTTP_1_1, HttpResponseStatus.valueOf(in.number()), HeaderCodec.read(in))
                    : null;
            return new Chunk(head, in.bytes(), Next.valueOf(in.text()), HeaderCodec.read(in));
        }
    }

    default byte[] encode() {
        ByteWriter out = new ByteWriter(1 << 10);
        switch (this) {
            case Open open -> write(out.text("open"), open);
            case Read(long id, int window) -> out.text("read").u64(id).varint(window);
            case Cancel(long id) -> out.text("cancel").u64(id);
            case Invalidate(String url) -> out.text("invalidate").text(url);
        }
        return out.toArray();
    }

    /** @param now the ticker's time, at which a request begins */
    static HopMessage decode(byte[] bytes, long now) {
        ByteReader in = new ByteReader(bytes);
        return switch (in.text()) {
            case "open" ->
                new Open(
                        in.u64(),
                        in.number(),
                        in.text(),
                        in.text(),
                        request(in, now),
                        in.bytes(),
                        lookup(in),
                        in.varint());
            case "read" -> new Read(in.u64(), in.number());
            case "cancel" -> new Cancel(in.u64());
            case "invalidate" -> new Invalidate(in.text());
            default -> throw new ByteReader.Malformed("an unknown message between gateways");
        };
    }

    private static void write(ByteWriter out, Open open) {
        out.u64(open.id).varint(open.window).text(open.route).text(open.service);
        Request request = open.request;
        out.text(request.host())
                .text(request.target().original())
                .list(request.target().query().stream().toList(), out::text);
        HeaderCodec.write(out.text(request.method().name()), request.headers());
        Client client = request.client();
        out.text(client.address().getAddress().getHostAddress()).bool(client.secure());
        out.list(client.certificate().stream().toList(), out::text).text(request.listener());
        out.bytes(open.body).bool(open.lookup != null);
        if (open.lookup != null) {
            out.text(open.lookup.key().url())
                    .text(open.lookup.key().context())
                    .text(open.lookup.audience().name());
        }
        out.varint(open.purges);
    }

    private static Request request(ByteReader in, long now) {
        Target target =
                new Target(in.text(), in.text(), in.list(in::text).stream().findFirst());
        HttpRequest head = new DefaultHttpRequest(
                HttpVersion.HTTP_1_1, HttpMethod.valueOf(in.text()), target.uri(), HeaderCodec.read(in));
        // Without the zone, which names an interface of the sender's machine.
        InetAddress address = InetAddress.ofLiteral(in.text().split("%", 2)[0]);
        Client client = new Client(
                new InetSocketAddress(address, 0),
                in.bool(),
                in.list(in::text).stream().findFirst());
        return new Request(head, target, client, in.text(), now);
    }

    private static @Nullable CacheRequest lookup(ByteReader in) {
        return in.bool()
                ? new CacheRequest(new CacheKey(in.text(), in.text(), "", 0), Audience.valueOf(in.text()))
                : null;
    }
}
