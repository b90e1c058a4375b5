package meridian.raft;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import meridian.base.Durations;
import meridian.base.Outcome;
import meridian.base.Outcome.Refusal;
import meridian.base.Ticker;
import meridian.base.Urgency;
import org.jspecify.annotations.Nullable;

/**
 * Batches all waiting commands. It is self-clocking: the next batch fills while one is in flight, so batches grow with
 * the load and a lone command never waits. A second batch is sent before the first completes only if it is large enough
 * for its own entry.
 *
 * <p>After a sizable batch completes, the next one lingers: its clients usually send their next commands immediately,
 * and one entry for all of them costs a fraction of two. It is sent when as many commands wait as a moment ago, and at
 * the latest after half the previous batch's latency.
 *
 * <p>{@link Urgency#WITH_OTHERS} commands do not form a batch by themselves for a while: they piggyback on the next
 * one.
 */
final class CommandBatcher {
    /** This many waiting commands justify their own entry. */
    private static final int WORTHWHILE_COMMANDS = 128;

    /** Minimum size of a completed batch for the next one to linger; fewer are not worth a timer. */
    private static final int LINGER_COMMANDS_MIN = 4;

    private final RaftConfig.Limits limits;
    private final long lingerNanosMax;
    private final long companyNanosMax;
    private final Ticker ticker;
    private final Timer timer;
    private final Sender sender;
    private final Durations batches = new Durations();

    /** Guards the fields below. Never held while a batch is sent or a future completed. */
    private final Object lock = new Object();

    private final ArrayDeque<PendingCommand> queue = new ArrayDeque<>();
    private long queuedBytes;
    private int inFlight;
    private boolean pipelines;
    private boolean spaced = true;
    private long lastBatchNanos;
    private boolean closed;

    /** Whether any queued command must not wait for others. */
    private boolean urgent;

    /** Whether a timer will end the wait for other commands. */
    private boolean companyTimed;

    /** This many commands end the linger; zero if the next batch does not linger. */
    private int lingerFor;

    private long lingers;

    CommandBatcher(RaftConfig.Limits limits, RaftConfig.Timeouts timeouts, Ticker ticker, Timer timer, Sender sender) {
        this.limits = limits;
        this.lingerNanosMax = timeouts.lingerMax().toNanos();
        this.companyNanosMax = timeouts.companyDelay().toNanos();
        this.ticker = ticker;
        this.timer = timer;
        this.sender = sender;
    }

    CompletableFuture<Outcome<Replicator.Applied>> add(PendingCommand waiting, Urgency urgency) {
        Outcome<Replicator.Applied> refused;
        synchronized (lock) {
            refused = enqueue(waiting, urgency);
        }
        if (refused == null) {
            drain();
        } else {
            waiting.outcome().complete(refused);
        }
        return waiting.outcome();
    }

    void addAll(List<PendingCommand> batch, Urgency urgency) {
        List<Outcome<Replicator.Applied>> refused = new ArrayList<>(batch.size());
        synchronized (lock) {
            batch.forEach(waiting -> refused.add(enqueue(waiting, urgency)));
        }
        for (int i = 0; i < batch.size(); i++) {
            if (refused.get(i) != null) {
                batch.get(i).outcome().complete(refused.get(i));
            }
        }
        drain();
    }

    private @Nullable Outcome<Replicator.Applied> enqueue(PendingCommand waiting, Urgency urgency) {
        int bytes = waiting.bytes();
        if (closed) {
            return Outcome.notApplied(Refusal.STOPPED, "this node is stopping");
        } else if (!limits.entryBytes().allows(bytes)) {
            return Outcome.notApplied(Refusal.TOO_LARGE, limits.entryBytes().exceeded(bytes));
        } else if (!limits.commandsWaiting().allows(queue.size() + 1)) {
            return Outcome.notApplied(
                    Refusal.OVERLOADED, limits.commandsWaiting().exceeded(queue.size() + 1));
        } else if (!limits.bytesWaiting().allows(queuedBytes + bytes)) {
            return Outcome.notApplied(Refusal.OVERLOADED, limits.bytesWaiting().exceeded(queuedBytes + bytes));
        }
        queue.add(waiting);
        queuedBytes += bytes;
        if (urgency == Urgency.AT_ONCE || companyNanosMax == 0) {
            urgent = true;
        } else if (!companyTimed) {
            companyTimed = true;
            timer.after(companyNanosMax, this::endCompany);
        }
        return null;
    }

