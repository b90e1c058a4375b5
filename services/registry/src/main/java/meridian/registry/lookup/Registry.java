package meridian.registry.lookup;

import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import meridian.base.Randomness;
import meridian.component.NodeContext;
import meridian.registry.replica.Replica;
import meridian.registry.replica.Writer;

/**
 * The parts of a node's registry that its servers use.
 *
 * @param ready completes when the registry can serve requests; its first call starts the registry on all nodes
 */
public record Registry(
        NodeContext node,
        Replica replica,
        Writer writer,
        Topology topology,
        Lookups lookups,
        Supplier<CompletableFuture<?>> ready) {
    /** For sessions and prepared queries. */
    public String newId() {
        Randomness randomness = node.environment().randomness();
        return new UUID(randomness.nextLong(), randomness.nextLong()).toString();
    }
}
