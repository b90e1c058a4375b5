package meridian.kafka.patch;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.function.BooleanSupplier;
import kafka.server.ControllerServer;
import meridian.kafka.repair.Election;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.NotControllerException;
import org.apache.kafka.common.metadata.PartitionChangeRecord;
import org.apache.kafka.controller.ControllerElections;
import org.apache.kafka.controller.QuorumController;

/**
 * When all eligible replicas of a partition have stopped uncleanly, Kafka elects the last leader, whatever its log
 * holds. With this patch the partition stays without a leader until an {@link Election} has compared the logs.
 */
public final class UncleanRecovery {
    private UncleanRecovery() {}

    /** To be called before the controller gets its first request. */
    public static void install(ControllerServer server, BooleanSupplier isEnabled) {
        ControllerElections.hold((QuorumController) server.controller(), isEnabled);
    }

    /** Skips an election if its partition has changed, or if one of the elected brokers has restarted. */
    public static void elect(ControllerServer server, List<Election> elections)
            throws InterruptedException, ExecutionException {
        List<ControllerElections.Proposal> proposals = new ArrayList<>();
        for (Election election : elections) {
            List<Integer> inSync =
                    election.inSync().stream().map(Election.Log::broker).toList();
            Map<Integer, Long> brokerEpochs = new HashMap<>();
            election.inSync().forEach(log -> brokerEpochs.put(log.broker(), log.brokerEpoch()));
            PartitionChangeRecord change = new PartitionChangeRecord()
                    .setTopicId(Uuid.fromString(election.partition().id().topicId()))
                    .setPartitionId(election.partition().id().partition())
                    .setLeader(inSync.getFirst())
                    .setIsr(inSync)
                    .setEligibleLeaderReplicas(List.of())
                    .setLastKnownElr(List.of());
            proposals.add(new ControllerElections.Proposal(
                    change, election.partition().epoch(), brokerEpochs));
        }
        try {
            ControllerElections.write((QuorumController) server.controller(), proposals)
                    .get();
        } catch (ExecutionException e) {
            // The node of the next active controller repeats the elections.
            if (!(e.getCause() instanceof NotControllerException)) {
                throw e;
            }
        }
    }
}
