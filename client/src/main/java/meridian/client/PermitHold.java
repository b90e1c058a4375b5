package meridian.client;

import meridian.client.internal.ReentrantHold;

/** Permits of a {@link SharedSemaphore}, which are released together. */
public final class PermitHold extends Hold {
    private final int permits;

    PermitHold(ReentrantHold holding, int permits) {
        super(holding);
        this.permits = permits;
    }

    /** Returns the number of permits. */
    public int permits() {
        return permits;
    }
}
