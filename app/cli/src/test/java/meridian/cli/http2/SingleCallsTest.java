package meridian.cli.http2;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.KVGrpc;
import io.etcd.jetcd.api.KeyValue;
import io.etcd.jetcd.api.MaintenanceGrpc;
import io.etcd.jetcd.api.PutRequest;
import io.etcd.jetcd.api.PutResponse;
import io.etcd.jetcd.api.RangeRequest;
import io.etcd.jetcd.api.RangeResponse;
import io.etcd.jetcd.api.SnapshotRequest;
import io.grpc.Channel;
import io.grpc.Metadata;
import io.grpc.Server;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import io.grpc.Status.Code;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.MetadataUtils;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import meridian.base.Address;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests against gRPC's own server and against non-gRPC servers. */
class SingleCallsTest {
    private static final Metadata.Key<String> TOKEN = Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER);
    private static final Metadata.Key<String> OUTCOME = Metadata.Key.of("outcome", Metadata.ASCII_STRING_MARSHALLER);
    private static final int MANY_BYTES = 3 << 20;
    private static final long TIMEOUT_SECONDS = 60;
    private static final int BROKEN_ANSWERS = 300;

    private Server server;

    @BeforeEach
    void serve() throws IOException {
        server = NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
                .addService(new Keys())
                .intercept(new Refusals())
                .build()
                .start();
    }

    @AfterEach
    void stop() {
        server.shutdownNow();
    }

    private KVGrpc.KVBlockingStub keys() {
        return keys(server.getPort(), TIMEOUT_SECONDS);
    }

    private static KVGrpc.KVBlockingStub keys(int port, long seconds) {
        return KVGrpc.newBlockingStub(channel(port)).withDeadlineAfter(seconds, TimeUnit.SECONDS);
    }

    private static Channel channel(int port) {
        return new SingleCalls(new Address("127.0.0.1", port), () -> {
            throw new OnOwnTransport();
        });
    }

    @Test
    void a_request_gets_its_response() {
        PutRequest request = PutRequest.newBuilder().setKey(text("hello")).build();
        assertThat(keys().put(request).getPrevKv().getKey()).isEqualTo(text("hello"));
    }

    @Test
    void messages_larger_than_the_flow_control_window_work_both_ways() {
        ByteString large = ByteString.copyFrom(new byte[MANY_BYTES]);
        PutRequest request = PutRequest.newBuilder().setValue(large).build();
        assertThat(keys().put(request).getPrevKv().getValue()).isEqualTo(large);
    }

    @Test
    void an_error_reports_its_cause_and_the_request_outcome() {
        Metadata headers = new Metadata();
        headers.put(TOKEN, "wrong");
        assertThatExceptionOfType(StatusRuntimeException.class)
                .isThrownBy(() -> keys().withInterceptors(MetadataUtils.newAttachHeadersInterceptor(headers))
                        .put(PutRequest.getDefaultInstance()))
                .satisfies(refusal -> {
                    assertThat(refusal.getStatus().getCode()).isEqualTo(Code.UNAUTHENTICATED);
                    assertThat(refusal.getStatus().getDescription()).isEqualTo("100 % „wrong“, 1 + 1\nreally");
                    assertThat(refusal.getTrailers()).isNotNull();
                    assertThat(refusal.getTrailers().get(OUTCOME)).isEqualTo("not-applied");
                });
    }

    @Test
    void an_unresponsive_server_times_out_at_the_deadline() {
        assertThatExceptionOfType(StatusRuntimeException.class)
                .isThrownBy(() -> keys(server.getPort(), 1).range(RangeRequest.getDefaultInstance()))
                .satisfies(late -> assertThat(late.getStatus().getCode()).isEqualTo(Code.DEADLINE_EXCEEDED));
    }

    @Test
    void streaming_calls_and_calls_without_a_deadline_use_the_full_transport() {
        Channel channel = channel(server.getPort());
        assertThatExceptionOfType(OnOwnTransport.class)
                .isThrownBy(() -> KVGrpc.newBlockingStub(channel).put(PutRequest.getDefaultInstance()));
        assertThatExceptionOfType(OnOwnTransport.class)
                .isThrownBy(() -> MaintenanceGrpc.newBlockingStub(channel)
                        .withDeadlineAfter(1, TimeUnit.SECONDS)
                        .snapshot(SnapshotRequest.getDefaultInstance())
                        .hasNext());
    }

    @Test
    void a_server_with_another_protocol_is_detected() throws IOException {
        byte[] refusal = "HTTP/1.1 400 Bad Request\r\nConnection: close\r\n\r\n".getBytes(StandardCharsets.US_ASCII);
        assertThat(answeredWith(refusal).getDescription()).contains("does not speak HTTP/2");
        assertThat(answeredWith(refusal).getCode())
                .as("nothing can have happened")
                .isEqualTo(Code.UNIMPLEMENTED);
        assertThat(answeredWith(new byte[0]).getCode()).isEqualTo(Code.UNAVAILABLE);
    }

    @Test
    void any_response_ends_the_call_with_a_status() throws IOException {
        Random random = new Random(20);
        for (int i = 0; i < BROKEN_ANSWERS; i++) {
            assertThat(answeredWith(frames(random)).getCode()).isEqualTo(Code.UNAVAILABLE);
        }
    }

    /** Frames of known types with random payloads. */
    private static byte[] frames(Random random) {
        byte[] bytes = new byte[200];
        random.nextBytes(bytes);
        for (int at = 0; at + 40 <= bytes.length; at += 40) {
            byte[] head = {0, 0, 31, (byte) random.nextInt(10), (byte) random.nextInt(64), 0, 0, 0, 1};
            System.arraycopy(head, 0, bytes, at, head.length);
        }
        return bytes;
    }

    private static Status answeredWith(byte[] bytes) throws IOException {
        try (ServerSocket listener = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            Thread responding = Thread.ofVirtual().start(() -> respond(listener, bytes));
            try {
                keys(listener.getLocalPort(), TIMEOUT_SECONDS).put(PutRequest.getDefaultInstance());
                throw new AssertionError("that was no answer");
            } catch (StatusRuntimeException e) {
                return e.getStatus();
            } finally {
                responding.interrupt();
            }
        }
    }

    private static void respond(ServerSocket listener, byte[] bytes) {
        try (Socket client = listener.accept();
                OutputStream out = client.getOutputStream()) {
            out.write(bytes);
            client.shutdownOutput();
            client.getInputStream().transferTo(OutputStream.nullOutputStream());
        } catch (IOException e) {
            // The client closed the connection.
        }
    }

    private static ByteString text(String text) {
        return ByteString.copyFromUtf8(text);
    }

    private static final class OnOwnTransport extends RuntimeException {}

    /** Echoes puts; never responds to a range request. */
    private static final class Keys extends KVGrpc.KVImplBase {
        @Override
        public void put(PutRequest request, StreamObserver<PutResponse> response) {
            KeyValue given = KeyValue.newBuilder()
                    .setKey(request.getKey())
                    .setValue(request.getValue())
                    .build();
            response.onNext(PutResponse.newBuilder().setPrevKv(given).build());
            response.onCompleted();
        }

        @Override
        public void range(RangeRequest request, StreamObserver<RangeResponse> response) {
            // Until the client gives up.
        }
    }

    private static final class Refusals implements ServerInterceptor {
        @Override
        public <Q, A> ServerCall.Listener<Q> interceptCall(
                ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
            if (!headers.containsKey(TOKEN)) {
                return next.startCall(call, headers);
            }
            Metadata trailers = new Metadata();
            trailers.put(OUTCOME, "not-applied");
            String why = "100 % „" + headers.get(TOKEN) + "“, 1 + 1\nreally";
            call.close(Status.UNAUTHENTICATED.withDescription(why), trailers);
            return new ServerCall.Listener<>() {};
        }
    }
}
