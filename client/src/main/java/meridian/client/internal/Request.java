package meridian.client.internal;

import io.grpc.ClientInterceptor;
import io.grpc.MethodDescriptor;
import java.util.List;
import java.util.function.Function;

/**
 * What is asked, and what is made of the answer.
 *
 * @param waits does the answer come only when somebody else does something?
 * @param fresh must it see all that happened before it? Then a node that hears no leader is of no use.
 * @param limited does it count among the calls that may be under way?
 */
public record Request<Q, R, T>(
        MethodDescriptor<Q, R> method,
        Q message,
        Idempotency effect,
        boolean waits,
        boolean fresh,
        boolean limited,
        Function<R, T> answer,
        List<ClientInterceptor> interceptors) {
    public static <Q, R, T> Request<Q, R, T> of(
            MethodDescriptor<Q, R> method, Q message, Idempotency effect, Function<R, T> answer) {
        return new Request<>(method, message, effect, false, true, true, answer, List.of());
    }

    public Request<Q, R, T> waiting() {
        return new Request<>(method, message, effect, true, fresh, limited, answer, interceptors);
    }

    public Request<Q, R, T> notFresh() {
        return new Request<>(method, message, effect, waits, false, limited, answer, interceptors);
    }

    /** For what keeps or gives back something that is held, and for logins: without it others could not go on. */
    public Request<Q, R, T> unlimited() {
        return new Request<>(method, message, effect, waits, fresh, false, answer, interceptors);
    }

    /** Each attempt goes through these. */
    public Request<Q, R, T> through(List<ClientInterceptor> those) {
        return new Request<>(method, message, effect, waits, fresh, limited, answer, those);
    }

    /** For messages. */
    String name() {
        return method.getBareMethodName() == null ? method.getFullMethodName() : method.getBareMethodName();
    }
}
