package meridian.testkit;

import java.util.ArrayList;
import java.util.List;
import meridian.base.Invariant;

/**
 * A history of client invocations and responses. Any thread may record.
 *
 * @param <I> the request type
 * @param <O> the response type
 */
public final class History<I, O> {
    private final List<Call<I, O>> calls = new ArrayList<>();
    private long moment;

    /** Records an invocation. */
    public synchronized Call<I, O> invoke(String client, I input) {
        Call<I, O> call = new Call<>(this, client, input, moment++);
        calls.add(call);
        return call;
    }

    /** All operations that happened or may have, by invocation time. Open calls count as unknown. */
    public List<Operation<I, O>> operations() {
        return operations(false);
    }

    /** As {@link #operations}, and also what certainly never happened. */
    public List<Operation<I, O>> everything() {
        return operations(true);
    }

    private synchronized List<Operation<I, O>> operations(boolean withNever) {
        List<Operation<I, O>> operations = new ArrayList<>();
        for (Call<I, O> call : calls) {
            if (withNever || !(call.ending instanceof Completion.Never)) {
                operations.add(new Operation<>(operations.size(), call.client, call.input, call.begin, call.ending));
            }
        }
        return List.copyOf(operations);
    }

    private synchronized void end(Call<I, O> call, Completion<O> ending) {
        Invariant.check(call.ending instanceof Completion.Unknown, "a call cannot end twice: %s", call.input);
        call.ending = ending;
    }

    private synchronized long now() {
        return moment++;
    }

    /** A pending call. */
    public static final class Call<I, O> {
        private final History<I, O> history;
        private final String client;
        private final I input;
        private final long begin;
        private Completion<O> ending = new Completion.Unknown<>();

        private Call(History<I, O> history, String client, I input, long begin) {
            this.history = history;
            this.client = client;
            this.input = input;
            this.begin = begin;
        }

        public void responded(O output) {
            history.end(this, new Completion.Responded<>(output, history.now()));
        }

        /** It is certain that it did not happen. */
        public void neverHappened() {
            history.end(this, new Completion.Never<>());
        }
    }

    /** How a call ended. */
    public sealed interface Completion<O> {
        record Responded<O>(O output, long moment) implements Completion<O> {}

        /** It may have happened, or may still: it never completes. */
        record Unknown<O>() implements Completion<O> {}

        record Never<O>() implements Completion<O> {}
    }

    /**
     * A call of a finished history.
     *
     * @param number its index in the list
     * @param begin its invocation time
     */
    public record Operation<I, O>(int number, String client, I input, long begin, Completion<O> ending) {
        /** Its response time, or infinity. */
        public long end() {
            return ending instanceof Completion.Responded<O> responded ? responded.moment() : Long.MAX_VALUE;
        }

        public boolean hasResponse() {
            return ending instanceof Completion.Responded<O>;
        }

        @Override
        public String toString() {
            return switch (ending) {
                case Completion.Responded<O>(O output, long moment) ->
                    client + " " + begin + ".." + moment + " " + input + " -> " + output;
                case Completion.Unknown<O> _ -> client + " " + begin + "..? " + input;
                case Completion.Never<O> _ -> client + " " + begin + "..never " + input;
            };
        }
    }
}
