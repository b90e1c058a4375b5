package meridian.api;

import static meridian.server.Refusal.Code.BUSY;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import meridian.base.AddressBlock;
import meridian.server.Refusal;
import meridian.server.RequestMemory;
import meridian.server.Tasks;

/**
 * Limits the calls of the {@link Api} that run at a time, by number and by memory. A call is charged for its request when it begins,
 * and then for what it reports to {@link RequestMemory}. One user cannot use up the pool of all
 * users. Root has a pool of its own, in which one operation cannot use up the share of the others: without access control, every client
 * is root.
 */
final class CallQuotas {
    private static final int CALLS_MAX = 256;

    /** One user, or one of root's operations, may use this part of a pool. */
    private static final int SHARES = 4;

    private final long bytesMax;
    private final Pool users = new Pool();
    private final Pool root = new Pool();
    private final Pool unauthenticated = new Pool();

    /** @param bytesMax the memory of each pool */
    CallQuotas(long bytesMax) {
        this.bytesMax = bytesMax;
    }

    /** Runs a user's call on a thread of its own. It fails with a {@link Refusal} if the user's share or the pool is used up. */
    <T> CompletableFuture<T> runForUser(String user, int bodyBytes, Callable<T> call) {
        return users.run(
                user, bodyBytes, call, "You have too many requests in progress on this node: wait for some to end.");
    }

    /** Runs a call of root, which counts against the share of its operation. */
    <T> CompletableFuture<T> runForRoot(String operation, int bodyBytes, Callable<T> call) {
        return root.run(
                operation, bodyBytes, call, "Too many such requests are in progress on this node: try again later.");
    }

    /** Runs a call that needs no login. These have a third pool, in which each address has a share. */
    <T> CompletableFuture<T> runForAddress(String address, int bodyBytes, Callable<T> call) {
        return unauthenticated.run(
                AddressBlock.of(address).toString(),
                bodyBytes,
                call,
                "Too many logins from your address are in progress: try again later.");
    }

    private record Usage(int calls, long bytes) {
        static final Usage NONE = new Usage(0, 0);

        Usage plus(int moreCalls, long moreBytes) {
            return new Usage(calls + moreCalls, bytes + moreBytes);
        }

        /** A single call is admitted whatever its size, so that a small heap does not make it impossible. */
        boolean exceeds(int callsMax, long bytesMax) {
            return calls > callsMax || (calls > 1 && bytes > bytesMax);
        }
    }

    private final class Pool {
        private final Map<String, Usage> shares = new HashMap<>();
        private final Set<String> overdrawn = new HashSet<>();
        private Usage total = Usage.NONE;

        <T> CompletableFuture<T> run(String key, int bodyBytes, Callable<T> work, String refusal) {
            Call call = new Call(key, RequestBody.memoryOf(bodyBytes), refusal);
            try {
                admit(key, call.requestBytes, refusal);
            } catch (Refusal e) {
                return CompletableFuture.failedFuture(e);
            }
            return Tasks.supply(() -> RequestMemory.chargingTo(call::charge, work))
                    .whenComplete((_, _) -> call.end());
        }

        /**
         * One call of a share may overdraw it, so that a large result is slow to get in parallel, but never impossible. That call is charged
         * no further, and so leaves the share to small calls.
         */
        private final class Call {
            private final String key;
            private final long requestBytes;
            private final String refusal;
            private long workBytes;
            private boolean overdraws;

            Call(String key, long requestBytes, String refusal) {
                this.key = key;
                this.requestBytes = requestBytes;
                this.refusal = refusal;
            }

            void charge(long bytes) {
                synchronized (Pool.this) {
                    if (overdraws) {
                        return;
                    }
                    long ofShare = shares.getOrDefault(key, Usage.NONE).bytes;
                    if (ofShare + bytes <= bytesMax / SHARES && total.bytes + bytes <= bytesMax) {
                        add(key, 0, bytes);
                        workBytes += bytes;
                    } else if (overdrawn.size() < SHARES && overdrawn.add(key)) {
                        overdraws = true;
                        add(key, 0, -workBytes);
                        workBytes = 0;
                    } else {
                        throw new Refusal(BUSY, refusal);
                    }
                }
            }

            void end() {
                synchronized (Pool.this) {
                    add(key, -1, -requestBytes - workBytes);
                    if (overdraws) {
                        overdrawn.remove(key);
                    }
                }
            }
        }

        private synchronized void admit(String key, long bytes, String refusal) {
            if (shares.getOrDefault(key, Usage.NONE).plus(1, bytes).exceeds(CALLS_MAX / SHARES, bytesMax / SHARES)) {
                throw new Refusal(BUSY, refusal);
            }
            if (total.plus(1, bytes).exceeds(CALLS_MAX, bytesMax)) {
                throw new Refusal(BUSY, "The node is busy: try again, or another node.");
            }
            add(key, 1, bytes);
        }

        private synchronized void add(String key, int calls, long bytes) {
            total = total.plus(calls, bytes);
            shares.put(key, shares.getOrDefault(key, Usage.NONE).plus(calls, bytes));
            shares.remove(key, Usage.NONE);
        }
    }
}
