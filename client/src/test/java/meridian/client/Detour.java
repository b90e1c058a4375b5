package meridian.client;

import com.google.protobuf.ByteString;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.HandlerRegistry;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Server;
import io.grpc.ServerCall;
import io.grpc.ServerMethodDefinition;
import io.grpc.Status;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.ClientCalls;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.jspecify.annotations.Nullable;

/**
 * A proxy to a node that delays requests on demand: the client sees a broken connection, and the node gets them when
 * the test releases them, or never.
 */
public final class Detour extends HandlerRegistry implements AutoCloseable {
    private final ManagedChannel node;
    private final Server server;
    private final Map<String, Integer> astray = new ConcurrentHashMap<>();
    private final Queue<Late> late = new ConcurrentLinkedQueue<>();

    private record Late(MethodDescriptor<ByteString, ByteString> method, ByteString request) {}

    public Detour(String address) throws IOException {
        node = NettyChannelBuilder.forTarget(address, InsecureChannelCredentials.create())
                .build();
        server = NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
                .fallbackHandlerRegistry(this)
                .build()
                .start();
    }

    public String address() {
        return "127.0.0.1:" + server.getPort();
    }

    /** Holds back the next calls of the method. */
    public void lose(MethodDescriptor<?, ?> method, int calls) {
        astray.put(method.getFullMethodName(), calls);
    }

    /** How many calls of the method are still to be held back. */
    public int toLose(MethodDescriptor<?, ?> method) {
        return astray.getOrDefault(method.getFullMethodName(), 0);
    }

    /** Delivers the held requests, which are applied before this returns. */
    void deliver() {
        for (Late next = late.poll(); next != null; next = late.poll()) {
            ClientCalls.blockingUnaryCall(node, next.method(), CallOptions.DEFAULT, next.request());
        }
    }

    @Override
    public ServerMethodDefinition<?, ?> lookupMethod(String name, @Nullable String authority) {
        MethodDescriptor<ByteString, ByteString> method = MethodDescriptor.<ByteString, ByteString>newBuilder()
                .setType(MethodDescriptor.MethodType.UNKNOWN)
                .setFullMethodName(name)
                .setRequestMarshaller(new AsTheyAre())
                .setResponseMarshaller(new AsTheyAre())
                .build();
        return ServerMethodDefinition.create(method, (call, headers) -> {
            call.request(1);
            boolean arrives = astray.merge(name, -1, (left, one) -> Math.max(-1, left + one)) < 0;
            return arrives ? new Passage(call, headers) : new Loss(call);
        });
    }

    @Override
    public void close() {
        server.shutdownNow();
        node.shutdownNow();
    }

    private final class Loss extends ServerCall.Listener<ByteString> {
        private final ServerCall<ByteString, ByteString> call;

        Loss(ServerCall<ByteString, ByteString> call) {
            this.call = call;
        }

        @Override
        public void onMessage(ByteString request) {
            late.add(new Late(call.getMethodDescriptor(), request));
            call.close(Status.UNAVAILABLE.withDescription("Connection reset by peer"), new Metadata());
        }
    }

    /** Relays messages in both directions. */
    private final class Passage extends ServerCall.Listener<ByteString> {
        private final ServerCall<ByteString, ByteString> call;
        private final ClientCall<ByteString, ByteString> onward;

        Passage(ServerCall<ByteString, ByteString> call, Metadata headers) {
            this.call = call;
            this.onward = node.newCall(call.getMethodDescriptor(), CallOptions.DEFAULT);
            onward.start(new Answers(), headers);
            onward.request(1);
        }

        @Override
        public void onMessage(ByteString request) {
            onward.sendMessage(request);
            call.request(1);
        }

        @Override
        public void onHalfClose() {
            onward.halfClose();
        }

        @Override
        public void onCancel() {
            onward.cancel("the client went away", null);
        }

        private final class Answers extends ClientCall.Listener<ByteString> {
            @Override
            public void onHeaders(Metadata headers) {
                call.sendHeaders(headers);
            }

            @Override
            public void onMessage(ByteString response) {
                call.sendMessage(response);
                onward.request(1);
            }

            @Override
            public void onClose(Status status, Metadata trailers) {
                call.close(status, trailers);
            }
        }
    }

    private static final class AsTheyAre implements MethodDescriptor.Marshaller<ByteString> {
        @Override
        public InputStream stream(ByteString message) {
            return message.newInput();
        }

        @Override
        public ByteString parse(InputStream message) {
            try {
                return ByteString.readFrom(message);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }
}
