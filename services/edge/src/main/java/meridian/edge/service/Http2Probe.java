package meridian.edge.service;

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

/** Sends a {@link ProbeRequest} by HTTP/2, spoken from the first byte. */
final class Http2Probe {
    private Http2Probe() {}

    /** Opens streams; what comes passes through. */
    private static final class Streams extends Http2ChannelDuplexHandler {}

    static ProbeRequest.Answer ask(ProbeConnection conversation, ProbeRequest question, boolean isSecure) throws IOException {
        Streams streams = new Streams();
        conversation.speak(Http2FrameCodecBuilder.forClient().build(), streams);
        Http2FrameStream stream = streams.newStream();
        boolean hasBody = !question.body().isEmpty();
        conversation.say(new DefaultHttp2HeadersFrame(head(question, isSecure), !hasBody).stream(stream));
        if (hasBody) {
            ByteBuf content = Unpooled.wrappedBuffer(question.body().array());
            conversation.say(new DefaultHttp2DataFrame(content, true).stream(stream));
        }
        ProbeRequest.Answer answer = new ProbeRequest.Answer();
        boolean isOver = false;
        while (!isOver && !answer.suffices(question)) {
            Object frame = conversation.hear();
            try {
                isOver = take(frame, answer);
            } finally {
                ReferenceCountUtil.release(frame);
            }
        }
        return answer;
    }

    private static Http2Headers head(ProbeRequest question, boolean isSecure) {
        Http2Headers head = new DefaultHttp2Headers()
                .method(question.method().asciiName())
                .path(question.path())
                .scheme(isSecure ? "https" : "http")
                .authority(question.host())
                .set(HttpHeaderNames.USER_AGENT, ProbeRequest.AGENT);
        question.headers().iteratorCharSequence().forEachRemaining(one -> head.set(one.getKey(), one.getValue()));
        return head;
    }

    /** @return was that the end? */
    private static boolean take(Object frame, ProbeRequest.Answer answer) throws IOException {
        return switch (frame) {
            case Http2HeadersFrame head -> {
                CharSequence status = head.headers().status();
                if (status != null) {
                    answer.begin(Integer.parseInt(status.toString()));
                    head.headers().remove(Http2Headers.PseudoHeaderName.STATUS.value());
                }
                head.headers().forEach(one -> answer.headers().add(one.getKey(), one.getValue()));
                yield head.isEndStream();
            }
            case Http2DataFrame data -> {
                answer.add(data.content());
                yield data.isEndStream();
            }
            case Http2ResetFrame reset -> throw new IOException("it reset the stream with error " + reset.errorCode());
            case Http2GoAwayFrame away -> throw new IOException("it goes away with error " + away.errorCode());
            // Settings, pings and windows are the codec's business.
            default -> false;
        };
    }
}
