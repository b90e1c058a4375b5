package meridian.cli.http2;

import io.grpc.ClientCall;
import io.grpc.Deadline;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.ProtocolException;
import java.net.SocketTimeoutException;
import java.net.URLDecoder;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import meridian.base.Address;
import org.jspecify.annotations.Nullable;

/** A unary gRPC call (github.com/grpc/grpc, doc/PROTOCOL-HTTP2.md). */
final class SingleCall<Q, A> extends ClientCall<Q, A> {
    private static final int PREFIX_BYTES = 5;
    private static final Metadata.Key<String> STATUS = Metadata.Key.of("grpc-status", Metadata.ASCII_STRING_MARSHALLER);
    private static final Metadata.Key<String> MESSAGE =
            Metadata.Key.of("grpc-message", Metadata.ASCII_STRING_MARSHALLER);

    private final Address address;
    private final MethodDescriptor<Q, A> method;
    private final Deadline deadline;
    private @Nullable Listener<A> listener;
    private Metadata headers = new Metadata();
    private byte[] request = new byte[0];

    SingleCall(Address address, MethodDescriptor<Q, A> method, Deadline deadline) {
        this.address = address;
        this.method = method;
        this.deadline = deadline;
    }

    @Override
    public void start(Listener<A> listener, Metadata headers) {
        this.listener = listener;
        this.headers = headers;
    }

    @Override
    public void sendMessage(Q message) {
        try (InputStream stream = method.streamRequest(message)) {
            byte[] content = stream.readAllBytes();
            request = ByteBuffer.allocate(PREFIX_BYTES + content.length)
                    .put((byte) 0)
                    .putInt(content.length)
                    .put(content)
                    .array();
        } catch (IOException e) {
            throw Status.INTERNAL.withCause(e).asRuntimeException();
        }
    }

    /** Blocks until the response arrives. */
    @Override
    public void halfClose() {
        Listener<A> caller = Objects.requireNonNull(listener, "started before");
        Metadata trailers = new Metadata();
        Status status;
        try (Connection connection = new Connection(address, deadline)) {
            Response response = new Exchange(connection).send(head(), request);
            trailers = response.metadata();
            status = status(response);
            if (status.isOk()) {
                caller.onMessage(message(response.body()));
            }
        } catch (SocketTimeoutException e) {
            status = Status.DEADLINE_EXCEEDED.withCause(e);
        } catch (ProtocolException e) {
            status = Status.UNIMPLEMENTED.withDescription(e.getMessage()).withCause(e);
        } catch (IOException e) {
            // At the deadline the server resets the stream, possibly before the socket times out.
            Status failure = deadline.isExpired() ? Status.DEADLINE_EXCEEDED : Status.UNAVAILABLE;
            status = failure.withDescription(e.getMessage()).withCause(e);
        }
        caller.onClose(status, trailers);
    }

    private Map<String, String> head() {
        Map<String, String> head = new LinkedHashMap<>();
        head.put(":method", "POST");
        head.put(":scheme", "http");
        head.put(":path", "/" + method.getFullMethodName());
        head.put(":authority", address.toString());
        head.put("te", "trailers");
        head.put("content-type", "application/grpc");
        // Rounded up, so that the server's deadline never expires before this one.
        head.put("grpc-timeout", (Math.max(0, deadline.timeRemaining(TimeUnit.MILLISECONDS)) + 1) + "m");
        for (String name : headers.keys()) {
            String value = headers.get(Metadata.Key.of(name, Metadata.ASCII_STRING_MARSHALLER));
            head.put(name, Objects.requireNonNull(value, name));
        }
        return head;
    }

    private static Status status(Response response) {
        String code = response.metadata().get(STATUS);
        if (code == null) {
            return Status.UNAVAILABLE.withDescription(
                    "the server does not speak gRPC: it responded with HTTP status " + response.httpStatus());
        }
        Status status = Status.fromCodeValue(Integer.parseInt(code));
        String message = response.metadata().get(MESSAGE);
        // Percent-encoded; a plus sign is literal.
        return message == null
                ? status
                : status.withDescription(URLDecoder.decode(message.replace("+", "%2B"), StandardCharsets.UTF_8));
    }

    private A message(InputStream body) throws IOException {
        DataInputStream frame = new DataInputStream(body);
        boolean compressed = frame.readBoolean();
        int length = frame.readInt();
        if (compressed || length != frame.available()) {
            throw new IOException("the response is not exactly one message");
        }
        return method.parseResponse(frame);
    }

    @Override
    public void request(int messages) {
        // A unary call needs no flow control.
    }

    @Override
    public void cancel(@Nullable String message, @Nullable Throwable cause) {
        // The response arrives before this can be called.
    }
}
