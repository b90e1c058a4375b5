package meridian.coordination;

import meridian.store.Transaction;

/** A waiter's progress in a queue. */
sealed interface QueueProgress {
    /** @param order its index among those whose turn came together */
    record Now(int order) implements QueueProgress {}

    /** Its turn comes once this transaction is applied. Any node may apply it; it is idempotent. */
    record Soon(Transaction opening) implements QueueProgress {}

    record Later() implements QueueProgress {}
}
