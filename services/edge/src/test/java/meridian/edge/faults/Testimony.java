package meridian.edge.faults;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import meridian.base.Ticker;

/** History of client outcomes, origin deliveries and injected faults. Thread-safe. */
final class Testimony {
    private final Ticker ticker;
    private final List<Sight> sights = new ArrayList<>();
    private final Map<String, Integer> received = new HashMap<>();
    private final List<Fault> faults = new ArrayList<>();

    Testimony(Ticker ticker) {
        this.ticker = ticker;
    }

    record Sight(TracedRequest question, Outcome outcome, long begin, long end) {}

    /** @param isEnd whether nothing is served after it */
    record Fault(String what, boolean isEnd, long begin, long end) {}

    long now() {
        return ticker.nanos();
    }

    synchronized void saw(TracedRequest question, Outcome outcome, long begin) {
        sights.add(new Sight(question, outcome, begin, now()));
    }

    /** An origin received a request's headers, and may process it from now on. */
    synchronized void received(String id) {
        received.merge(id, 1, Integer::sum);
    }

    /** Its effects end with this call. */
    synchronized void fault(String what, long begin) {
        faults.add(new Fault(what, false, begin, now()));
    }

    synchronized void ends(String what) {
        faults.add(new Fault(what, true, now(), Long.MAX_VALUE));
    }

    synchronized List<Sight> sights() {
        return List.copyOf(sights);
    }

    synchronized int timesHeard(String id) {
        return received.getOrDefault(id, 0);
    }

    synchronized List<Fault> faults() {
        return List.copyOf(faults);
    }
}
