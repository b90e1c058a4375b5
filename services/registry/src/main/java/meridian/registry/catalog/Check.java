package meridian.registry.catalog;

import java.util.List;
import meridian.base.Bytes;

/**
 * A health check.
 *
 * @param serviceId empty for a check of the node, which applies to all its instances
 * @param output as of the last change of its status
 */
public record Check(
        Ref ref, String name, String serviceId, String notes, CheckDefinition definition, Health status, String output)
        implements Row {
    /** The check that shows a member's liveness. Clients know it by Consul's name. */
    public static final String LIVENESS = "serfHealth";

    public static final String SERVICE_MAINTENANCE = "_service_maintenance:";
    public static final int OUTPUT_MAX = 4096;

    public Check {
        output = output.substring(0, Math.min(output.length(), OUTPUT_MAX));
    }

    public static Check liveness(NodeRef node, Health status, String output) {
        return new Check(
                new Ref(node, LIVENESS), "Serf Health Status", "", "", CheckDefinition.manual(""), status, output);
    }

    /** @param serviceId empty for the node */
    public static String maintenanceId(String serviceId) {
        return serviceId.isEmpty() ? "_node_maintenance" : SERVICE_MAINTENANCE + serviceId;
    }

    public Check with(Health newStatus, String newOutput) {
        return new Check(ref, name, serviceId, notes, definition, newStatus, newOutput);
    }

    /** Whether a result has to be replicated: it changes the status, or brings the first output. */
    public boolean isChangedBy(Health newStatus, String newOutput) {
        return newStatus != status || (output.isEmpty() && !newOutput.isEmpty());
    }

    public Ref instance() {
        return ref.sibling(serviceId);
    }

    @Override
    public Bytes primaryKey() {
        return ref.key(Keyspace.CHECK);
    }

    @Override
    public List<Bytes> secondaryKeys() {
        return List.of(
                instance().key(Keyspace.BY_INSTANCE),
                Keyspace.BY_ID.key(ref.node().datacenter(), ref.id()),
                Keyspace.BY_STATUS.key(status.label()));
    }
}
