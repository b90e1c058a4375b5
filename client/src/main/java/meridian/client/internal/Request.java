package meridian.client.internal;

import io.grpc.ClientInterceptor;
import io.grpc.MethodDescriptor;
import java.util.List;
import java.util.function.Function;

/**
 * A request and its response mapping.
 *
 * @param waits whether the response waits for another client's action
 * @param fresh whether it must see all earlier writes, so that a node without a leader is useless
 * @param limited whether it counts against the in-flight limit
 */
public record Request<Q, R, T>(
        MethodDescriptor<Q, R> method,
        Q message,
        Idempotency effect,
        boolean waits,
        boolean fresh,
        boolean limited,
        Function<R, T> response,
        List<ClientInterceptor> interceptors) {
    public static <Q, R, T> Request<Q, R, T> of(
            MethodDescriptor<Q, R> method, Q message, Idempotency effect, Function<R, T> response) {
        return new Request<>(method, message, effect, false, true, true, response, List.of());
    }

    public Request<Q, R, T> waiting() {
        return new Request<>(method, message, effect, true, fresh, limited, response, interceptors);
    }

    public Request<Q, R, T> notFresh() {
        return new Request<>(method, message, effect, waits, false, limited, response, interceptors);
    }

    /**
     * Exempts the request from the limit on calls in flight. This is for renewals, releases and logins, without which
     * other calls could not continue.
     */
    public Request<Q, R, T> unlimited() {
        return new Request<>(method, message, effect, waits, fresh, false, response, interceptors);
    }

    /** Each attempt goes through these. */
    public Request<Q, R, T> through(List<ClientInterceptor> those) {
        return new Request<>(method, message, effect, waits, fresh, limited, response, those);
    }

    /** Returns the method's name for error messages. */
    String name() {
        return method.getBareMethodName() == null ? method.getFullMethodName() : method.getBareMethodName();
    }
}
