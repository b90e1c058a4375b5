package meridian.server;

import java.util.concurrent.Callable;
import java.util.function.LongConsumer;

/**
 * Charges memory to the request that the current thread serves. Code whose use of memory does not follow from the size
 * of a request reports it here, without knowing who has called it. Outside a request this does nothing.
 */
public final class RequestMemory {
    private static final ScopedValue<LongConsumer> ACCOUNT = ScopedValue.newInstance();

    private RequestMemory() {}

    /** Runs a request on this thread, and passes its charges to the account. */
    public static <T> T chargingTo(LongConsumer account, Callable<T> request) throws Exception {
        return ScopedValue.where(ACCOUNT, account).call(request::call);
    }

    /**
     * Reports memory that the request may keep until it ends.
     *
     * @throws Refusal if its caller has used up its share
     */
    public static void charge(long bytes) {
        if (ACCOUNT.isBound()) {
            ACCOUNT.get().accept(bytes);
        }
    }
}
