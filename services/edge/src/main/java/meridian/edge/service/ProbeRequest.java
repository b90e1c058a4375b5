package meridian.edge.service;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http.DefaultFullHttpRequest;
import io.netty.handler.codec.http.DefaultHttpHeaders;
import io.netty.handler.codec.http.HttpClientCodec;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.util.ReferenceCountUtil;
import java.io.IOException;
import meridian.base.Bytes;

/**
 * A small request that a check sends.
 *
 * @param host for the Host header or its like in HTTP/2
 * @param bodyMax so much of the answer's body is waited for; 0 if its head says enough
 */
record ProbeRequest(HttpMethod method, String path, String host, HttpHeaders headers, Bytes body, int bodyMax) {
    /** Less than what HTTP/2 sends without being asked for more. */
    static final int BODY_MAX = 32_768;

    static final String AGENT = "meridian-health";

    private static final int FINAL_FROM = 200;

    /** What is heard until it is enough. */
    static final class Answer {
        private final HttpHeaders headers = new DefaultHttpHeaders();
        private final ByteBuf body = Unpooled.buffer();
        private int status;

        int status() {
            return status;
        }

        /** With the trailers, if these were waited for. */
        HttpHeaders headers() {
            return headers;
        }

        Bytes body() {
            byte[] bytes = new byte[body.readableBytes()];
            body.getBytes(body.readerIndex(), bytes);
            return Bytes.wrap(bytes);
        }

        void begin(int newStatus) {
            status = newStatus;
        }

        void add(ByteBuf content) {
            body.writeBytes(content);
        }

        boolean suffices(ProbeRequest question) {
            return status >= FINAL_FROM && body.readableBytes() >= question.bodyMax;
        }
    }

    /** Asks by HTTP/1.1. */
    Answer ask(ProbeConnection conversation) throws IOException {
        conversation.speak(new HttpClientCodec());
        DefaultFullHttpRequest request =
                new DefaultFullHttpRequest(HttpVersion.HTTP_1_1, method, path, Unpooled.wrappedBuffer(body.array()));
        request.headers()
                .set(headers)
                .set(HttpHeaderNames.HOST, host)
                .set(HttpHeaderNames.USER_AGENT, AGENT)
                .set(HttpHeaderNames.CONNECTION, HttpHeaderValues.CLOSE);
        conversation.say(request);
        Answer answer = new Answer();
        boolean isOver = false;
        while (!isOver && !answer.suffices(this)) {
            Object part = conversation.hear();
            try {
                isOver = take(part, answer);
            } finally {
                ReferenceCountUtil.release(part);
            }
        }
        return answer;
    }

    /** @return was that the end? The one of an interim answer is not. */
    private static boolean take(Object part, Answer answer) throws IOException {
        if (part instanceof HttpObject message && message.decoderResult().isFailure()) {
            throw new IOException("what it answers is not HTTP");
        }
        if (part instanceof HttpResponse head) {
            answer.begin(head.status().code());
        }
        if (part instanceof HttpContent content) {
            answer.add(content.content());
        }
        return part instanceof LastHttpContent && answer.status() >= FINAL_FROM;
    }
}
