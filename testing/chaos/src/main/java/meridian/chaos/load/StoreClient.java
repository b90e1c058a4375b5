package meridian.chaos.load;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.CompactionRequest;
import io.etcd.jetcd.api.Compare;
import io.etcd.jetcd.api.DeleteRangeRequest;
import io.etcd.jetcd.api.DeleteRangeResponse;
import io.etcd.jetcd.api.HashKVRequest;
import io.etcd.jetcd.api.KVGrpc;
import io.etcd.jetcd.api.KVGrpc.KVBlockingStub;
import io.etcd.jetcd.api.LeaseGrantRequest;
import io.etcd.jetcd.api.LeaseGrantResponse;
import io.etcd.jetcd.api.LeaseGrpc;
import io.etcd.jetcd.api.LeaseKeepAliveRequest;
import io.etcd.jetcd.api.LeaseKeepAliveResponse;
import io.etcd.jetcd.api.LeaseRevokeRequest;
import io.etcd.jetcd.api.LeaseRevokeResponse;
import io.etcd.jetcd.api.MaintenanceGrpc;
import io.etcd.jetcd.api.PutRequest;
import io.etcd.jetcd.api.RangeRequest;
import io.etcd.jetcd.api.RangeResponse;
import io.etcd.jetcd.api.ResponseHeader;
import io.etcd.jetcd.api.TxnRequest;
import io.etcd.jetcd.api.TxnResponse;
import io.grpc.Channel;
import io.grpc.ChannelCredentials;
import io.grpc.ClientInterceptor;
import io.grpc.ClientInterceptors;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.TlsChannelCredentials;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.AbstractStub;
import io.grpc.stub.MetadataUtils;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import meridian.base.Address;
import meridian.base.Bytes;
import meridian.testkit.KeyValueModel.Input;
import meridian.testkit.KeyValueModel.Output;
import org.jspecify.annotations.Nullable;

/** An etcd API client for one node, without retries. */
public final class StoreClient implements KeyValueClient {
    private static final ByteString ANY_KEY = ByteString.copyFromUtf8("any");
    private static final Duration LONG = Duration.ofSeconds(15);

    /** The only server error that leaves a write's outcome unknown. */
    private static final String OPEN = "etcdserver: request timed out";

    private final ManagedChannel channel;

    public StoreClient(Endpoint endpoint) {
        Address address = endpoint.address();
        this.channel = NettyChannelBuilder.forAddress(
                        new InetSocketAddress(address.host(), address.port()), credentials(endpoint))
                .intercept(endpoint.space().isEmpty() ? List.of() : List.of(header("meridian-space", endpoint.space())))
                .intercept(endpoint.rootToken().stream()
                        .map(token -> header("token", token))
                        .toList())
                .directExecutor()
                .build();
    }

