package meridian.etcd.service;

import static meridian.etcd.service.Contenders.keys;
import static meridian.etcd.service.CoordinationRequests.hold;
import static meridian.etcd.service.CoordinationRequests.name;
import static meridian.etcd.service.CoordinationRequests.positive;
import static meridian.etcd.service.CoordinationRequests.session;
import static meridian.etcd.service.CoordinationRequests.timeout;
import static meridian.etcd.service.CoordinationRequests.value;

import com.google.protobuf.ByteString;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import meridian.access.Permission.Action;
import meridian.base.Bytes;
import meridian.base.KeyRange;
import meridian.coordination.Acquisition;
import meridian.coordination.Barrier;
import meridian.coordination.BarrierResult;
import meridian.coordination.Claim;
import meridian.coordination.Coordination;
import meridian.coordination.FencedLock;
import meridian.coordination.Latch;
import meridian.coordination.Semaphore;
import meridian.coordination.SharedLong;
import meridian.coordination.SharedReference;
import meridian.etcd.AuthInterceptor;
import meridian.etcd.CallContext;
import meridian.etcd.EtcdErrors;
import meridian.etcd.ServiceBuilder;
import meridian.protocol.AcquireRequest;
import meridian.protocol.AcquireResponse;
import meridian.protocol.AwaitBarrierRequest;
import meridian.protocol.AwaitBarrierResponse;
import meridian.protocol.AwaitLatchRequest;
import meridian.protocol.AwaitLatchResponse;
import meridian.protocol.ChangeNumberRequest;
import meridian.protocol.ChangeNumberResponse;
import meridian.protocol.ChangeReferenceRequest;
import meridian.protocol.ChangeReferenceResponse;
import meridian.protocol.CoordinationGrpc;
import meridian.protocol.CountDownLatchRequest;
import meridian.protocol.DrainPermitsRequest;
import meridian.protocol.GetLatchRequest;
import meridian.protocol.GetPermitsRequest;
import meridian.protocol.GetPermitsResponse;
import meridian.protocol.LatchResponse;
import meridian.protocol.ReleaseRequest;
import meridian.protocol.ReleaseResponse;
import meridian.protocol.SetLatchRequest;
import meridian.protocol.SetLatchResponse;
import meridian.protocol.SetPermitsRequest;
import meridian.protocol.SetPermitsResponse;
import meridian.store.Reply;

/**
 * Coordination beyond etcd's services. The recipes write with the node's own permissions, so the caller's are checked
 * first. Permission on a lock's keys also covers a semaphore, a latch or a barrier of that name.
 */
public record CoordinationService(Coordination coordination, OpenStreams streams) {
    private static final Status SESSION_ENDED = Status.NOT_FOUND.withDescription(
            "meridian: the session ended while it waited: grant a new lease, and retry");

    public ServerServiceDefinition definition(AuthInterceptor interceptor) {
        return new ServiceBuilder(CoordinationGrpc.SERVICE_NAME, interceptor)
                .add(CoordinationGrpc.getAcquireMethod(), WaitingCall.opening(this::acquire, interceptor, streams))
                .unary(CoordinationGrpc.getReleaseMethod(), this::release)
                .unary(CoordinationGrpc.getSetPermitsMethod(), this::setPermits)
                .unary(CoordinationGrpc.getGetPermitsMethod(), this::getPermits)
                .unary(CoordinationGrpc.getDrainPermitsMethod(), this::drainPermits)
                .unary(CoordinationGrpc.getSetLatchMethod(), this::setLatch)
                .unary(CoordinationGrpc.getCountDownLatchMethod(), this::countDownLatch)
                .unary(CoordinationGrpc.getGetLatchMethod(), this::getLatch)
                .add(
                        CoordinationGrpc.getAwaitLatchMethod(),
                        WaitingCall.opening(this::awaitLatch, interceptor, streams))
                .add(
                        CoordinationGrpc.getAwaitBarrierMethod(),
                        WaitingCall.opening(this::awaitBarrier, interceptor, streams))
                .unary(CoordinationGrpc.getChangeNumberMethod(), this::changeNumber)
                .unary(CoordinationGrpc.getChangeReferenceMethod(), this::changeReference)
                .build();
    }

    private static <T> CompletableFuture<T> may(
            CallContext context, Action action, KeyRange keys, Supplier<CompletableFuture<Reply<T>>> recipe) {
        return context.may(action, keys)
                .thenCompose(_ -> recipe.get())
                .thenApply(outcome -> EtcdErrors.done(outcome).value());
    }

    private static <T, R> WaitingCall.Wait<R> mayEnter(
            CallContext context, ByteString name, long session, Supplier<Claim<T>> recipe, Function<T, R> response) {
        return Contenders.waiting(
                context.may(Action.READ_WRITE, keys(name), session).thenApply(_ -> recipe.get()),
                done -> response.apply(done.value()));
    }

