package meridian.etcd;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.io.IOException;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import meridian.etcd.BrokenBytesTest.Raw;
import meridian.testkit.fuzz.FuzzTarget;
import org.junit.jupiter.api.Tag;

/** An input is a gRPC call: the name of its method and its messages, separated by {@code |}. */
@Tag("node")
class EtcdGrpcFuzzTest extends FuzzTarget {
    private ManagedChannel channel;

    @Override
    @Initializer
    protected void start() throws IOException {
        channel = closing(new EtcdFixture(temporaryFolder())).channel();
    }

    @Override
    protected void accept(byte[] input) throws InterruptedException {
        String[] parts = new String(input, ISO_8859_1).split("\\|", -1);
        ClientCall<byte[], byte[]> call = channel.newCall(
                MethodDescriptor.newBuilder(new Raw(), new Raw())
                        .setType(MethodDescriptor.MethodType.BIDI_STREAMING)
                        .setFullMethodName(parts[0].replaceAll("[^\\w./]", ""))
                        .build(),
                CallOptions.DEFAULT);
        CountDownLatch responded = new CountDownLatch(1);
        call.start(
                new ClientCall.Listener<>() {
                    @Override
                    public void onMessage(byte[] message) {
                        responded.countDown();
                    }

                    @Override
                    public void onClose(Status status, Metadata trailers) {
                        responded.countDown();
                    }
                },
                new Metadata());
        call.request(Integer.MAX_VALUE);
        Stream.of(parts).skip(1).limit(10).forEach(message -> call.sendMessage(message.getBytes(ISO_8859_1)));
        call.halfClose();
        if (!responded.await(responseTimeout().toMillis(), TimeUnit.MILLISECONDS) || !parts[0].contains(".KV/")) {
            // Streams do not end by themselves.
            call.cancel("The input has ended.", null);
        }
    }
}
