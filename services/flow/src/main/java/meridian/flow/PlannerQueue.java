package meridian.flow;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import meridian.base.Machine;
import meridian.server.Refusal;

/** Each check and preview is a process, so a node runs one at a time. Root waits ahead of other users, and no user can fill the queue. */
final class PlannerQueue {
    private static final int PLACES = 9;
    private static final int PLACES_PER_USER = 3;
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final String BUSY = "The node is busy checking other pipelines; try again.";

    /** The first one is running. */
    private final List<Turn> turns = new ArrayList<>();

    final class Turn implements AutoCloseable {
        private final String user;
        private final boolean isRoot;

        private Turn(String user, boolean isRoot) {
            this.user = user;
            this.isRoot = isRoot;
        }

        boolean isDue() {
            synchronized (turns) {
                return turns.indexOf(this) == 0;
            }
        }

        /** @throws Refusal if the turns before it take too long */
        void await() throws InterruptedException {
            long start = Machine.ticker().nanos();
            synchronized (turns) {
                while (!isDue()) {
                    Duration left = TIMEOUT.minus(Machine.ticker().since(start));
                    Refusal.unless(left.isPositive(), Refusal.Code.BUSY, BUSY);
                    TimeUnit.NANOSECONDS.timedWait(turns, left.toNanos());
                }
            }
        }

        @Override
        public void close() {
            synchronized (turns) {
                turns.remove(this);
                turns.notifyAll();
            }
        }
    }

    /** @throws Refusal if the user has no place left */
    Turn join(String user, boolean isRoot) {
        synchronized (turns) {
            Refusal.unless(
                    turns.stream().filter(each -> each.isRoot == isRoot).count() < PLACES, Refusal.Code.BUSY, BUSY);
            Refusal.unless(
                    isRoot
                            || turns.stream()
                                            .filter(each -> each.user.equals(user))
                                            .count()
                                    < PLACES_PER_USER,
                    Refusal.Code.BUSY,
                    "You have too many checks of pipelines in progress on this node: wait for some to end.");
            int place = turns.size();
            while (isRoot && place > 1 && !turns.get(place - 1).isRoot) {
                place--;
            }
            turns.add(place, new Turn(user, isRoot));
            return turns.get(place);
        }
    }
}
