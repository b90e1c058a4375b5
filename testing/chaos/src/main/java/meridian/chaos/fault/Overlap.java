package meridian.chaos.fault;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import meridian.chaos.FaultContext;
import meridian.chaos.base.Threads;

/**
 * Two or three faults at once. They begin one after the other, and end in any order.
 *
 * @param first begins in a healthy cluster; the others are drawn
 */
record Overlap(Disruption first) implements Injection {
    private static final List<Disruption> DRAWN = List.of(
            Disruption::kill,
            Disruption::killAll,
            Disruption::pause,
            Disruption::cutOff,
            Disruption::restartInTurn,
            Disruption::moveLeaders);

    /** Returns an overlap whose first fault is drawn too. */
    static Overlap ofAny() {
        return new Overlap(scene -> scene.randomness().pick(DRAWN).begin(scene));
    }

    @Override
    public String inject(FaultContext scene) {
        List<Disruption.Begun> active = new ArrayList<>(List.of(first.begin(scene)));
        List<Disruption> unused = new ArrayList<>(DRAWN);
        for (long more = scene.randomness().between(1, 2); more > 0; more--) {
            Threads.sleep(scene.hold());
            active.add(unused.remove(scene.randomness().nextInt(unused.size())).begin(scene));
        }
        String description = active.stream().map(Disruption.Begun::description).collect(Collectors.joining("; "));
        while (!active.isEmpty()) {
            Threads.sleep(scene.hold());
            active.remove(scene.randomness().nextInt(active.size())).end().run();
        }
        return description;
    }
}