    private static ChannelCredentials credentials(Endpoint endpoint) {
        if (!endpoint.secure()) {
            return InsecureChannelCredentials.create();
        }
        try {
            Path folder = endpoint.certificates().orElseThrow();
            return TlsChannelCredentials.newBuilder()
                    .keyManager(
                            folder.resolve("client-root.crt").toFile(),
                            folder.resolve("client-root.key").toFile())
                    .trustManager(endpoint.authority().orElseThrow().toFile())
                    .build();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    public ManagedChannel channel() {
        return channel;
    }

    /** The channel with the owner's secret of its node. */
    public Channel asOwner(Endpoint node) {
        return ClientInterceptors.intercept(channel, header("token", node.ownerSecret()));
    }

    /** Reconnects at once, skipping gRPC's backoff of a second or more. */
    @Override
    public void retryNow() {
        channel.resetConnectBackoff();
    }

    @Override
    public Reply<Output> request(Input request, Duration timeout) {
        return attempt(timeout, stub -> switch (request) {
            case Input.Get get -> get(stub, get);
            case Input.Put put -> put(stub, put);
            case Input.Delete delete -> delete(stub, delete);
            case Input.PutIfAbsent put -> swap(stub, isAbsent(put.key()), put.key(), put.value());
            case Input.CompareAndSet swap ->
                swap(stub, hasValue(swap.key(), swap.expected()), swap.key(), swap.value());
        });
    }

    private <T> Reply<T> attempt(Duration timeout, Function<KVBlockingStub, Reply<T>> question) {
        try {
            return question.apply(within(KVGrpc.newBlockingStub(channel), timeout));
        } catch (StatusRuntimeException e) {
            return failed(e);
        }
    }

    /** Any transaction. */
    Reply<TxnResponse> transact(TxnRequest request, Duration timeout) {
        return attempt(timeout, stub -> {
            TxnResponse response = stub.txn(request);
            return new Reply.Responded<>(response, response.getHeader().getRevision());
        });
    }

    /** Any read. */
    Reply<RangeResponse> read(RangeRequest request, Duration timeout) {
        return attempt(timeout, stub -> {
            RangeResponse response = stub.range(request);
            return new Reply.Responded<>(response, response.getHeader().getRevision());
        });
    }

    /** Returns the lease id. */
    Reply<Long> grant(Duration timeToLive, Duration timeout) {
        try {
            LeaseGrantResponse response = within(LeaseGrpc.newBlockingStub(channel), timeout)
                    .leaseGrant(LeaseGrantRequest.newBuilder()
                            .setTTL(timeToLive.toSeconds())
                            .build());
            return new Reply.Responded<>(response.getID(), response.getHeader().getRevision());
        } catch (StatusRuntimeException e) {
            return failed(e);
        }
    }

    Reply<Boolean> revoke(long lease, Duration timeout) {
        try {
            LeaseRevokeResponse response = within(LeaseGrpc.newBlockingStub(channel), timeout)
                    .leaseRevoke(LeaseRevokeRequest.newBuilder().setID(lease).build());
            return new Reply.Responded<>(true, response.getHeader().getRevision());
        } catch (StatusRuntimeException e) {
            return failed(e);
        }
    }

    /** Returns whether the lease existed, and so has its full TTL again. */
    Reply<Boolean> renew(long lease, Duration timeout) {
        Renewal renewal = new Renewal();
        StreamObserver<LeaseKeepAliveRequest> requests =
                within(LeaseGrpc.newStub(channel), timeout).leaseKeepAlive(renewal);
        requests.onNext(LeaseKeepAliveRequest.newBuilder().setID(lease).build());
        requests.onCompleted();
        return renewal.reply.join();
    }

    /** The response of a single-renewal stream. Its deadline ends the wait. */
    private static final class Renewal implements StreamObserver<LeaseKeepAliveResponse> {
        private final CompletableFuture<Reply<Boolean>> reply = new CompletableFuture<>();

        @Override
        public void onNext(LeaseKeepAliveResponse response) {
            reply.complete(new Reply.Responded<>(
                    response.getTTL() > 0, response.getHeader().getRevision()));
        }

        @Override
        public void onError(Throwable failure) {
            reply.complete(new Reply.Unknown<>(failure.toString()));
        }

        @Override
        public void onCompleted() {
            reply.complete(new Reply.Unknown<>("the stream closed without a response"));
        }
    }

    private static Reply<Output> get(KVBlockingStub stub, Input.Get get) {
        RangeResponse response = stub.range(
                RangeRequest.newBuilder().setKey(EtcdMessages.bytes(get.key())).build());
        Optional<Bytes> value = response.getKvsList().stream()
                .findFirst()
                .map(kv -> Bytes.wrap(kv.getValue().toByteArray()));
        return responded(new Output.Value(value), response.getHeader());
    }

    private static Reply<Output> put(KVBlockingStub stub, Input.Put put) {
        PutRequest request = PutRequest.newBuilder()
                .setKey(EtcdMessages.bytes(put.key()))
                .setValue(EtcdMessages.bytes(put.value()))
                .build();
        return responded(new Output.Changed(true), stub.put(request).getHeader());
    }

    private static Reply<Output> delete(KVBlockingStub stub, Input.Delete delete) {
        DeleteRangeResponse response = stub.deleteRange(DeleteRangeRequest.newBuilder()
                .setKey(EtcdMessages.bytes(delete.key()))
                .build());
        return responded(new Output.Changed(response.getDeleted() > 0), response.getHeader());
    }

    private static Reply<Output> swap(KVBlockingStub stub, Compare condition, Bytes key, Bytes value) {
        TxnResponse response = stub.txn(TxnRequest.newBuilder()
                .addCompare(condition)
                .addSuccess(EtcdMessages.put(key, value))
                .build());
        return responded(new Output.Changed(response.getSucceeded()), response.getHeader());
    }

    private static Compare isAbsent(Bytes key) {
        return EtcdMessages.createdAt(key, 0);
    }

    private static Compare hasValue(Bytes key, Bytes value) {
        return Compare.newBuilder()
                .setKey(EtcdMessages.bytes(key))
                .setTarget(Compare.CompareTarget.VALUE)
                .setResult(Compare.CompareResult.EQUAL)
                .setValue(EtcdMessages.bytes(value))
                .build();
    }

    /** The revision of the store at a moment between call and return. */
    public long revision() {
        return withLongTimeout()
                .range(RangeRequest.newBuilder().setKey(ANY_KEY).build())
                .getHeader()
                .getRevision();
    }

    /** The hash of the node's own state at a revision that it must have reached. */
    public long hash(long revision) {
        return Integer.toUnsignedLong(within(MaintenanceGrpc.newBlockingStub(channel), LONG)
                .hashKV(HashKVRequest.newBuilder().setRevision(revision).build())
                .getHash());
    }

    /** The keys with this prefix, in order. */
    public List<Bytes> keys(Bytes prefix) {
        RangeRequest request = RangeRequest.newBuilder()
                .setKey(EtcdMessages.bytes(prefix))
                .setRangeEnd(EtcdMessages.end(prefix))
                .setKeysOnly(true)
                .build();
        return withLongTimeout().range(request).getKvsList().stream()
                .map(kv -> Bytes.wrap(kv.getKey().toByteArray()))
                .toList();
    }

    public void compact(long revision) {
        withLongTimeout()
                .compact(CompactionRequest.newBuilder().setRevision(revision).build());
    }

    private KVBlockingStub withLongTimeout() {
        return within(KVGrpc.newBlockingStub(channel), LONG);
    }

    static <S extends AbstractStub<S>> S within(S stub, Duration timeout) {
        return stub.withDeadlineAfter(timeout.toMillis(), TimeUnit.MILLISECONDS);
    }

    private static Reply<Output> responded(Output response, ResponseHeader header) {
        return new Reply.Responded<>(response, header.getRevision());
    }

    private static <T> Reply<T> failed(StatusRuntimeException failure) {
        Status status = failure.getStatus();
        String text = String.valueOf(status.getDescription());
        boolean certain = (text.startsWith("etcdserver: ") && !text.equals(OPEN)) || neverConnected(status.getCause());
        return certain ? new Reply.Never<>(status.toString()) : new Reply.Unknown<>(status.toString());
    }

    private static boolean neverConnected(@Nullable Throwable cause) {
        return cause instanceof ConnectException || (cause != null && neverConnected(cause.getCause()));
    }

    @Override
    public void close() {
        channel.shutdownNow();
    }

    static ClientInterceptor header(String name, String value) {
        Metadata headers = new Metadata();
        headers.put(Metadata.Key.of(name, Metadata.ASCII_STRING_MARSHALLER), value);
        return MetadataUtils.newAttachHeadersInterceptor(headers);
    }
}
