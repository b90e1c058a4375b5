package meridian.testkit;

import java.util.Map;
import java.util.Set;

/** Bank invariant checker: every state that is read has the same total. */
public final class Bank {
    private final Set<String> accounts;
    private final long total;

    public Bank(Set<String> accounts, long total) {
        this.accounts = Set.copyOf(accounts);
        this.total = total;
    }

    /** Throws unless the atomically read balances are a valid state. */
    public void require(Map<String, Long> balances) {
        if (!balances.keySet().equals(accounts)) {
            throw new AssertionError("the accounts are " + accounts + " and not those of " + balances);
        }
        long sum = balances.values().stream().mapToLong(Long::longValue).sum();
        if (sum != total) {
            throw new AssertionError("there is " + total + " in the bank and not " + sum + " as in " + balances);
        }
        balances.forEach((account, balance) -> {
            if (balance < 0) {
                throw new AssertionError(account + " is overdrawn in " + balances);
            }
        });
    }
}