    private WaitingCall.Wait<AcquireResponse> acquire(CallContext context, AcquireRequest request) {
        Bytes name = name(request.getName());
        long session = session(request.getSession());
        Optional<Duration> timeout = timeout(request.hasPatienceMillis(), request.getPatienceMillis());
        FencedLock lock = coordination.lock(name);
        Semaphore semaphore = coordination.semaphore(name);
        return switch (request.getDemandCase()) {
            case EXCLUSIVE ->
                isZero(timeout)
                        ? tryExclusive(context, request, lock)
                        : mayAcquire(
                                context,
                                request,
                                () -> timeout.map(it -> lock.acquire(session, it))
                                        .orElseGet(() -> lock.acquire(session)));
            case SHARED ->
                mayAcquire(
                        context,
                        request,
                        () -> isZero(timeout)
                                ? lock.tryAcquireShared(session)
                                : timeout.map(it -> lock.acquireShared(session, it))
                                        .orElseGet(() -> lock.acquireShared(session)));
            case PERMITS -> {
                int count = positive("permits.count", request.getPermits().getCount());
                long attempt = request.getPermits().getAttempt();
                yield mayAcquire(
                        context,
                        request,
                        () -> isZero(timeout)
                                ? semaphore.tryAcquire(session, count, attempt)
                                : timeout.map(it -> semaphore.acquire(session, count, attempt, it))
                                        .orElseGet(() -> semaphore.acquire(session, count, attempt)));
            }
            case DEMAND_NOT_SET -> throw CoordinationRequests.noDemand(request);
        };
    }

    private static boolean isZero(Optional<Duration> timeout) {
        return timeout.filter(Duration::isZero).isPresent();
    }

    private static WaitingCall.Wait<AcquireResponse> mayAcquire(
            CallContext context, AcquireRequest request, Supplier<Claim<Acquisition>> recipe) {
        return mayEnter(context, request.getName(), request.getSession(), recipe, CoordinationService::acquired);
    }

    /**
     * It does not wait, so there is nothing to cancel; a client that disconnects early does not know whether it holds
     * the lock.
     */
    private static WaitingCall.Wait<AcquireResponse> tryExclusive(
            CallContext context, AcquireRequest request, FencedLock lock) {
        CompletableFuture<AcquireResponse> response = context.may(
                        Action.READ_WRITE, keys(request.getName()), request.getSession())
                .thenCompose(_ -> lock.tryAcquire(request.getSession()))
                .thenApply(outcome -> acquired(EtcdErrors.done(outcome).value()));
        return new WaitingCall.Wait<>(response, () -> {});
    }

    private static AcquireResponse acquired(Acquisition acquisition) {
        return switch (acquisition) {
            case Acquisition.Held held ->
                AcquireResponse.newBuilder().setHold(hold(held.hold())).build();
            case Acquisition.GivenUp() -> AcquireResponse.getDefaultInstance();
            case Acquisition.SessionEnded() -> throw EtcdErrors.because(SESSION_ENDED);
        };
    }

    /** Any caller that knows the key and may delete it can release it. */
    private CompletableFuture<ReleaseResponse> release(CallContext context, ReleaseRequest request) {
        meridian.coordination.Hold hold = hold(request.getHold());
        FencedLock lock = coordination.lock(hold.key());
        return may(
                        context,
                        Action.READ_WRITE,
                        KeyRange.single(hold.key()),
                        () -> request.getHold().hasShared() ? lock.release(hold) : lock.releaseAll(hold))
                .thenApply(released ->
                        ReleaseResponse.newBuilder().setReleased(released).build());
    }

    private CompletableFuture<SetPermitsResponse> setPermits(CallContext context, SetPermitsRequest request) {
        Semaphore semaphore = coordination.semaphore(name(request.getName()));
        int permits = positive("permits", request.getPermits());
        return may(
                        context,
                        Action.READ_WRITE,
                        keys(request.getName()),
                        () -> request.getOnlyIfAbsent()
                                ? semaphore.setPermitsIfAbsent(permits)
                                : semaphore.setPermits(permits))
                .thenApply(set -> SetPermitsResponse.newBuilder().setSet(set).build());
    }

    private CompletableFuture<GetPermitsResponse> getPermits(CallContext context, GetPermitsRequest request) {
        Semaphore semaphore = coordination.semaphore(name(request.getName()));
        return may(context, Action.READ, keys(request.getName()), semaphore::permits)
                .thenApply(found -> GetPermitsResponse.newBuilder()
                        .setPermits(found.permits())
                        .setAvailable(found.available())
                        .build());
    }

    private CompletableFuture<AcquireResponse> drainPermits(CallContext context, DrainPermitsRequest request) {
        Semaphore semaphore = coordination.semaphore(name(request.getName()));
        long session = session(request.getSession());
        return context.may(Action.READ_WRITE, keys(request.getName()), session)
                .thenCompose(_ -> semaphore.drain(session))
                .thenApply(outcome -> acquired(EtcdErrors.done(outcome).value()));
    }

    private CompletableFuture<SetLatchResponse> setLatch(CallContext context, SetLatchRequest request) {
        Latch latch = coordination.latch(name(request.getName()));
        int count = positive("count", request.getCount());
        return may(context, Action.READ_WRITE, keys(request.getName()), () -> latch.set(count))
                .thenApply(set -> SetLatchResponse.newBuilder().setSet(set).build());
    }

