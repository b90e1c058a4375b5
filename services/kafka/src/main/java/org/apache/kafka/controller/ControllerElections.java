package org.apache.kafka.controller;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import meridian.server.PatchedLibrary;
import org.apache.kafka.common.metadata.PartitionChangeRecord;
import org.apache.kafka.controller.ClusterControlManager.BrokerShutdownHandler;
import org.apache.kafka.metadata.PartitionRegistration;
import org.apache.kafka.server.common.ApiMessageAndVersion;

/** The part of {@code meridian.kafka.patch.UncleanRecovery} that needs the controller's package-private members. */
public final class ControllerElections {
    /** The first version of the record that has the eligible leader replicas. */
    private static final short RECORD_VERSION = 2;

    private ControllerElections() {}

    /** Changes the records that the controller writes when a broker registers. */
    public static void hold(QuorumController controller, BooleanSupplier isEnabled) {
        var field = PatchedLibrary.field(ClusterControlManager.class, "brokerShutdownHandler");
        BrokerShutdownHandler original = PatchedLibrary.read(field, controller.clusterControl());
        BrokerShutdownHandler holding = (broker, wasClean, records) -> {
            original.addRecordsForShutdown(broker, wasClean, records);
            if (!wasClean && isEnabled.getAsBoolean()) {
                for (ApiMessageAndVersion record : records) {
                    if (record.message() instanceof PartitionChangeRecord change) {
                        hold(controller, change);
                    }
                }
            }
        };
        PatchedLibrary.write(field, controller.clusterControl(), holding);
    }

    /**
     * Kafka elects the last known leader only if {@code lastKnownElr} has exactly one entry. So this lists all replicas
     * there that were eligible, and a single one twice.
     */
    private static void hold(QuorumController controller, PartitionChangeRecord change) {
        PartitionRegistration before =
                controller.replicationControl().getPartition(change.topicId(), change.partitionId());
        if (before.replicas.length == 1 || before.merge(change).isr.length > 0) {
            return;
        }
        List<Integer> eligible = List.of(before.lastKnownElr, before.isr, before.elr).stream()
                .flatMapToInt(IntStream::of)
                .distinct()
                .boxed()
                .toList();
        change.setLastKnownElr(eligible.size() == 1 ? List.of(eligible.getFirst(), eligible.getFirst()) : eligible);
    }

    /**
     * A change of a partition, and the state on which it was decided.
     *
     * @param brokerEpochs by broker id
     */
    public record Proposal(PartitionChangeRecord change, int partitionEpoch, Map<Integer, Long> brokerEpochs) {}

    /** Writes the changes whose partitions are unchanged, and whose brokers run and have not restarted. */
    public static CompletableFuture<Boolean> write(QuorumController controller, List<Proposal> proposals) {
        return controller.appendWriteEvent("electLongestLogs", OptionalLong.empty(), () -> {
            List<ApiMessageAndVersion> records = new ArrayList<>();
            for (Proposal proposal : proposals) {
                if (isCurrent(controller, proposal)) {
                    records.add(new ApiMessageAndVersion(proposal.change, RECORD_VERSION));
                }
            }
            return ControllerResult.of(records, true);
        });
    }

    private static boolean isCurrent(QuorumController controller, Proposal proposal) {
        PartitionRegistration partition =
                controller.replicationControl().getPartition(proposal.change.topicId(), proposal.change.partitionId());
        ClusterControlManager brokers = controller.clusterControl();
        return partition != null
                && partition.partitionEpoch == proposal.partitionEpoch
                && proposal.brokerEpochs.entrySet().stream()
                        .allMatch(broker -> brokers.isActive(broker.getKey())
                                && brokers.registration(broker.getKey()).epoch() == broker.getValue());
    }
}
