package meridian.api;

import static meridian.server.Refusal.Code.REFUSED;

import java.util.Optional;
import java.util.stream.Stream;
import meridian.cluster.ResidencyTable;
import meridian.cluster.ResourceId;
import meridian.server.Refusal;

/**
 * A standing copy of content from one resource into another.
 *
 * @param by the resource that copies, such as a pipeline; or a description of the type {@link ResourceType#NONE}
 */
public record DataFlow(ResourceId by, ResourceId from, ResourceId to) {
    /** Lists the flows that exist. It may block, and must not start an idle component. */
    public interface Source {
        /** @param table for flows that read from whatever matches a pattern */
        Stream<DataFlow> all(ResidencyTable table);
    }

    /** Returns why the residencies forbid it. */
    public Optional<String> refusal(ResidencyTable table) {
        return table.exportRefusal(from, to).map(reason -> by + " would violate a residency. " + reason + ".");
    }

    /** Throws a refusal if the residencies forbid one of the flows. */
    public static void requireAllowed(Stream<DataFlow> flows, ResidencyTable table) {
        flows.flatMap(flow -> flow.refusal(table).stream()).findFirst().ifPresent(reason -> {
            throw new Refusal(REFUSED, reason);
        });
    }
}
