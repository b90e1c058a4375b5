package meridian.base;

import java.util.Map;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Remembers a function's result for its last argument, by identity. */
public final class Memo<A, R> implements Supplier<R> {
    private final Supplier<A> argument;
    private final Function<A, R> function;
    private volatile Map.@Nullable Entry<A, R> last;

    public Memo(Supplier<A> argument, Function<A, R> function) {
        this.argument = argument;
        this.function = function;
    }

    @Override
    @SuppressWarnings("ReferenceEquality") // Comparing the content would cost as much as the function.
    public R get() {
        A current = argument.get();
        Map.Entry<A, R> known = last;
        if (known == null || known.getKey() != current) {
            known = Map.entry(current, function.apply(current));
            last = known;
        }
        return known.getValue();
    }
}
