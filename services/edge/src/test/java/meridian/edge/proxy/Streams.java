package meridian.edge.proxy;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http2.DefaultHttp2HeadersDecoder;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2FrameTypes;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;

/** An HTTP/2 client that sends arbitrary frames. */
final class Streams implements AutoCloseable {
    static final int END_STREAM = 1;
    static final int END_HEADERS = 4;

    private static final int ANY = -1;
    private static final String PREFACE = "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n";
    private static final int TIMEOUT_MILLIS = 10_000;
    private static final int RECEIVED_MAX = 4096;
    private static final int LENGTH_CONTINUES = 127;

    private final Socket socket;
    private final DataInputStream in;
    private final DataOutputStream out;
    private final DefaultHttp2HeadersDecoder decoder = new DefaultHttp2HeadersDecoder(false);

    private Streams(Socket socket) throws IOException {
        this.socket = socket;
        socket.setSoTimeout(TIMEOUT_MILLIS);
        socket.setTcpNoDelay(true);
        in = new DataInputStream(socket.getInputStream());
        out = new DataOutputStream(socket.getOutputStream());
    }

    static Streams with(int port) throws IOException {
        Streams streams = silent(port);
        streams.greet();
        return streams;
    }

    /** Connected, with nothing sent yet. */
    static Streams silent(int port) throws IOException {
        Socket socket = new Socket();
        // So that a client that does not read is noticed sooner.
        socket.setReceiveBufferSize(RECEIVED_MAX);
        socket.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
        return new Streams(socket);
    }

    void greet() throws IOException {
        out.writeBytes(PREFACE);
        send(Http2FrameTypes.SETTINGS, 0, 0, new byte[0]);
    }

    void send(int type, int flags, int stream, byte... payload) throws IOException {
        out.write(frame(type, flags, stream, payload));
    }

    void send(byte[] frames) throws IOException {
        out.write(frames);
    }

    static byte[] frame(int type, int flags, int stream, byte... payload) throws IOException {
        ByteArrayOutputStream frame = new ByteArrayOutputStream();
        DataOutputStream head = new DataOutputStream(frame);
        head.writeByte(payload.length >> 16);
        head.writeShort(payload.length);
        head.writeByte(type);
        head.writeByte(flags);
        head.writeInt(stream);
        head.write(payload);
        return frame.toByteArray();
    }

    /** Alternating names and values, encoded as plain length-prefixed literals. */
    static byte[] headers(String... namesAndValues) {
        ByteArrayOutputStream block = new ByteArrayOutputStream();
        for (int i = 0; i < namesAndValues.length; i++) {
            if (i % 2 == 0) {
                block.write(0);
            }
            byte[] text = namesAndValues[i].getBytes(StandardCharsets.ISO_8859_1);
            if (text.length < LENGTH_CONTINUES) {
                block.write(text.length);
            } else {
                block.write(LENGTH_CONTINUES);
                int rest = text.length - LENGTH_CONTINUES;
                for (; rest > 0x7F; rest >>= 7) {
                    block.write((rest & 0x7F) | 0x80);
                }
                block.write(rest);
            }
            block.writeBytes(text);
        }
        return block.toByteArray();
    }

    /** As {@link #receive}, for the next stream. */
    String hearAny() throws IOException, Http2Exception {
        return receive(ANY);
    }

    /** The response status on this stream, or the name of the stream or connection error. */
    String receive(int stream) throws IOException, Http2Exception {
        try {
            while (true) {
                int length = (in.readUnsignedByte() << 16) | in.readUnsignedShort();
                int type = in.readUnsignedByte();
                in.readUnsignedByte();
                int on = in.readInt();
                ByteBuf payload = Unpooled.wrappedBuffer(in.readNBytes(length));
                if (type == Http2FrameTypes.GO_AWAY) {
                    payload.readInt();
                    return "connection " + error(payload.readInt());
                }
                if (type == Http2FrameTypes.RST_STREAM && (on == stream || stream == ANY)) {
                    return error(payload.readInt());
                }
                if (type == Http2FrameTypes.HEADERS) {
                    String status =
                            String.valueOf(decoder.decodeHeaders(on, payload).status());
                    if (on == stream || stream == ANY) {
                        return status;
                    }
                }
            }
        } catch (EOFException _) {
            return "closed";
        }
    }

    /** The type of the frame that ends this stream. */
    int hearEnd(int stream) throws IOException {
        while (true) {
            int length = (in.readUnsignedByte() << 16) | in.readUnsignedShort();
            int type = in.readUnsignedByte();
            boolean isEnd = (in.readUnsignedByte() & END_STREAM) != 0;
            int on = in.readInt();
            in.skipNBytes(length);
            if (on == stream && (isEnd || type == Http2FrameTypes.RST_STREAM)) {
                return type;
            }
        }
    }

    private static String error(int code) {
        return Http2Error.valueOf(code).name();
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
