package meridian.bench;

import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** Completes an operation when its gRPC call completes. */
public final class CallObserver<T> implements StreamObserver<T> {
    private final Completion completion;
    private final Function<T, Optional<String>> check;
    private Optional<String> problem = Optional.empty();

    /** Accepts every successful response. */
    public CallObserver(Completion completion) {
        this(completion, _ -> Optional.empty());
    }

    /** @param check returns what is wrong with a successful response, if anything */
    public CallObserver(Completion completion, Function<T, Optional<String>> check) {
        this.completion = completion;
        this.check = check;
    }

    @Override
    public void onNext(T message) {
        problem = check.apply(message);
    }

    @Override
    public void onError(Throwable failure) {
        completion.failed(reason(failure));
    }

    @Override
    public void onCompleted() {
        problem.ifPresentOrElse(completion::failed, completion::succeeded);
    }

    /** The same for the future of a client library. */
    public static void report(Completion completion, CompletableFuture<?> response) {
        response.whenComplete((_, failure) -> {
            if (failure == null) {
                completion.succeeded();
            } else {
                completion.failed(reason(failure));
            }
        });
    }

    /** The status of a failed gRPC call; for other failures, the root cause. */
    public static String reason(Throwable failure) {
        Status status = Status.fromThrowable(failure);
        String description = status.getDescription();
        if (description != null) {
            return status.getCode() + ": " + description;
        }
        return status.getCode() == Status.Code.UNKNOWN
                ? firstCause(failure).toString()
                : status.getCode().name();
    }

    private static Throwable firstCause(Throwable failure) {
        Throwable cause = failure.getCause();
        return cause == null ? failure : firstCause(cause);
    }
}
