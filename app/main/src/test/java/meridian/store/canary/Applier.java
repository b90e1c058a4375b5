package meridian.store.canary;

import meridian.base.Ticker;

/** A canary that reads the clock while applying. */
public final class Applier {
    private Applier() {}

    static long apply(Ticker ticker) {
        return ticker.nanos();
    }
}
