package meridian.etcd.service;

import io.etcd.jetcd.api.CompactionRequest;
import io.etcd.jetcd.api.CompactionResponse;
import io.etcd.jetcd.api.DeleteRangeRequest;
import io.etcd.jetcd.api.DeleteRangeResponse;
import io.etcd.jetcd.api.KVGrpc;
import io.etcd.jetcd.api.PutRequest;
import io.etcd.jetcd.api.PutResponse;
import io.etcd.jetcd.api.RangeRequest;
import io.etcd.jetcd.api.RangeResponse;
import io.etcd.jetcd.api.TxnRequest;
import io.etcd.jetcd.api.TxnResponse;
import io.grpc.ServerServiceDefinition;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import meridian.etcd.AuthInterceptor;
import meridian.etcd.CallContext;
import meridian.etcd.EtcdErrors;
import meridian.etcd.ServiceBuilder;
import meridian.store.Reply;
import meridian.store.Transaction;

/** Reads and writes. */
public record KvService(Identity identity) {
    public ServerServiceDefinition definition(AuthInterceptor interceptor) {
        return new ServiceBuilder(KVGrpc.SERVICE_NAME, interceptor)
                .unary(KVGrpc.getRangeMethod(), this::range)
                .unary(KVGrpc.getPutMethod(), this::put)
                .unary(KVGrpc.getDeleteRangeMethod(), this::delete)
                .unary(KVGrpc.getTxnMethod(), this::transact)
                .unary(KVGrpc.getCompactMethod(), this::compact)
                .build();
    }

    private CompletableFuture<RangeResponse> range(CallContext context, RangeRequest request) {
        Optional<Duration> maxAge = context.maxAge();
        if (maxAge.isEmpty()) {
            return context.cancelableStore()
                    .read(Requests.range(request))
                    .thenApply(identity.responding(Replies::range));
        }
        return context.cancelableStore()
                .readRecent(
                        Requests.range(request.toBuilder().clearSerializable().build()), maxAge.get())
                .thenApply(identity.responding((header, recent) -> {
                    context.reportAge(recent.age());
                    return Replies.range(header, recent.read());
                }));
    }

    private CompletableFuture<PutResponse> put(CallContext context, PutRequest request) {
        return context.cancelableStore()
                .transact(Transaction.of(Requests.put(request)))
                .thenApply(identity.responding(Replies::singlePut));
    }

    private CompletableFuture<DeleteRangeResponse> delete(CallContext context, DeleteRangeRequest request) {
        return context.cancelableStore()
                .transact(Transaction.of(Requests.delete(request)))
                .thenApply(identity.responding(Replies::singleDelete));
    }

    private CompletableFuture<TxnResponse> transact(CallContext context, TxnRequest request) {
        return context.cancelableStore()
                .transact(Requests.transaction(request))
                .thenApply(identity.responding(Replies::transaction));
    }

    private CompletableFuture<CompactionResponse> compact(CallContext context, CompactionRequest request) {
        return context.store().compact(request.getRevision()).thenApply(this::compacted);
    }

    private CompactionResponse compacted(Reply<Long> outcome) {
        return CompactionResponse.newBuilder()
                .setHeader(identity.header(EtcdErrors.done(outcome).header()))
                .build();
    }
}
