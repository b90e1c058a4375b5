package meridian.testkit;

/**
 * The sequential specification of a system.
 *
 * @param <S> its state, immutable and comparable by equals
 * @param <I> the request type
 * @param <O> the response type
 */
public interface Model<S, I, O> {
    S initial();

    Next<S, O> next(S state, I input);

    record Next<S, O>(S state, O output) {}
}
