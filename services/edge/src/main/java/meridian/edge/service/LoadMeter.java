package meridian.edge.service;

import java.util.LinkedHashSet;
import java.util.Set;
import java.util.function.IntSupplier;
import meridian.base.Ticker;
import meridian.component.GatewayLoad;

/** Measures the load of an autoscaled service, and keeps the requests that wait for its first endpoint. */
final class LoadMeter {
    private final Ticker ticker;
    private final IntSupplier inFlight;
    private final Runnable onHold;
    private final long begun;
    private final Set<Runnable> held = new LinkedHashSet<>();
    private long updated;
    private int active;
    private double activeSeconds;
    private long requests;
    private long forwarded;
    private long responses;
    private double latencySeconds;

    LoadMeter(Ticker ticker, IntSupplier inFlight, Runnable onHold) {
        this.ticker = ticker;
        this.inFlight = inFlight;
        this.onHold = onHold;
        this.begun = ticker.nanos();
        this.updated = begun;
    }

    /** Called after each change of the number of active requests. */
    synchronized void update() {
        long now = ticker.nanos();
        activeSeconds += active * ((now - updated) / 1e9);
        updated = now;
        active = inFlight.getAsInt() + held.size();
    }

    synchronized void received(boolean isForwarded) {
        requests += isForwarded ? 0 : 1;
        forwarded += isForwarded ? 1 : 0;
    }

    synchronized void responded(long latencyNanos) {
        responses++;
        latencySeconds += latencyNanos / 1e9;
    }

    /** Returns false at the limit. */
    synchronized boolean hold(Runnable resume, int heldMax) {
        if (held.size() >= heldMax) {
            return false;
        }
        held.add(resume);
        update();
        if (held.size() == 1) {
            onHold.run();
        }
        return true;
    }

    synchronized void cancel(Runnable resume) {
        held.remove(resume);
        update();
    }

    synchronized void resumeAll() {
        held.forEach(Runnable::run);
        held.clear();
        update();
    }

    synchronized GatewayLoad.Counters counters() {
        update();
        return new GatewayLoad.Counters(
                begun, (updated - begun) / 1e9, active, activeSeconds, requests, forwarded, responses, latencySeconds);
    }
}
