package meridian.cli.http2;

import io.grpc.Deadline;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ProtocolException;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.TimeUnit;
import meridian.base.Address;

/** The frames of an HTTP/2 connection (RFC 9113, section 4). */
final class Connection implements AutoCloseable {
    static final int FRAME_MAX = 16_384;
    static final int WINDOW_DEFAULT = 65_535;

    private static final byte[] PREFACE = "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n".getBytes(StandardCharsets.US_ASCII);
    private static final short ENABLE_PUSH = 2;
    private static final short INITIAL_WINDOW = 4;
    private static final int SETTINGS_BYTES = 12;

    private final Socket socket;
    private final Deadline deadline;
    private final DataInputStream in;
    private final DataOutputStream out;
    private boolean hasSpoken;

    /** Connects and opens the flow-control window fully: the caller enforces its own limit. */
    Connection(Address address, Deadline deadline) throws IOException {
        this.deadline = deadline;
        this.socket = new Socket();
        try {
            socket.connect(new InetSocketAddress(address.host(), address.port()), millisLeft());
            socket.setTcpNoDelay(true);
            in = new DataInputStream(new BufferedInputStream(socket.getInputStream()));
            out = new DataOutputStream(new BufferedOutputStream(socket.getOutputStream()));
            greet();
        } catch (IOException e) {
            socket.close();
            throw e;
        }
    }

    private void greet() throws IOException {
        out.write(PREFACE);
        ByteBuffer settings = ByteBuffer.allocate(SETTINGS_BYTES)
                .putShort(ENABLE_PUSH)
                .putInt(0)
                .putShort(INITIAL_WINDOW)
                .putInt(Integer.MAX_VALUE);
        write(Frame.SETTINGS, 0, 0, settings.array());
        ByteBuffer window = ByteBuffer.allocate(Integer.BYTES).putInt(Integer.MAX_VALUE - WINDOW_DEFAULT);
        write(Frame.WINDOW_UPDATE, 0, 0, window.array());
    }

    /** Buffers a frame until the next {@link #flush}. */
    void write(int type, int flags, int stream, byte[] content) throws IOException {
        write(type, flags, stream, content, 0, content.length);
    }

    void write(int type, int flags, int stream, byte[] content, int offset, int length) throws IOException {
        out.writeByte(length >>> Short.SIZE);
        out.writeShort(length);
        out.writeByte(type);
        out.writeByte(flags);
        out.writeInt(stream);
        out.write(content, offset, length);
    }

    void flush() throws IOException {
        out.flush();
    }

    /** Reads the next frame, waiting until the deadline. */
    Frame read() throws IOException {
        socket.setSoTimeout(millisLeft());
        int length = in.readUnsignedByte() << Short.SIZE | in.readUnsignedShort();
        if (length > FRAME_MAX && !hasSpoken) {
            throw new ProtocolException("the server does not speak HTTP/2: is this the client port?");
        }
        if (length > FRAME_MAX) {
            throw new IOException("a frame of " + length + " bytes exceeds the maximum frame size");
        }
        hasSpoken = true;
        int type = in.readUnsignedByte();
        int flags = in.readUnsignedByte();
        int stream = in.readInt() & Integer.MAX_VALUE;
        byte[] content = in.readNBytes(length);
        if (content.length < length) {
            throw new EOFException("connection closed in the middle of a frame");
        }
        return new Frame(type, flags, stream, ByteBuffer.wrap(content));
    }

    private int millisLeft() throws SocketTimeoutException {
        long left = deadline.timeRemaining(TimeUnit.MILLISECONDS);
        if (left <= 0) {
            throw new SocketTimeoutException("deadline exceeded");
        }
        return (int) Math.min(left, Integer.MAX_VALUE);
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
