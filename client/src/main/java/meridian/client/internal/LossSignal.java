package meridian.client.internal;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import meridian.client.SessionLostException;
import org.jspecify.annotations.Nullable;

/** That something was lost, which happens once or never, and those who want to hear of it. */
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

    /** False if it has happened before. Nobody is told yet. */
    public synchronized boolean happen(SessionLostException why) {
        if (reason != null) {
            return false;
        }
        reason = why;
        return true;
    }

    /** Each listener on a thread of its own, so that none keeps the others waiting. */
    public void tell() {
        reason().ifPresent(why -> takeListeners().forEach(listener -> tell(listener, why)));
    }

    private synchronized List<Consumer<SessionLostException>> takeListeners() {
        List<Consumer<SessionLostException>> taken = List.copyOf(listeners);
        listeners.clear();
        return taken;
    }

    private void tell(Consumer<SessionLostException> listener, SessionLostException why) {
        executor.execute(() -> listener.accept(why));
    }

    /** At once if it has happened already. */
    public void onHappening(Consumer<SessionLostException> listener) {
        Optional<SessionLostException> known;
        synchronized (this) {
            known = reason();
            if (known.isEmpty()) {
                listeners.add(listener);
            }
        }
        known.ifPresent(why -> tell(listener, why));
    }

    public synchronized void forget(Consumer<SessionLostException> listener) {
        listeners.remove(listener);
    }
}
