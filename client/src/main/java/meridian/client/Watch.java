package meridian.client;

import io.etcd.jetcd.api.Event;
import io.etcd.jetcd.api.WatchCreateRequest;
import io.etcd.jetcd.api.WatchGrpc;
import io.etcd.jetcd.api.WatchRequest;
import io.etcd.jetcd.api.WatchResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import meridian.client.internal.Calls;
import meridian.client.internal.Deadline;
import meridian.client.internal.Resumption;
import meridian.client.internal.Tasks;

/**
 * A watch on some keys from one revision on: delivers all changes, in order, and once. When its node fails it resumes
 * on another one, after the last delivered revision.
 *
 * <p>It is read by calling {@link #next}, by one thread at a time. A reader may be slow: the client buffers {@code
 * watchBatchesMax} messages, and the cluster rereads the rest from its history.
 */
public final class Watch implements AutoCloseable {
    private final KeyRange range;
    private final Resumption<WatchRequest, WatchResponse> stream;

    /** Held by the reading thread. */
    private final ReentrantLock reading = new ReentrantLock();

    private long next;

    /** @param from the first revision of interest */
    public Watch(Calls calls, KeyRange range, long from) {
        this.range = range;
        this.next = from;
        this.stream = new Resumption<>(calls, WatchGrpc.getWatchMethod(), this::request);
    }

    private WatchRequest request() {
        return WatchRequest.newBuilder()
                .setCreateRequest(WatchCreateRequest.newBuilder()
                        .setKey(range.start())
                        .setRangeEnd(range.end())
                        .setStartRevision(next)
                        .setProgressNotify(true))
                .build();
    }

    /** Waits for the next signal. */
    public WatchSignal next() throws InterruptedException {
        return next(Deadline.none())
                .orElseThrow(() -> new IllegalStateException("the watch on " + range + " is closed"));
    }

    /** Waits for the next signal like {@link #next()}. The result is empty if the timeout expires first. */
    public Optional<WatchSignal> next(Duration timeout) throws InterruptedException {
        return next(Deadline.in(timeout));
    }

    /** Waits for the next signal. The result is empty on timeout, or if the watch was closed. */
    Optional<WatchSignal> next(Deadline deadline) throws InterruptedException {
        reading.lockInterruptibly();
        try {
            Optional<WatchSignal> signal = Optional.empty();
            while (signal.isEmpty()) {
                Optional<WatchResponse> response = stream.next(deadline);
                if (response.isEmpty()) {
                    return Optional.empty();
                }
                signal = signal(response.get(), deadline);
            }
            return signal;
        } finally {
            reading.unlock();
        }
    }

    private Optional<WatchSignal> signal(WatchResponse response, Deadline deadline) throws InterruptedException {
        if (response.getCompactRevision() > 0) {
            stream.close();
            return Optional.of(new WatchSignal.Compacted(response.getCompactRevision()));
        }
        if (response.getCanceled()) {
            stream.refused(response.getCancelReason(), deadline);
            return Optional.empty();
        }
        if (response.getEventsCount() > 0) {
            return changes(response);
        }
        if (!response.getCreated()) {
            // No events up to here, so a resumed watch can start after it.
            next = Math.max(next, response.getHeader().getRevision() + 1);
        }
        return Optional.empty();
    }

    private Optional<WatchSignal> changes(WatchResponse response) {
        List<Change> changes = new ArrayList<>(response.getEventsCount());
        for (Event event : response.getEventsList()) {
            if (event.getKv().getModRevision() >= next) {
                changes.add(change(event));
            }
        }
        if (changes.isEmpty()) {
            return Optional.empty();
        }
        long last = changes.getLast().revision();
        next = last + 1;
        return Optional.of(new WatchSignal.Changes(changes, last));
    }

    private static Change change(Event event) {
        KeyValue entry = KeyValue.of(event.getKv());
        return event.getType() == Event.EventType.DELETE
                ? new Change.Delete(entry.key(), entry.modRevision())
                : new Change.Put(entry);
    }

    /** Passes all signals to the listener, until the watch is closed or has ended. */
    public void tell(Consumer<WatchSignal> listener) {
        Tasks.notifyEach(() -> next(Deadline.none()), listener, this::close);
    }

    /** Closes it. A thread that waits in {@link #next} gets an {@link IllegalStateException}. */
    @Override
    public void close() {
        stream.close();
    }
}
