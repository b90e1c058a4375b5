package meridian.client.internal;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import meridian.client.SessionLostException;
import org.jspecify.annotations.Nullable;

/** A one-shot loss event and its listeners. */
public final class LossSignal {
    private final Executor executor;
    private final List<Consumer<SessionLostException>> listeners = new ArrayList<>();
    private @Nullable SessionLostException reason;

    public LossSignal(Executor executor) {
        this.executor = executor;
    }

    public synchronized Optional<SessionLostException> reason() {
        return Optional.ofNullable(reason);
    }

    public synchronized boolean hasHappened() {
        return reason != null;
    }

    /** Records the loss without notifying the listeners yet. Returns false if it was already recorded. */
    public synchronized boolean happen(SessionLostException why) {
        if (reason != null) {
            return false;
        }
        reason = why;
        return true;
    }

    /** Calls each listener on its own thread, so that none delays the others. */
    public void report() {
        reason().ifPresent(why -> takeListeners().forEach(listener -> report(listener, why)));
    }

    private synchronized List<Consumer<SessionLostException>> takeListeners() {
        List<Consumer<SessionLostException>> taken = List.copyOf(listeners);
        listeners.clear();
        return taken;
    }

    private void report(Consumer<SessionLostException> listener, SessionLostException why) {
        executor.execute(() -> listener.accept(why));
    }

    /** Registers a listener, which is called at once if the loss has happened already. */
    public void onHappening(Consumer<SessionLostException> listener) {
        Optional<SessionLostException> known;
        synchronized (this) {
            known = reason();
            if (known.isEmpty()) {
                listeners.add(listener);
            }
        }
        known.ifPresent(why -> report(listener, why));
    }

    public synchronized void forget(Consumer<SessionLostException> listener) {
        listeners.remove(listener);
    }
}
