package meridian.kafka.patch;

import kafka.server.ControllerServer;
import meridian.server.PatchedLibrary;
import org.apache.kafka.common.utils.internals.AppInfoParser;
import org.apache.kafka.controller.QuorumController;

/** Checks Kafka's version, and changes a setting that Kafka reads only at its start. */
public final class KafkaPatches {
    private KafkaPatches() {}

    /** Refuses a version of Kafka with which this package was not tested. */
    public static void check() {
        PatchedLibrary.requireVersion("Kafka", "4.4.0", AppInfoParser.getVersion());
    }

    public static void setDefaultReplicationFactor(ControllerServer server, int factor) {
        Object replication = PatchedLibrary.read(
                PatchedLibrary.field(QuorumController.class, "replicationControl"), server.controller());
        PatchedLibrary.write(
                PatchedLibrary.field(replication.getClass(), "defaultReplicationFactor"), replication, (short) factor);
    }
}