    private void endCompany() {
        synchronized (lock) {
            companyTimed = false;
            urgent = !queue.isEmpty();
        }
        drain();
    }

    private void drain() {
        for (List<PendingCommand> batch = nextBatch(); !batch.isEmpty(); batch = nextBatch()) {
            int size = batch.size();
            long sent = ticker.nanos();
            sender.send(batch).whenComplete((ignored, failure) -> home(size, ticker.nanos() - sent));
        }
    }

    /**
     * Switches pipelining on or off. Between regions a batch is in flight for long without using resources. The next ones are then
     * pipelined at even intervals, instead of waiting for it.
     */
    void pipeline(boolean on) {
        synchronized (lock) {
            pipelines = on;
        }
    }

    private void endSpacing() {
        synchronized (lock) {
            spaced = true;
        }
        drain();
    }

    private void home(int size, long nanos) {
        batches.add(nanos);
        synchronized (lock) {
            inFlight--;
            lastBatchNanos = nanos;
            if (inFlight == 0 && size >= LINGER_COMMANDS_MIN) {
                linger(size, Math.min(nanos / 2, lingerNanosMax));
            }
        }
        drain();
    }

    private void linger(int responded, long nanos) {
        if (nanos > 0) {
            lingerFor = responded + queue.size();
            long linger = ++lingers;
            timer.after(nanos, () -> endLinger(linger));
        }
    }

    private void endLinger(long linger) {
        synchronized (lock) {
            if (linger == lingers) {
                lingerFor = 0;
            }
        }
        drain();
    }

    private List<PendingCommand> nextBatch() {
        synchronized (lock) {
            boolean due = (urgent && (inFlight == 0 || (pipelines && spaced)) && queue.size() >= lingerFor)
                    || queue.size() >= WORTHWHILE_COMMANDS;
            if (queue.isEmpty() || !due || !limits.entriesInFlight().allows(inFlight + 1)) {
                return List.of();
            }
            inFlight++;
            if (pipelines && spaced) {
                spaced = false;
                timer.after(lastBatchNanos / limits.entriesInFlight().max(), this::endSpacing);
            }
            lingerFor = 0;
            List<PendingCommand> batch = takeBatch();
            urgent = !queue.isEmpty();
            return batch;
        }
    }

    private List<PendingCommand> takeBatch() {
        List<PendingCommand> batch = new ArrayList<>();
        long bytes = 0;
        for (PendingCommand next = queue.peek(); next != null; next = queue.peek()) {
            bytes += next.bytes();
            if (!batch.isEmpty()
                    && (!limits.entryCommands().allows(batch.size() + 1)
                            || !limits.entryBytes().allows(bytes))) {
                break;
            }
            batch.add(queue.remove());
            queuedBytes -= next.bytes();
        }
        return batch;
    }

    /** Returns the times from sending a batch until all its commands have an outcome. */
    Durations batches() {
        return batches;
    }

    int waiting() {
        synchronized (lock) {
            return queue.size();
        }
    }

    /** Refuses queued and future commands. In-flight ones are completed by their sender. */
    void close() {
        List<PendingCommand> left;
        synchronized (lock) {
            closed = true;
            left = List.copyOf(queue);
            queue.clear();
        }
        left.forEach(
                waiting -> waiting.outcome().complete(Outcome.notApplied(Refusal.STOPPED, "this node is stopping")));
    }

    /** Sends a batch. The future completes when every command in it has its outcome. */
    @FunctionalInterface
    interface Sender {
        CompletableFuture<?> send(List<PendingCommand> batch);
    }
}
