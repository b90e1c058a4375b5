package meridian.cli;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.AuthGrpc;
import io.etcd.jetcd.api.AuthUserAddRequest;
import io.etcd.jetcd.api.KVGrpc;
import io.etcd.jetcd.api.LeaseGrantRequest;
import io.etcd.jetcd.api.LeaseGrpc;
import io.etcd.jetcd.api.PutRequest;
import io.etcd.jetcd.api.RangeRequest;
import io.etcd.jetcd.api.RequestOp;
import io.etcd.jetcd.api.TxnRequest;
import io.etcd.jetcd.api.lock.LockGrpc;
import io.etcd.jetcd.api.lock.LockRequest;
import io.etcd.jetcd.api.lock.UnlockRequest;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import java.io.IOException;
import java.io.OutputStream;
import java.io.OutputStreamWriter;
import java.io.Writer;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.function.Supplier;
import meridian.base.Address;
import meridian.command.ClusterConnection;
import meridian.command.Text;

/**
 * The requests of the AOT training run. A node compiles the methods that the optimising compiler compiled here directly from
 * their recorded profiles, without profiling them again. So the load must be long enough for the request paths to reach that
 * compiler, and each round has every kind of request, so that no profile lacks a branch.
 */
final class TrainingLoad {
    private static final int ROUNDS = 20;
    private static final int KEYS = 20_000;
    private static final int PUTS_PER_TRANSACTION = 100;
    private static final int LOCKS_PER_ROUND = 100;
    private static final int JSON_REQUESTS_PER_ROUND = 20;
    private static final ByteString VALUE = ByteString.copyFrom(new byte[256]);

    private static final String[][] JSON = {
        {"lease/grant", "{\"TTL\":60}"},
        {"kv/put", "{\"key\":\"Zm9v\",\"value\":\"YmFy\"}"},
        {"kv/range", "{\"key\":\"Zm9v\"}"},
        {
            "kv/txn",
            "{\"compare\":[{\"target\":\"VERSION\",\"result\":\"GREATER\",\"key\":\"Zm9v\",\"version\":0}],"
                    + "\"success\":[{\"request_put\":{\"key\":\"Zm9v\",\"value\":\"YmFy\"}}]}"
        },
    };

    private final List<ManagedChannel> channels;
    private final String ownerSecret;
    private int requests;
    private int keys;

    private TrainingLoad(List<ManagedChannel> channels, String ownerSecret) {
        this.ownerSecret = ownerSecret;
        this.channels = channels;
    }

    /** @param ownerSecret that of the first node */
    static void send(List<Address> nodes, String ownerSecret)
            throws IOException, InterruptedException, ExecutionException {
        List<ManagedChannel> channels = nodes.stream()
                .map(node -> NettyChannelBuilder.forAddress(node.host(), node.port())
                        .usePlaintext()
                        .directExecutor()
                        .build())
                .toList();
        try {
            TrainingLoad load = new TrainingLoad(channels, ownerSecret);
            int failures = 0;
            for (int round = 0; round < ROUNDS + failures; round++) {
                try {
                    load.sendRound(round);
                } catch (ExecutionException | StatusRuntimeException e) {
                    // The run has the lowest priority, so requests time out while the machine is busy.
                    if (Status.fromThrowable(e).getCode() != Status.Code.UNAVAILABLE || ++failures > ROUNDS) {
                        throw e;
                    }
                }
                sendJson(nodes.get(round % nodes.size()));
            }
        } finally {
            channels.forEach(ManagedChannel::shutdownNow);
        }
    }

    private void sendRound(int round) throws InterruptedException, ExecutionException {
        repeat(20, 8, () -> kv().txn(transaction()));
        repeat(200, 1, () -> kv().put(put()));
        repeat(2_000, 32, () -> kv().put(put()));
        repeat(2_000, 512, () -> kv().put(put()));
        repeat(1_000, 32, () -> kv().range(range(false)));
        repeat(1_000, 32, () -> kv().range(range(true)));
        takeLocks(round);
        // Password hashing is slow until it is compiled.
        AuthGrpc.newBlockingStub(new ClusterConnection(channels.getFirst(), Duration.ZERO)
                        .with(ownerSecret)
                        .channel())
                .userAdd(AuthUserAddRequest.newBuilder()
                        .setName("user-" + round)
                        .setPassword("training")
                        .build());
    }

    private static void repeat(int count, int inFlightMax, Supplier<Future<?>> request)
            throws InterruptedException, ExecutionException {
        Queue<Future<?>> inFlight = new ArrayDeque<>();
        for (int i = 0; i < count; i++) {
            if (inFlight.size() == inFlightMax) {
                inFlight.remove().get();
            }
            inFlight.add(request.get());
        }
        for (Future<?> response : inFlight) {
            response.get();
        }
    }

    private ManagedChannel nextChannel() {
        return channels.get(requests++ % channels.size());
    }

    private KVGrpc.KVFutureStub kv() {
        return KVGrpc.newFutureStub(nextChannel());
    }

    private ByteString nextKey() {
        return Text.bytes("training/" + keys++ % KEYS);
    }

    private PutRequest put() {
        return PutRequest.newBuilder().setKey(nextKey()).setValue(VALUE).build();
    }

    private RangeRequest range(boolean serializable) {
        return RangeRequest.newBuilder()
                .setKey(nextKey())
                .setSerializable(serializable)
                .build();
    }

    private TxnRequest transaction() {
        TxnRequest.Builder transaction = TxnRequest.newBuilder();
        for (int i = 0; i < PUTS_PER_TRANSACTION; i++) {
            transaction.addSuccess(RequestOp.newBuilder().setRequestPut(put()));
        }
        return transaction.build();
    }

    private void takeLocks(int round) {
        ManagedChannel channel = nextChannel();
        LockGrpc.LockBlockingStub locks = LockGrpc.newBlockingStub(channel);
        long lease = LeaseGrpc.newBlockingStub(channel)
                .leaseGrant(LeaseGrantRequest.newBuilder().setTTL(3_600).build())
                .getID();
        for (int i = 0; i < LOCKS_PER_ROUND; i++) {
            var request = LockRequest.newBuilder()
                    .setName(Text.bytes("lock/" + round + "-" + i))
                    .setLease(lease);
            locks.unlock(UnlockRequest.newBuilder()
                    .setKey(locks.lock(request.build()).getKey())
                    .build());
        }
    }

    private static void sendJson(Address node) throws IOException {
        try (Socket socket = new Socket(node.host(), node.port())) {
            Writer out = new OutputStreamWriter(socket.getOutputStream(), StandardCharsets.US_ASCII);
            for (int i = 0; i < JSON_REQUESTS_PER_ROUND; i++) {
                String[] request = JSON[i % JSON.length];
                out.write("POST /v3/" + request[0] + " HTTP/1.1\r\nHost: training\r\nContent-Length: "
                        + request[1].length() + "\r\n\r\n" + request[1]);
            }
            out.write("GET /health HTTP/1.1\r\nHost: training\r\nConnection: close\r\n\r\n");
            out.flush();
            socket.getInputStream().transferTo(OutputStream.nullOutputStream());
        }
    }
}
