package meridian.client;

import java.util.function.Consumer;
import meridian.client.internal.ReentrantHold;

/**
 * A held lock. Each call of {@code lock()} has its own hold; reentrant holds of one thread have the same fence, and the
 * lock is released when all of them are closed.
 */
public final class LockHold extends Hold {
    private final Consumer<LockHold> gone;

    LockHold(ReentrantHold holding) {
        this(holding, hold -> {});
    }

    /** @param gone called when it is closed */
    LockHold(ReentrantHold holding, Consumer<LockHold> gone) {
        super(holding);
        this.gone = gone;
    }

    @Override
    void closing() {
        gone.accept(this);
    }
}
