package meridian.server.probe;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http2.DefaultHttp2DataFrame;
import io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.netty.handler.codec.http2.DefaultHttp2HeadersFrame;
import io.netty.handler.codec.http2.Http2ChannelDuplexHandler;
import io.netty.handler.codec.http2.Http2DataFrame;
import io.netty.handler.codec.http2.Http2FrameCodecBuilder;
import io.netty.handler.codec.http2.Http2FrameStream;
import io.netty.handler.codec.http2.Http2GoAwayFrame;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.Http2HeadersFrame;
import io.netty.handler.codec.http2.Http2ResetFrame;
import io.netty.util.ReferenceCountUtil;
import java.io.IOException;

/** Sends a {@link ProbeRequest} over HTTP/2 with prior knowledge. */
public final class Http2Probe {
    private Http2Probe() {}

    /** Opens streams; inbound frames pass through. */
    private static final class Streams extends Http2ChannelDuplexHandler {}

    public static ProbeRequest.Response request(ProbeConnection connection, ProbeRequest request, boolean isSecure)
            throws IOException {
        Streams streams = new Streams();
        connection.addCodec(Http2FrameCodecBuilder.forClient().build(), streams);
        Http2FrameStream stream = streams.newStream();
        boolean hasBody = !request.body().isEmpty();
        connection.send(new DefaultHttp2HeadersFrame(head(request, isSecure), !hasBody).stream(stream));
        if (hasBody) {
            ByteBuf content = Unpooled.wrappedBuffer(request.body().array());
            connection.send(new DefaultHttp2DataFrame(content, true).stream(stream));
        }
        ProbeRequest.Response response = new ProbeRequest.Response();
        boolean isOver = false;
        while (!isOver && !response.suffices(request)) {
            Object frame = connection.receive();
            try {
                isOver = take(frame, response);
            } finally {
                ReferenceCountUtil.release(frame);
            }
        }
        return response;
    }

    private static Http2Headers head(ProbeRequest request, boolean isSecure) {
        Http2Headers head = new DefaultHttp2Headers()
                .method(request.method().asciiName())
                .path(request.path())
                .scheme(isSecure ? "https" : "http")
                .authority(request.host())
                .set(HttpHeaderNames.USER_AGENT, ProbeRequest.AGENT)
                .set("traceparent", ProbeRequest.TRACEPARENT);
        request.headers().iteratorCharSequence().forEachRemaining(one -> head.set(one.getKey(), one.getValue()));
        return head;
    }

    /** @return whether the response is complete */
    private static boolean take(Object frame, ProbeRequest.Response response) throws IOException {
        return switch (frame) {
            case Http2HeadersFrame head -> {
                CharSequence status = head.headers().status();
                if (status != null) {
                    response.begin(Integer.parseInt(status.toString()));
                    head.headers().remove(Http2Headers.PseudoHeaderName.STATUS.value());
                }
                head.headers().forEach(one -> response.headers().add(one.getKey(), one.getValue()));
                yield head.isEndStream();
            }
            case Http2DataFrame data -> {
                response.add(data.content());
                yield data.isEndStream();
            }
            case Http2ResetFrame reset -> throw new IOException("it reset the stream with error " + reset.errorCode());
            case Http2GoAwayFrame away -> throw new IOException("it sent GOAWAY with error " + away.errorCode());
            // The codec handles settings, pings and window updates.
            default -> false;
        };
    }
}
