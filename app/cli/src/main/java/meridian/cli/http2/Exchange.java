package meridian.cli.http2;

import io.grpc.Metadata;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import org.apache.hc.core5.http.Header;
import org.apache.hc.core5.http.message.BasicHeader;
import org.apache.hc.core5.http2.hpack.HPackDecoder;
import org.apache.hc.core5.http2.hpack.HPackEncoder;
import org.apache.hc.core5.http2.hpack.HPackException;
import org.apache.hc.core5.util.ByteArrayBuffer;

/** One request and its response, on the first stream of a connection. */
final class Exchange {
    private static final int STREAM = 1;
    private static final int TABLE_BYTES = 4096;
    private static final int INITIAL_WINDOW = 4;

    private final Connection connection;
    private final HPackDecoder decoder = new HPackDecoder(TABLE_BYTES, StandardCharsets.UTF_8);
    private final ByteArrayOutputStream fields = new ByteArrayOutputStream();
    private final ByteArrayOutputStream body = new ByteArrayOutputStream();
    private final Metadata metadata = new Metadata();
    private String httpStatus = "none";
    private boolean isLast;
    private boolean done;

    /** The peer's flow-control windows: for this stream, for the connection, and the initial one. */
    private long streamWindow = Connection.WINDOW_DEFAULT;

    private long connectionWindow = Connection.WINDOW_DEFAULT;
    private int initialWindow = Connection.WINDOW_DEFAULT;

    Exchange(Connection connection) {
        this.connection = connection;
    }

    Response send(Map<String, String> head, byte[] request) throws IOException {
        try {
            sendHead(head);
            sendBody(request);
            while (!done) {
                take(connection.read());
            }
        } catch (BufferUnderflowException | IllegalArgumentException e) {
            throw new IOException("the response violates HTTP/2", e);
        }
        return new Response(httpStatus, metadata, new ByteArrayInputStream(body.toByteArray()));
    }

    private void sendHead(Map<String, String> head) throws IOException {
        List<BasicHeader> headers = head.entrySet().stream()
                .map(field -> new BasicHeader(field.getKey(), field.getValue()))
                .toList();
        ByteArrayBuffer block = new ByteArrayBuffer(TABLE_BYTES);
        new HPackEncoder(0, StandardCharsets.UTF_8).encodeHeaders(block, headers, false);
        for (int sent = 0; sent < block.length() || sent == 0; sent += Connection.FRAME_MAX) {
            int next = Math.min(Connection.FRAME_MAX, block.length() - sent);
            connection.write(
                    sent == 0 ? Frame.HEADERS : Frame.CONTINUATION,
                    sent + next == block.length() ? Frame.END_HEADERS : 0,
                    STREAM,
                    block.array(),
                    sent,
                    next);
        }
    }

    /** The response may arrive early; the rest of the body is then not sent. */
    private void sendBody(byte[] request) throws IOException {
        int sent = 0;
        while (sent < request.length && !done) {
            int next = (int) Math.min(
                    Math.min(request.length - sent, Connection.FRAME_MAX), Math.min(streamWindow, connectionWindow));
            if (next > 0) {
                int flags = sent + next == request.length ? Frame.END_STREAM : 0;
                connection.write(Frame.DATA, flags, STREAM, request, sent, next);
                sent += next;
                streamWindow -= next;
                connectionWindow -= next;
            } else {
                connection.flush();
                take(connection.read());
            }
        }
        connection.flush();
    }

    private void take(Frame frame) throws IOException {
        switch (frame.type()) {
            case Frame.SETTINGS -> settings(frame);
            case Frame.PING -> respond(frame, frame.content().array());
            case Frame.WINDOW_UPDATE -> widen(frame);
            case Frame.HEADERS, Frame.CONTINUATION -> fields(frame);
            case Frame.DATA -> data(frame);
            case Frame.RST_STREAM ->
                throw new IOException("the request was refused with HTTP/2 error "
                        + frame.content().getInt());
            case Frame.GOAWAY -> goAway(frame.content());
            default -> {
                // Other frame types may be ignored (RFC 9113, section 5.5).
            }
        }
    }

    private void settings(Frame frame) throws IOException {
        if (frame.has(Frame.ACK)) {
            return;
        }
        ByteBuffer settings = frame.content();
        while (settings.hasRemaining()) {
            int name = settings.getShort();
            int value = settings.getInt();
            if (name == INITIAL_WINDOW) {
                streamWindow += value - initialWindow;
                initialWindow = value;
            }
        }
        respond(frame, new byte[0]);
    }

    private void respond(Frame frame, byte[] content) throws IOException {
        if (!frame.has(Frame.ACK)) {
            connection.write(frame.type(), Frame.ACK, 0, content);
            connection.flush();
        }
    }

    private void widen(Frame frame) {
        if (frame.stream() == 0) {
            connectionWindow += frame.content().getInt();
        } else {
            streamWindow += frame.content().getInt();
        }
    }

    private void fields(Frame frame) throws IOException {
        isLast |= frame.type() == Frame.HEADERS && frame.has(Frame.END_STREAM);
        append(frame, fields);
        if (frame.has(Frame.END_HEADERS)) {
            decode(ByteBuffer.wrap(fields.toByteArray()));
            fields.reset();
            done = isLast;
        }
    }

    private void decode(ByteBuffer block) throws IOException {
        try {
            for (Header field : decoder.decodeHeaders(block)) {
                keep(field.getName(), field.getValue());
            }
        } catch (HPackException e) {
            throw new IOException("cannot decode the response headers", e);
        }
    }

    /** Binary headers are not needed here. */
    private void keep(String name, String value) {
        if (name.equals(":status")) {
            httpStatus = value;
        } else if (!name.endsWith(Metadata.BINARY_HEADER_SUFFIX)) {
            metadata.put(Metadata.Key.of(name, Metadata.ASCII_STRING_MARSHALLER), value);
        }
    }

    private void data(Frame frame) throws IOException {
        append(frame, body);
        done = frame.has(Frame.END_STREAM);
    }

    private static void append(Frame frame, ByteArrayOutputStream to) throws IOException {
        byte[] bytes = new byte[frame.payload().remaining()];
        frame.payload().get(bytes);
        to.writeBytes(bytes);
    }

    /** Streams opened before GOAWAY still get a response. */
    private static void goAway(ByteBuffer content) throws IOException {
        if ((content.getInt() & Integer.MAX_VALUE) < STREAM) {
            throw new IOException("the node accepts no more requests");
        }
    }
}
