package meridian.client.internal;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import meridian.client.Change;
import meridian.client.KeyRange;
import meridian.client.KeyValue;
import meridian.client.KeyValues;
import meridian.client.Listing;
import meridian.client.ReadOptions;
import meridian.client.SessionLostException;
import meridian.client.Watch;
import meridian.client.WatchSignal;
import org.jspecify.annotations.Nullable;

/** A reentrant hold, from its acquisition until it is released or lost. */
public final class ReentrantHold {
    private final Ticket ticket;
    private final Release ending;
    private final @Nullable Thread owner;
    private final Calls calls;
    private final LossSignal loss;
    private final Consumer<SessionLostException> sessionLost = this::lose;

    /** Guards the fields below. */
    private final ReentrantLock lock = new ReentrantLock();

    private int levels = 1;
    private boolean released;
    private @Nullable Watch follower;

    /** Callbacks at its end, each called at most once. */
    public interface Release {
        /** Releases it. True if it was held until now. */
        boolean release(ReentrantHold holding);

        void lost(ReentrantHold holding);

        /** The owner has released a hold that it did not know was lost. */
        void noticed(ReentrantHold holding);
    }

    /** @param owner the thread that may reenter it; null if it is not reentrant */
    public ReentrantHold(Calls calls, Ticket ticket, @Nullable Thread owner, Release ending) {
        this.calls = calls;
        this.ticket = ticket;
        this.owner = owner;
        this.ending = ending;
        this.loss = new LossSignal(calls.executor());
    }

    /** Call once, after the ending's owner has registered the hold. */
    public void begin() {
        ticket.session().onLost(sessionLost);
        if (ticket.doubtful()) {
            follow();
        }
    }

    public Ticket ticket() {
        return ticket;
    }

    Optional<Thread> owner() {
        return Optional.ofNullable(owner);
    }

    boolean isOwnedBy(Thread thread) {
        return thread.equals(owner);
    }

    public boolean isHeld() {
        return !isOver() && ticket.session().isAlive();
    }

    private boolean isOver() {
        lock.lock();
        try {
            return released || loss.hasHappened();
        } finally {
            lock.unlock();
        }
    }

    public SessionLostException loss() {
        return loss.reason()
                .map(SessionLostException::again)
                .orElseGet(() -> new SessionLostException(
                        "what the key " + ticket.key() + " stood for is not held any more", null));
    }

    public void takeAgain() {
        ticket.session().requireAlive();
        lock.lock();
        try {
            if (loss.hasHappened()) {
                throw loss();
            }
            levels++;
        } finally {
            lock.unlock();
        }
    }

    /** Releases one level, and the resource with the last one. True if it was held until now. */
    public boolean giveBack() {
        boolean held;
        lock.lock();
        try {
            if (--levels > 0) {
                return !loss.hasHappened() && !released;
            }
            held = !loss.hasHappened();
            released = held;
        } finally {
            lock.unlock();
        }
        stopFollowing();
        ticket.session().forget(sessionLost);
        if (!held) {
            ending.noticed(this);
            return false;
        }
        return ending.release(this);
    }

    private void lose(SessionLostException reason) {
        lock.lock();
        try {
            if (released || !loss.happen(reason)) {
                return;
            }
        } finally {
            lock.unlock();
        }
        stopFollowing();
        ending.lost(this);
        loss.report();
    }

    public void onLost(Consumer<SessionLostException> listener) {
        loss.onHappening(listener);
        follow();
    }

    /** Watches the key from its creation, so that no change is missed. */
    private void follow() {
        lock.lock();
        try {
            if (follower == null) {
                follow(ticket.fence().number() + 1);
            }
        } finally {
            lock.unlock();
        }
    }

    private void follow(long revision) {
        lock.lock();
        try {
            if (!isOver()) {
                Watch watch = new Watch(calls, KeyRange.key(ticket.key()), revision);
                follower = watch;
                calls.executor().execute(() -> watch.tell(this::receive));
            }
        } finally {
            lock.unlock();
        }
    }

    private void receive(WatchSignal signal) {
        switch (signal) {
            case WatchSignal.Changes(List<Change> changes, long revision) -> {
                if (changes.stream().anyMatch(Change.Delete.class::isInstance)) {
                    loseKey();
                }
            }
            // The history before the compaction is gone, but the key's existence is enough to decide.
            case WatchSignal.Compacted(long revision) -> {
                Listing now = ticket.session().whileAlive(keyNow()).now();
                if (now.entries().stream().anyMatch(this::isMine)) {
                    follow(now.revision() + 1);
                } else {
                    loseKey();
                }
            }
        }
    }

    private PendingCall<?, ?, Listing> keyNow() {
        return new KeyValues(calls).listing(KeyRange.key(ticket.key()), ReadOptions.DEFAULT, Deadline.none());
    }

    private boolean isMine(KeyValue entry) {
        return entry.createRevision() == ticket.fence().number();
    }

    private void loseKey() {
        lose(new SessionLostException(
                "what was held by the key " + ticket.key() + " is lost: the key was removed", null));
    }

    private void stopFollowing() {
        Watch watch;
        lock.lock();
        try {
            watch = follower;
        } finally {
            lock.unlock();
        }
        if (watch != null) {
            watch.close();
        }
    }
}
