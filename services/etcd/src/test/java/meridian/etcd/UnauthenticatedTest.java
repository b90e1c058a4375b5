package meridian.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.KVGrpc;
import io.etcd.jetcd.api.PutRequest;
import io.etcd.jetcd.api.PutResponse;
import io.etcd.jetcd.api.RangeRequest;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.Status;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Limits on the resources that unauthenticated clients can occupy. */
@Tag("node")
class UnauthenticatedTest {
    private static final int UNFINISHED_BYTES = 2 << 20;
    private static final int CONNECTIONS = 100;
    private static final int TIMEOUT_SECONDS = 60;
    private static final byte[] PREFACE = "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n".getBytes(StandardCharsets.US_ASCII);
    private static final int DATA = 0;
    private static final int RST_STREAM = 3;
    private static final int SETTINGS = 4;

    private EtcdFixture fixture;

    @BeforeEach
    void start(@TempDir Path folder) {
        EtcdLimits usual = EtcdLimits.DEFAULT;
        fixture = new EtcdFixture(
                folder,
                EtcdFixture.CONFIG.with(new EtcdLimits(
                        usual.requestBytes(),
                        usual.responseBytes(),
                        UNFINISHED_BYTES,
                        CONNECTIONS,
                        usual.callsPerConnection(),
                        usual.streams(),
                        usual.watchesPerStream(),
                        usual.watchBatchBytes(),
                        usual.keepAlivesPerStream(),
                        usual.snapshots(),
                        usual.blockingThreads())));
    }

    @AfterEach
    void stop() {
        fixture.close();
    }

    private void requireService() {
        ManagedChannel channel = EtcdFixture.channelTo(fixture.etcdServer());
        try {
            ByteString large = ByteString.copyFrom(new byte[1 << 19]);
            KVGrpc.KVBlockingStub keys =
                    KVGrpc.newBlockingStub(channel).withDeadlineAfter(TIMEOUT_SECONDS, TimeUnit.SECONDS);
            ByteString key = ByteString.copyFromUtf8("key");
            keys.put(PutRequest.newBuilder().setKey(key).setValue(large).build());
            assertThat(keys.range(RangeRequest.newBuilder().setKey(key).build()).getCount())
                    .isOne();
        } finally {
            channel.shutdownNow();
        }
    }

    @Test
    void calls_without_a_request_are_evicted_oldest_first() throws Exception {
        Metadata headers = new Metadata();
        headers.put(Metadata.Key.of("filler", Metadata.ASCII_STRING_MARSHALLER), "x".repeat(7_000));
        List<CompletableFuture<Status>> ends = new ArrayList<>();
        ManagedChannel channel = EtcdFixture.channelTo(fixture.etcdServer());
        try {
            // Once it is connected, calls go out in their order.
            KVGrpc.newBlockingStub(channel)
                    .range(RangeRequest.newBuilder()
                            .setKey(ByteString.copyFromUtf8("key"))
                            .build());
            for (int i = 0; i < 400; i++) {
                ends.add(begin(channel, headers));
            }
            for (CompletableFuture<Status> old : ends.subList(0, 150)) {
                assertThat(old.get(TIMEOUT_SECONDS, TimeUnit.SECONDS).getCode())
                        .isEqualTo(Status.Code.RESOURCE_EXHAUSTED);
            }
            requireService();
            assertThat(ends.getLast()).isNotDone();
        } finally {
            channel.shutdownNow();
        }
    }

    private static CompletableFuture<Status> begin(ManagedChannel channel, Metadata headers) {
        CompletableFuture<Status> end = new CompletableFuture<>();
        // A client that may send several requests sends the headers before the first.
        ClientCall<PutRequest, PutResponse> call = channel.newCall(
                KVGrpc.getPutMethod().toBuilder()
                        .setType(MethodType.BIDI_STREAMING)
                        .build(),
                CallOptions.DEFAULT);
        call.start(
                new ClientCall.Listener<>() {
                    @Override
                    public void onClose(Status status, Metadata trailers) {
                        end.complete(status);
                    }
                },
                headers);
        return end;
    }

    @Test
    void endless_bodies_are_evicted_too() throws Exception {
        List<Socket> clients = new ArrayList<>();
        try {
            for (int i = 0; i < 40; i++) {
                Socket client = connect();
                clients.add(client);
                client.getOutputStream()
                        .write(("POST /v3/kv/put HTTP/1.1\r\nHost: a\r\nContent-Length: 200000\r\n\r\n{\"value\":\""
                                        + "x".repeat(100_000))
                                .getBytes(StandardCharsets.US_ASCII));
            }
            byte[] response = clients.getFirst().getInputStream().readNBytes(12);
            assertThat(new String(response, StandardCharsets.US_ASCII)).isEqualTo("HTTP/1.1 429");
            requireService();
        } finally {
            for (Socket client : clients) {
                client.close();
            }
        }
    }

    @Test
    void silent_connections_are_evicted_by_new_ones() throws Exception {
        List<Socket> clients = new ArrayList<>();
        try {
            for (int i = 0; i < 2 * CONNECTIONS; i++) {
                clients.add(connect());
            }
            requireService();
            assertThat(clients.getFirst().getInputStream().read()).isEqualTo(-1);
        } finally {
            for (Socket client : clients) {
                client.close();
            }
        }
    }

    @Test
    void a_client_that_floods_frames_is_disconnected() throws Exception {
        assertThat(isCutOff(frame(SETTINGS, 0, 0, 0))).isTrue();
        assertThat(isCutOff(frame(DATA, 0, 1, 0))).isTrue();
        assertThat(isCutOff(frame(RST_STREAM, 0, 1, 4))).isTrue();
        requireService();
    }

    private Socket connect() throws IOException {
        Socket socket = new Socket(
                InetAddress.getLoopbackAddress(), fixture.etcdServer().port());
        socket.setSoTimeout(TIMEOUT_SECONDS * 1_000);
        return socket;
    }

    private static byte[] frame(int type, int flags, int stream, int length) {
        byte[] frame = new byte[9 + length];
        frame[2] = (byte) length;
        frame[3] = (byte) type;
        frame[4] = (byte) flags;
        frame[8] = (byte) stream;
        return frame;
    }

    private boolean isCutOff(byte[] frame) throws IOException {
        ByteArrayOutputStream flood = new ByteArrayOutputStream();
        flood.write(PREFACE);
        flood.write(frame(SETTINGS, 0, 0, 0));
        for (int i = 0; i < 5_000; i++) {
            flood.write(frame);
        }
        try (Socket socket = connect()) {
            Thread.ofVirtual().start(() -> send(socket, flood.toByteArray()));
            socket.getInputStream().transferTo(OutputStream.nullOutputStream());
            return true;
        } catch (SocketException e) {
            return true;
        }
    }

    private static void send(Socket socket, byte[] bytes) {
        try {
            socket.getOutputStream().write(bytes);
        } catch (IOException e) {
            // Closed in the middle, as it should be.
        }
    }
}
