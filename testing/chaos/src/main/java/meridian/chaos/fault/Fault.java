package meridian.chaos.fault;

import java.util.Set;
import meridian.chaos.host.Mechanism;

/**
 * A fault definition.
 *
 * @param kind its command line name, which selects all faults of that kind
 * @param name unique
 * @param weight its relative probability
 * @param needs the required mechanisms; empty if the product's own commands and ports suffice
 */
public record Fault(String kind, String name, int weight, String meaning, Set<Mechanism> needs, Injection injection) {
    public Fault {
        needs = Set.copyOf(needs);
    }

    @Override
    public String toString() {
        return name;
    }
}
