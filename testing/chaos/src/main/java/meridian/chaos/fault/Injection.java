package meridian.chaos.fault;

import meridian.chaos.FaultContext;

/** The implementation of a fault. */
@FunctionalInterface
public interface Injection {
    /**
     * Injects the fault, waits until the cluster copes with it, and heals what only it knows of. Stopped or paused
     * nodes and cut or slow links may remain: they are healed after every fault. Returns a description.
     */
    String inject(FaultContext scene);
}