    private CompletableFuture<LatchResponse> countDownLatch(CallContext context, CountDownLatchRequest request) {
        Latch latch = coordination.latch(name(request.getName()));
        return may(context, Action.READ_WRITE, keys(request.getName()), latch::countDown)
                .thenApply(CoordinationService::count);
    }

    private CompletableFuture<LatchResponse> getLatch(CallContext context, GetLatchRequest request) {
        Latch latch = coordination.latch(name(request.getName()));
        return may(context, Action.READ, keys(request.getName()), latch::get).thenApply(CoordinationService::count);
    }

    private static LatchResponse count(int count) {
        return LatchResponse.newBuilder().setCount(count).build();
    }

    private WaitingCall.Wait<AwaitLatchResponse> awaitLatch(CallContext context, AwaitLatchRequest request) {
        Latch latch = coordination.latch(name(request.getName()));
        Optional<Duration> timeout = timeout(request.hasPatienceMillis(), request.getPatienceMillis());
        return Contenders.waiting(
                context.may(Action.READ, keys(request.getName()))
                        .thenApply(_ -> timeout.map(latch::await).orElseGet(latch::await)),
                open -> AwaitLatchResponse.newBuilder().setOpen(open.value()).build());
    }

    private WaitingCall.Wait<AwaitBarrierResponse> awaitBarrier(CallContext context, AwaitBarrierRequest request) {
        Barrier barrier = coordination.barrier(name(request.getName()));
        long session = session(request.getSession());
        int parties = positive("parties", request.getParties());
        Optional<Duration> timeout = timeout(request.hasPatienceMillis(), request.getPatienceMillis());
        return mayEnter(
                context,
                request.getName(),
                session,
                () -> isZero(timeout)
                        ? barrier.tryPass(session, parties)
                        : timeout.map(it -> barrier.await(session, parties, it))
                                .orElseGet(() -> barrier.await(session, parties)),
                CoordinationService::passed);
    }

    private static AwaitBarrierResponse passed(BarrierResult passage) {
        return switch (passage) {
            case BarrierResult.Passed(int arrival) ->
                AwaitBarrierResponse.newBuilder()
                        .setPassed(true)
                        .setArrival(arrival)
                        .build();
            case BarrierResult.GivenUp() -> AwaitBarrierResponse.getDefaultInstance();
            case BarrierResult.SessionEnded() -> throw EtcdErrors.because(SESSION_ENDED);
        };
    }

    private CompletableFuture<ChangeNumberResponse> changeNumber(CallContext context, ChangeNumberRequest request) {
        SharedLong number = coordination.number(name(request.getName()));
        KeyRange key = KeyRange.single(ByteStrings.toBytes(request.getName()));
        return switch (request.getChangeCase()) {
            case CHANGE_NOT_SET ->
                may(context, Action.READ, key, number::get).thenApply(it -> changed(new SharedLong.Change(it, it)));
            case SET ->
                may(context, Action.READ_WRITE, key, () -> number.set(request.getSet()))
                        .thenApply(CoordinationService::changed);
            case ADD ->
                may(context, Action.READ_WRITE, key, () -> number.add(request.getAdd()))
                        .thenApply(CoordinationService::changed);
            case COMPARE_AND_SET -> {
                ChangeNumberRequest.CompareAndSet change = request.getCompareAndSet();
                yield may(
                                context,
                                Action.READ_WRITE,
                                key,
                                () -> number.compareAndSet(change.getExpected(), change.getUpdate()))
                        .thenApply(CoordinationService::changed);
            }
        };
    }

    private static ChangeNumberResponse changed(SharedLong.Change change) {
        return ChangeNumberResponse.newBuilder()
                .setBefore(change.before())
                .setAfter(change.after())
                .build();
    }

    private CompletableFuture<ChangeReferenceResponse> changeReference(
            CallContext context, ChangeReferenceRequest request) {
        SharedReference reference = coordination.reference(name(request.getName()));
        KeyRange key = KeyRange.single(ByteStrings.toBytes(request.getName()));
        return switch (request.getChangeCase()) {
            case CHANGE_NOT_SET ->
                may(context, Action.READ, key, reference::get)
                        .thenApply(it -> changed(new SharedReference.Change(it, it)));
            case SET ->
                may(context, Action.READ_WRITE, key, () -> reference.set(value(request.getSet())))
                        .thenApply(CoordinationService::changed);
            case COMPARE_AND_SET -> {
                ChangeReferenceRequest.CompareAndSet change = request.getCompareAndSet();
                yield may(
                                context,
                                Action.READ_WRITE,
                                key,
                                () -> reference.compareAndSet(value(change.getExpected()), value(change.getUpdate())))
                        .thenApply(CoordinationService::changed);
            }
        };
    }

    private static ChangeReferenceResponse changed(SharedReference.Change change) {
        return ChangeReferenceResponse.newBuilder()
                .setBefore(value(change.before()))
                .setAfter(value(change.after()))
                .build();
    }
}
