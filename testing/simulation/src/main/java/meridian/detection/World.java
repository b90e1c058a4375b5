package meridian.detection;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import meridian.access.Access;
import meridian.access.Authorizer;
import meridian.access.Caller;
import meridian.component.ServiceDirectory.AddressPolicy;
import meridian.registry.catalog.Catalog;
import meridian.registry.catalog.Check;
import meridian.registry.catalog.Permissions;
import meridian.registry.catalog.RegistryException;
import meridian.registry.write.Command;
import meridian.registry.write.Edit;
import meridian.testkit.Simulation;

/** What the simulated nodes share. Consensus is a model: the first node leads, never fails, and has the one catalog. */
final class World {
    private static final Permissions ALL =
            new Permissions(Caller.NODE, new Authorizer(Access.EMPTY, Caller.NODE), AddressPolicy.ANY);

    final Simulation simulation;
    final LossyNetwork network;
    final DetectionScenarios.Bug bug;

    /** The IDs of the instances that have ended. */
    final Set<String> dead = new HashSet<>();

    private final List<Consumer<Check>> listeners = new ArrayList<>();
    private Catalog catalog = Catalog.EMPTY;
    private long index;

    World(long seed, DetectionScenarios.Bug bug) {
        this.simulation = new Simulation(seed);
        this.network = new LossyNetwork(simulation);
        this.bug = bug;
    }

    Catalog catalog() {
        return catalog;
    }

    void onChange(Consumer<Check> listener) {
        listeners.add(listener);
    }

    void commit(Command command) {
        Edit edit = new Edit(catalog, ++index, ALL, false);
        try {
            command.apply(edit);
        } catch (RegistryException e) {
            simulation.note("refused: " + e.getMessage());
            return;
        }
        catalog = edit.catalog();
        edit.changed().stream()
                .flatMap(key -> catalog.get(Check.class, key).stream())
                .forEach(check -> listeners.forEach(each -> each.accept(check.row())));
    }
}
